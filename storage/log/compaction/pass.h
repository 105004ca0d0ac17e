// One pass of compaction over one log: a KeyScan of the dirty part, and then a Rewrite of each segment from the start.
//
// Invariants: segments are replaced in ascending order, each as soon as its successor is synced. So a pass may end
// at any step, and a tombstone or an abort marker never goes before the records that it stands for. Only a whole
// pass moves the clean end, and leaves a note. Owner: Compactor (broker/shard). Thread safety: one shard's thread.
#pragma once

#include <cstdint>
#include <deque>
#include <limits>
#include <optional>

#include "storage/log/compaction/rewrite.h"

namespace sluice::storage {

struct PassPlan {
  Offset stable_end;                                ///< the last stable offset
  Offset purge_below{0};                            ///< the end of a note, or 0
  std::optional<std::int64_t> young_after_ms = {};  ///< the pass ends at the first batch with a later time
  std::int64_t merge_within_ms = std::numeric_limits<std::int64_t>::max();
  std::function<bool(std::string_view key)> keeps_tombstone = {};  ///< exempts keys from the purge
};

class CompactionPass {
 public:
  /// A further note replaces the last one, which only delays a purge.
  static constexpr std::size_t kMostNotes = 16;

  /// The log's sealed_end() must not be below its clean end.
  CompactionPass(PassContext context, const PassPlan& plan);
  CompactionPass(const CompactionPass&) = delete;
  CompactionPass& operator=(const CompactionPass&) = delete;

  /// Errors: offset_out_of_range (retention has overtaken the pass), corrupt, io_error, no_space, unsupported.
  Result<Progress> step(std::int64_t now_ms);
  /// Removes the unfinished files of a pass that has failed, or that gets no further step.
  void abandon();

  const PassPlan& plan() const { return plan_; }
  /// Of a pass that is done.
  const ScanOutcome& outcome() const { return scan_->outcome(); }
  std::uint64_t removed_bytes() const { return removed_bytes_; }
  std::uint64_t purges() const { return purges_; }

 private:
  Result<Progress> begin_scan();
  Result<Progress> check_heads();
  void begin_again_without_heads();
  void plan_rewrites();
  void end_rewrite();
  Progress skip_range(Error why);
  void leave_note(std::int64_t now_ms);

  const PassContext context_;
  const PassPlan plan_;
  ScanBounds bounds_;
  Awaited<std::uint32_t> new_generation_;
  std::uint32_t generation_ = 0;
  std::optional<KeyScan> scan_;
  Awaited<LogRead> head_check_;
  std::optional<Removal> removal_;  ///< after the scan
  std::deque<SegmentRange> ranges_;
  std::optional<Rewrite> rewrite_;    ///< of the first range
  std::optional<Error> lacked_room_;  ///< for a skipped range, so the pass fails at its end
  std::uint64_t removed_bytes_ = 0, purges_ = 0;
};

}  // namespace sluice::storage
