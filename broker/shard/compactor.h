// Compacts the partitions of a shard, one at a time and the dirtiest first. Each replica compacts on its own, and the
// group's entries say nothing of it. storage/log/compaction/pass.h describes a pass.
//
// Invariants: a replica that copies or closes has no pass. A group that serves a copy purges nothing. Each step
// looks for the partition again, because it may be gone. Without a pass it holds no buffer and no file.
// Owner: Shard, whose turn calls step(). Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "broker/group/replica.h"
#include "broker/shard/compaction_pace.h"
#include "broker/shard/compaction_schedule.h"
#include "broker/shard/shard_report.h"
#include "broker/shard/space_guard.h"

namespace sluice::broker {

class Compactor {
 public:
  Compactor(const std::vector<std::unique_ptr<Replica>>& replicas, ReplicaContext& context, const SpaceGuard& space,
            const WrittenTotal& written, const storage::CompactionOptions& options)
      : replicas_(replicas), context_(context), space_(space), written_(written), options_(options) {}

  /// Once a second: rolls logs, and finds the passes that are due. Only a trusted clock purges.
  /// The partitions of a large group take turns, so that the cost of a look has a limit.
  void look(bool clock_trusted);
  bool has_work() const { return pass_ || !due_.empty(); }
  /// Only if has_work(). Works for one slice, unless the journal comes first. Returns whether it did something.
  bool step();
  /// Another node has asked for a part of this group.
  void serves_copy(RaftGroupId group);
  /// The group is opened again, with other logs.
  void forget(RaftGroupId group);
  /// Whether a checkpoint should free the segments that passes have replaced.
  bool wants_checkpoint(const Replica& replica) const;
  void report(ShardReport& into) const;

 private:
  using Key = std::pair<RaftGroupId, PartitionId>;
  struct Target {
    Replica* replica = nullptr;
    Partition* partition = nullptr;  ///< nullptr: it is gone
    bool may_be_compacted() const;
    /// Open transactions and unfinished jobs need the records from here on.
    Offset free_below() const;
  };
  Target find(const Key& key) const;
  CompactionFacts facts_of(const Target& target) const;
  bool may_purge(RaftGroupId group) const;
  /// The pass that is due. It purges only those tombstones that the observer has checked.
  std::optional<CompactionSchedule::Due> due_pass(const Key& key, CompactionSchedule& schedule,
                                                  const CompactionFacts& facts);
  void look_at_next_partitions(Replica& replica);
  void look_at(const Key& key, const Target& target);
  bool yields_to_journal() const;
  bool rests();
  void begin_pass(const Key& key);
  Result<storage::Progress> run_slice();
  void pass_failed(const Target& target, const Error& why);
  void end_pass(const Target& target);

  const std::vector<std::unique_ptr<Replica>>& replicas_;
  ReplicaContext& context_;
  const SpaceGuard& space_;
  const WrittenTotal& written_;
  const storage::CompactionOptions options_;
  std::map<Key, CompactionSchedule> schedules_;
  std::vector<Key> due_;              ///< the last one is next
  std::map<Key, double> next_round_;  ///< with their dirty ratios
  std::map<RaftGroupId, PartitionId> looks_from_;
  std::unique_ptr<storage::CompactionPass> pass_;
  Key passing_;
  CompactionPace pace_;
  Deadline rest_ends_{context_.clock, [this] { context_.wake(); }};
  SteadyTime pass_began_{0}, last_slice_{0};
  std::map<RaftGroupId, SteadyTime> purges_again_at_;
  bool clock_trusted_ = false;
};

}  // namespace sluice::broker
