// Writes a segment of a new generation, and its index. Neighbouring fillers become one.
//
// The segment is written past the page cache. So its sync has little left to do, and does not delay the journal.
// Invariants: batches and fillers are added without a gap. One operation of the disk is under way at most.
// Owner: Rewrite or Repair, which also remove the files of an unfinished segment.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "storage/log/compaction/steps.h"
#include "storage/log/offset_index.h"

namespace sluice::storage {

class SegmentWriter {
 public:
  /// `state` has the segment's base, times and generation.
  SegmentWriter(const PassContext& context, const SegmentState& state);

  void add(SharedBytes batch);
  /// Covers the offsets from next() to `to`, which are at most kMostFillerOffsets.
  void fill(Offset to, LeaderEpoch epoch);
  Offset next() const { return next_; }
  /// The leader epoch of the last offset.
  LeaderEpoch epoch() const { return epoch_; }

  // Errors of both: no_space, io_error.
  /// One step in taking up what was added. `done`: more may be added.
  Result<Progress> drain();
  /// One step towards the end, each after a drain() that was done. `done`: the segment is synced.
  Result<Progress> finish();
  const SegmentState& state() const { return state_; }

 private:
  /// An operation of the disk needs these, also after the writer is gone.
  struct Output {
    std::unique_ptr<File> segment, index;
    AlignedBuffer blocks;
    std::vector<std::byte> index_bytes;
  };
  void end_filler();
  void enqueue(SharedBytes batch);
  Result<void> open();
  Result<Progress> write_blocks();
  Progress write_index();

  const PassContext& context_;
  SegmentState state_;
  IndexWriter index_;  ///< the offsets from its cursor to `next_` wait for a filler
  Offset next_;
  LeaderEpoch epoch_;
  std::deque<SharedBytes> queue_;
  const std::shared_ptr<Output> output_ = std::make_shared<Output>();
  std::size_t buffered_ = 0;
  std::uint64_t written_ = 0;
  Awaited<void> awaited_;
  bool synced_ = false;
};

}  // namespace sluice::storage
