// Finds and repairs the damage of a shard's replicas, while they run. It shares the shard's time among the Scrubber, a
// PartitionCure for each damaged partition, the SegmentSwap, and the answers to other nodes' repairs.
//
// Invariants: one cure has a task at a time, and the cures take turns. A replica that copies or closes has no task. The
// scrubber rests during a task. Owner: Shard, whose turn calls step(). Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "broker/core/partition/damage_report.h"
#include "broker/shard/damage/damage_marks.h"
#include "broker/shard/damage/repair_source.h"
#include "broker/shard/damage/scrubber.h"
#include "broker/shard/damage/segment_swap.h"

namespace sluice::broker {

class PartitionCure;

class Healer {
 public:
  Healer(const DamageSite& site, std::string scrub_path, Millis scrub_period);
  ~Healer();

  /// Once a second.
  void look();
  /// Reads the marks of new replicas, and writes those of new damage.
  void keep_marks();
  bool has_work() const {
    return has_task_ || chooses_ || source_.has_work() || scrubber_.has_work() || swap_.has_work();
  }
  /// Works for a slice, unless the journal comes first. Returns whether it did something.
  bool step();
  /// Call it before a replica is destroyed.
  void forget(RaftGroupId group);

  /// See RepairSource.
  void answer(const CopyQuestion& question, CopyAnswered done) { source_.answer(question, std::move(done)); }
  /// See Shard::damage_of().
  Result<DamageReport> damage_of(RaftGroupId group, const PartitionId& partition, DamageRequest request);
  DamageStats stats() const;

 private:
  using Key = std::pair<RaftGroupId, PartitionId>;
  bool is_damaged(const Key& key) const;
  bool yields_to_journal() const;
  void choose_task();
  bool work_on_task();

  DamageSite site_;
  Scrubber scrubber_;
  RepairSource source_{site_};
  SegmentSwap swap_{site_};
  std::map<RaftGroupId, DamageMarks> marks_;
  std::map<Key, std::unique_ptr<PartitionCure>> cures_;
  Key last_;  ///< its cure has the task, or had the last one
  bool has_task_ = false, chooses_ = false;
  SteadyTime last_slice_{0};
};

}  // namespace sluice::broker
