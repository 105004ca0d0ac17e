// Changes the segments of one log, and keeps its tail, its runs and its indexes in step with them. The bytes come from
// the Spiller and from write_next_run(). PartitionLog describes the calls that have its names.
//
// Invariant: the spill and a run take turns to write.
// Thread safety: one shard's thread. Owner: PartitionLog.
#pragma once

#include <list>
#include <span>

#include "storage/log/log_parts.h"

namespace sluice::storage {

class LogWriter {
 public:
  explicit LogWriter(LogParts& log) : log_(log) {}

  /// Calls `then` as soon as nobody else writes to the segments. It has to call end_writing().
  void when_writable(UniqueFunction<void()> then);
  void end_writing();
  void drop_waiters() { waiting_writers_.clear(); }
  /// Whether a batch of `now_ms` needs another segment than that of `opened_ms`.
  bool too_late_for(std::int64_t opened_ms, std::int64_t now_ms) const;

  // ---- Spills ----
  /// During a spill, the active segment and the unspilled batches stay.
  bool spilling() const { return spilling_; }
  void set_spilling(bool spilling);
  /// A write of the tail's next batches.
  struct Written {
    Offset segment;
    std::uint64_t position = 0;
    std::size_t batches = 0;
    bool begins_segment = false, synced = false;
  };
  void take_written(const Written& written);
  /// Does the work that had to wait for the end of a spill.
  void settle();

  // ---- Runs ----
  /// Takes the batches of the tail that runs have written. It ends with the first run that reaches `until`.
  Result<void> adopt_runs(Offset until);
  /// If so, the next run has to sync the active segment and its name.
  bool spilled_since_run() const { return spilled_since_run_; }
  void take_runs(std::span<const Run> runs);
  Result<void> append_run(const RunPlace& place, std::span<const BatchHeader> headers, std::int64_t group_time_ms);
  void cancel_runs(LogIndex from);
  void leave_runs();
  bool end_runs();

  // ---- Segments that go ----
  /// Retires the segments that the start has passed.
  void collect_garbage();
  void advance_start(Offset start);
  void skip_to(Offset offset);
  void replace(const SegmentState& state, Offset next);
  void discard(Offset base, std::uint32_t generation);
  void begin_anew();
  void abandon();

 private:
  void begin_segment(Offset base, std::int64_t opened_ms);
  void take_spilled(std::size_t count, bool began_segment, std::size_t keep_bytes);
  bool may_begin_anew() const;
  void forget_active();
  void retire(std::size_t first, std::size_t count);
  void trim_segment(Segment& segment);
  void trim_file(std::uint64_t id, File& file);

  LogParts& log_;
  std::list<UniqueFunction<void()>> waiting_writers_;
  bool writing_ = false, spilling_ = false, spilled_since_run_ = false;
};

}  // namespace sluice::storage
