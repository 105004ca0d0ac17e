// One of the nodes: a disk that outlives its lives, and in each of them a real Shard, with journal, Raft groups,
// partitions and checkpoints, in virtual time. It has real links to the other nodes, on the simulated network.
//
// A life ends with SimStore::crash() or kill(), then its destruction: in that order, so that nothing it had under way
// happens any more. Owner: ClusterWorld. One thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/peer/links.h"
#include "broker/shard/shard.h"
#include "storage/sim/sim_disk.h"
#include "tests/sim/clock/sim_clock.h"
#include "tests/sim/cluster/cluster_history.h"

namespace sluice::broker::sim {

using sluice::sim::OwnerId;
using sluice::sim::SimClock;
using sluice::sim::SimDisk;
using sluice::sim::SimScheduler;
using sluice::sim::SimStore;

inline constexpr std::size_t kNodes = 3;
inline constexpr RaftGroupId kGroups[] = {RaftGroupId(1), RaftGroupId(2)};
inline constexpr std::int32_t kPartitionsAGroup = 2;
PartitionId partition_of(RaftGroupId group, std::int32_t nth);

class ClusterWorld;

class ClusterNode final : public ApplyObserver {
 public:
  ClusterNode(ClusterWorld& world, NodeId id, std::uint64_t seed);
  ~ClusterNode() override;

  NodeId id() const { return id_; }
  bool up() const { return life_ != nullptr; }
  /// Counts lives, so that what a former one promised to do is told apart.
  std::uint64_t life_number() const { return life_number_; }
  void boot();
  void die(bool power_lost);
  /// Nothing runs for so long, as when the process is stopped.
  void pause(Nanos time);
  /// The process, for the network.
  OwnerId owner() const { return life_->owner; }
  /// Removes a replica. Its records are read again from the replica that follows it.
  void remove(RaftGroupId group, LogIndex left_at);
  /// Whether a replica is being copied, which is a good moment to die.
  bool copies();
  /// Of all lives.
  ShardCounters counters();
  void slow_journal(Nanos more) { store_.stall("journal", more); }
  /// Reads on in what is applied, and has it checked.
  void read_on();
  bool has_read_all() const;

  Shard& shard() { return *life_->shard; }
  Replica& replica(RaftGroupId group) { return *life_->shard->replica(group); }
  bool has(RaftGroupId group) { return up() && life_->shard->replica(group) != nullptr; }
  bool leads(RaftGroupId group) { return has(group) && replica(group).ready(); }
  const SimStore& store() const { return store_; }
  std::string describe();

  void partition_changed(const PartitionId& partition, bool) override { life_->waiting_fetches.erase(partition); }
  void table_row_changed(const std::string&, const std::string&, const std::optional<std::string>&,
                         std::uint64_t) override {}
  void leadership_changed(RaftGroupId group, const GroupLeadership& leadership) override;

 private:
  struct Reader {
    RaftGroupId group;
    PartitionId partition;
    Offset at{0};
    std::weak_ptr<int> read = {};  ///< the callback of a read under way holds it
  };
  struct Life {
    Life(ClusterNode& node, SimScheduler& scheduler, std::uint64_t seed);
    ~Life();
    SimScheduler& scheduler;
    const OwnerId owner;
    SimClock clock;
    SeededRandom random, disk_random;
    SimDisk disk;
    std::unique_ptr<Shard> shard;
    bool turn_due = false;
    std::unique_ptr<Links> links;
    std::unique_ptr<Listener> listener;
    std::vector<Reader> readers;
    std::set<RaftGroupId> leaving;
    std::map<RaftGroupId, GroupLeadership> announced;
    std::set<PartitionId> waiting_fetches;  ///< of groups whose leadership was lost; they have to be woken
  };
  ShardOptions options();
  void connect();
  void ask(NodeId to, CopyQuestion question, CopyAnswered done);
  void wake();
  void check_announcements();

  ClusterWorld& world_;
  const NodeId id_;
  SimStore store_;
  std::uint64_t life_number_ = 0;
  ShardCounters earlier_;  ///< of the lives that have ended
  std::unique_ptr<Life> life_;
};

}  // namespace sluice::broker::sim
