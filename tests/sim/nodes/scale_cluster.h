// A simulated cluster of any size, with the commands of its operator and with the checks of a calm (scale_checks.cc).
// A RaftWatch sees each node all the time. After a violation, the time stands still and all waits return at once.
// ScaleWorld and the fixed scenarios derive from it. Owner: a test. Thread safety: one thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/nodes/fleet.h"
#include "tests/sim/nodes/raft_watch.h"

namespace sluice::broker::sim {

class ScaleCluster : public Fleet {
 public:
  const EventCounts& events() const { return events_; }

 protected:
  static constexpr Nanos kCalmsWithin = std::chrono::seconds(90);
  static constexpr Millis kReplacedAfter{2'000};

  explicit ScaleCluster(std::uint64_t seed);
  void after_step() override;

  /// Starts the first node, fills it with data, and lets it invite. The settings are fixed from here on.
  void found(std::uint32_t shards, std::string zone = {});
  Machine& join(std::uint32_t shards, std::string zone = {});
  /// The machines that have not been removed.
  std::vector<Machine*> members() const;
  Machine* machine_of(NodeId node) const;
  /// The node that leads the highest term; nullptr: none is ready.
  Machine* leader_of(RaftGroupId group) const;
  /// The newest rows that a running node has.
  std::map<RaftGroupId, GroupRow> rows() const;

  /// Repeats a call at any node until it succeeds.
  void insist(const std::string& what, const Send<void>& call);
  void pause_balancer(bool paused);
  void remove(NodeId node);
  /// Writes a row in the place of the balancer.
  void write_row(RaftGroupId group, std::vector<NodeId> nodes, NodeId preferred);
  /// Blocks the ways between these machines and all others, or opens them.
  void set_apart(const std::vector<Machine*>& some, bool apart);
  /// Like run_until(), for conditions that cost much.
  void await(const std::function<std::string()>& missing);

  // scale_checks.cc
  /// Names a member that does not serve, or that does not call the cluster whole.
  std::string unsafety() const;
  /// Names a difference between a group's row and its replicas.
  std::string departure_from(RaftGroupId group, const GroupRow& row) const;
  /// Waits until the cluster is safe and balanced, and follows its rows.
  void settle();
  /// Ends the clients, and checks all promises.
  void finish();

  void forget_entries() { watch_.forget_entries(); }

  EventCounts events_;
  std::set<NodeId> unwatched_;  ///< lost nodes, which may have another history

 private:
  std::string misplacement() const;
  std::string leftover() const;
  void check_spread();
  void check_figures();
  void check_segments();
  std::string records_in(Machine& node, RaftGroupId group, const PartitionId& id);

  RaftWatch watch_{events_, [this](const std::string& what) { violate(what); }};
  std::uint64_t steps_ = 0;
};

}  // namespace sluice::broker::sim
