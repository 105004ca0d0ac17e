// Writes a new generation of a damaged, sealed segment. Each batch comes from the first replica that has it.
//
// Replicas compact on their own. So one may still have a record whose tombstone or abort marker another has purged, and a
// mix could bring that record back. Therefore a replica may supply an offset only if it has purged nothing from there on,
// or no more than each supplier of earlier offsets. The own segments before and behind the repair count as suppliers, too:
//
//   the source has purged more   the repair begins again at the log's start, with that source first
//   this replica has purged more the repair goes on through the next segments
//
// Invariants: all new segments replace the old ones in one step. Offsets become fillers only if an operator has given them
// up, and each replica says again that it lacks them. No pass of compaction runs meanwhile.
// Owner: PartitionCure. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <vector>

#include "broker/core/partition/damage_report.h"
#include "broker/shard/damage/batch_search.h"
#include "storage/log/compaction/segment_writer.h"

namespace sluice::broker {

class Repair {
 public:
  Repair(DamageSite& site, Replica& replica, Partition& partition, const storage::StoredSegment& damaged,
         std::vector<LostOffsets> given_up);
  Repair(const Repair&) = delete;
  Repair& operator=(const Repair&) = delete;

  /// Takes the batches of `source` in place of sound ones. The repair then fails with not_found unless it frees space.
  /// Call this before the first step.
  void prefer(NodeId source);
  /// `done`: the log has the new segments. Errors: not_found (no replica has an offset), against_policy, those of the
  /// disk and of BatchSearch::step().
  Result<storage::Progress> step();
  /// Removes the files of a repair that gets no further step.
  void abandon();
  std::uint64_t bytes() const { return search_.bytes(); }

 private:
  void begin_at(Offset offset);
  Result<storage::Progress> take_generation();
  Result<storage::Progress> begin_segment();
  Result<storage::Progress> end_segment();
  Offset most_purged() const { return std::max(at_, least_purged_); }
  Result<void> take(const BatchSearch::Outcome& found);
  Result<void> begin_again_with(NodeId purger);
  Result<void> give_up(const BatchSearch::Outcome& found);
  storage::SegmentWriter& writer_from(Offset base);
  void add(SharedBytes batch);
  void fill(Offset to);
  bool frees_space() const;
  void replace_segments();

  DamageSite& site_;
  const PartitionState& state_;
  storage::PartitionLog& log_;
  storage::PassContext steps_;
  const Offset damaged_end_;
  const std::vector<LostOffsets> given_up_;
  BatchSearch search_;
  NodeId first_source_, preferred_;

  storage::Awaited<std::uint32_t> new_generation_;
  std::uint32_t generation_ = 0;
  Offset at_;
  storage::StoredSegment old_;  ///< the segment that is being replaced
  std::unique_ptr<storage::SegmentWriter> writer_;
  std::vector<storage::StoredSegment> written_;
  LeaderEpoch epoch_{-1};
  Offset least_purged_;  ///< by the suppliers so far
  Offset purged_below_;  ///< of the new log up to `at_`
  std::uint64_t trimmed_offsets_ = 0;
  Offset filled_below_{0};
};

}  // namespace sluice::broker
