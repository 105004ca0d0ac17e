// Decides which group of a shard gets the next checkpoint, and runs it. A checkpoint is due when the journal fills, when
// files can go after it, and when a group has fallen quiet. A group that can't commit has its entries carried instead.
//
// Invariants: one checkpoint is under way at most. After one has lacked space, none begins before the next try_again().
// Those at the marks of the archive are exempt from both, because a group would have to stop applying while it waits.
// Owner: Shard, whose turn calls step(). Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "broker/group/checkpointer.h"
#include "broker/shard/shard_site.h"
#include "broker/shard/spill_pace.h"

namespace sluice::broker {

class Compactor;

class CheckpointSchedule {
 public:
  CheckpointSchedule(const ShardSite& site, Compactor& compactor, SpillPace& spill_pace,
                     UniqueFunction<void(const Error&)> fatal)
      : site_(site), compactor_(compactor), spill_pace_(spill_pace), fatal_(std::move(fatal)) {}

  /// Returns false if a checkpoint is under way, or the group has nothing new.
  bool begin(RaftGroupId group);
  /// Begins the checkpoint that the journal or the disk needs most. If spills are `paced`, it may wait for their steps.
  void begin_due(bool paced);
  /// Returns whether it did something.
  bool step();
  /// Call this once a second. Returns whether all groups are quiet, and have nothing new.
  bool look(SteadyTime now);
  /// Repeats a checkpoint that had no space. `next_try` is the time of the next call.
  void try_again(SteadyTime next_try);
  bool under_way() const { return !running_.empty(); }
  bool under_way(RaftGroupId group) const { return running_.contains(group); }
  /// A checkpointer can't be destroyed inside its own callback. Call this in each turn, and before a replica is destroyed.
  void drop_finished() { finished_.clear(); }
  /// The group has left this node.
  void forget(RaftGroupId group) { quiet_.erase(group); }

 private:
  struct Quiet {
    LogIndex applied;
    SteadyTime since{0};
  };
  bool begin_quiet();
  void carry_if_stalled(const Replica* replica);
  bool continue_carry();
  void repeat_refused();
  bool wants_room_back(const Garbage& garbage) const;
  void start(Replica& replica);
  void end(RaftGroupId group, Result<void> result);

  const ShardSite site_;
  Compactor& compactor_;
  SpillPace& spill_pace_;
  UniqueFunction<void(const Error&)> fatal_;
  std::map<RaftGroupId, std::unique_ptr<Checkpointer>> running_;
  std::vector<std::unique_ptr<Checkpointer>> finished_;
  std::optional<RaftGroupId> refused_;  ///< its checkpoint had no space
  SteadyTime next_try_{0};
  SteadyTime not_before_{0};
  std::map<RaftGroupId, Quiet> quiet_;
  bool carries_ = false;
  bool quiet_due_ = false;  ///< quiet groups are being checkpointed, one after the other
};

}  // namespace sluice::broker
