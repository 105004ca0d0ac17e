// Turns the view and the nodes' reports into the planner's facts. It times silent nodes and moves without progress.
//
// Invariant: it lives for one term of the controller, so a new controller times moves anew. A replacement that has
// begun goes on. A silence counts from before the term only when all live nodes have reported it.
// Owner: BalanceLoop. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/core/balance/balance_report.h"
#include "broker/core/balance/cluster_facts.h"
#include "broker/service/balance/balance.pb.h"
#include "broker/service/balance/move_progress.h"

namespace sluice::broker {

class ClusterWatch {
 public:
  ClusterWatch(const ClusterView& view, NodeId self, const BalanceOptions& options, SteadyTime now)
      : view_(view), self_(self), options_(options), began_at_(now) {}

  /// The nodes that an earlier controller has begun to replace stay dead, until somebody hears them.
  void inherit(const BalanceState& state);
  /// Returns whether a node's health, a leader or the replicas of a group have changed since the last call.
  bool look(SteadyTime now);
  void take_report(NodeId node, pb::NodeUsage usage, SteadyTime now);
  /// Keeps balancing away from the target of a stuck move for a while.
  void shun(NodeId node, SteadyTime now);

  /// The caller adds the wall time.
  ClusterFacts facts(SteadyTime now, BalanceState state = {});
  /// Adds the figures of the nodes, the time to go, and the prospects of nodes that are down.
  void complete(BalanceReport& report, SteadyTime now) const;
  bool sees_moves() const { return !moves_.empty(); }
  /// Whether a member is down, and may come to count as dead.
  bool sees_silence(SteadyTime now) const;

 private:
  /// What the reports say of a node that has been silent since before this term.
  struct EarlierSilence {
    std::set<NodeId> told_by;
    SteadyTime heard_at = SteadyTime::min();      ///< the latest of all reports
    SteadyTime watched_from = SteadyTime::max();  ///< the earliest
  };
  struct Watched {
    std::optional<pb::NodeUsage> usage;
    SteadyTime reported_at{0}, heard_at{0}, shunned_until{0};
    std::optional<EarlierSilence> earlier;
  };
  struct Progress {
    std::vector<NodeId> incoming;
    std::uint64_t copied_bytes = 0;
    SteadyTime at{0};
    std::optional<SteadyTime> leaderless_since = {};
    std::map<NodeId, MoveProgress> replicas = {};  ///< the incoming ones
  };
  void take_silence(NodeId from, const pb::NodeUsage::Silence& told, SteadyTime now);
  ClusterFacts::Node node_facts(const NodeInfo& row, SteadyTime now);
  void explain_silence(BalanceReport& report, SteadyTime now) const;
  void add_usage(ClusterFacts& facts);
  const pb::NodeUsage::Group* reported(NodeId node, RaftGroupId id) const;
  MoveProgress::Sample sample(NodeId node, const pb::NodeUsage::Group& told, const GroupReplicas& replicas) const;
  void time_move(RaftGroupId id, ClusterFacts::Group& group, SteadyTime now);
  void count_rest(const Progress& last, const ClusterFacts::Group& group);

  const ClusterView& view_;
  const NodeId self_;
  const BalanceOptions options_;
  const SteadyTime began_at_;
  std::map<NodeId, Watched> nodes_;  ///< without the removed ones
  std::map<RaftGroupId, Progress> moves_;
  std::vector<std::int32_t> seen_;  ///< what look() compares
  std::vector<bool> has_topics_;    ///< by group
  std::uint64_t topics_revision_ = 0;
  SteadyTime copies_since_{0}, copied_at_{0};  ///< the present series of moves
  std::uint64_t copied_bytes_ = 0;             ///< in it
};

}  // namespace sluice::broker
