// The segments of one log: the live ones, the garbage, and the state that a checkpoint has asked for.
//
// Readers get a segment of a new generation at once. The replaced ones are garbage, so their files stay until a checkpoint
// names the new one. That checkpoint covers all entries that wrote to them. So a replay finds the files that it needs.
//
// Invariants: the live segments are ordered and contiguous, and end at end(). Only the last, active one grows.
// Thread safety: one shard's thread. Owner: LogParts.
#pragma once

#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "storage/log/log_directory.h"
#include "storage/log/offset_index.h"

namespace sluice::storage {

class SegmentSet {
 public:
  explicit SegmentSet(LogDirectory& directory) : directory_(directory) {}
  void open(const LogState& state);

  /// The first offset that may be read. It may lie behind end().
  Offset start() const { return start_; }
  /// The offset behind the spilled batches.
  Offset end() const { return end_; }
  void set_start(Offset start) { start_ = start; }
  /// All segments have to be retired after this.
  void set_end(Offset end) { end_ = end; }

  // The live segments have numbers, and the oldest has 0.
  bool empty() const { return segments_.empty(); }
  std::size_t size() const { return segments_.size(); }
  Segment& operator[](std::size_t number) { return segments_[number]; }
  Segment& active() { return segments_.back(); }
  std::span<Segment> live() { return segments_; }
  /// Returns size() if no segment has the offset.
  std::size_t number_of(Offset offset) const;
  Offset end_of(std::size_t number) const { return number + 1 < size() ? segments_[number + 1].base : end_; }
  SegmentView view(std::size_t number) const;
  std::optional<StoredSegment> segment_at(Offset offset) const;
  /// Searches the live ones and the garbage.
  Segment* find(std::uint64_t id);
  std::uint64_t live_bytes() const;
  bool has_unsynced() const;
  LogState state() const;
  CompactionState& compaction() { return compaction_; }

  // ---- Growth ----
  void begin_segment(Offset base, std::int64_t opened_ms);
  /// Adds a batch that is in the active segment's file.
  void grow_active(const IndexedBatch& batch, std::int64_t counted_ms);
  /// Closes the segment that reaches this offset, unless an earlier call still waits.
  void roll_at(Offset offset) { roll_at_ = roll_at_.value_or(offset); }
  /// A segment is missing or too short. Returns an error unless the log may go on in a new one.
  Result<void> lose_segment(std::string what, const LogOptions& options);
  /// After lose_segment(), until the next segment begins.
  bool must_roll() const { return must_roll_; }

  // ---- Generations ----
  std::uint32_t new_generation() { return ++last_generation_; }
  bool has_generations() const { return last_generation_ > 0; }
  /// The generation of new segments. It is 0 until begin_copy().
  std::uint32_t spill_generation() const { return spill_generation_; }
  void begin_copy() { spill_generation_ = new_generation(); }
  /// The same for a copy from offset 0. All segments have to be retired after this.
  void begin_anew();
  /// Adds a sealed segment with this number. Those that it replaces have to be retired after this.
  void insert_replacement(std::size_t number, const SegmentState& state);
  /// A read begins again if this count changes meanwhile.
  std::uint64_t replacements() const { return replacements_; }

  // ---- The mark of a checkpoint. It grows with the spill, until the segments reach `end` ----
  void mark(Offset end, bool complete);
  /// The active segment has grown by one batch, up to `next`.
  void grow_mark(Offset next, bool new_segment);
  bool mark_waits() const { return mark_ && !mark_->complete; }
  std::optional<LogState> take_mark();
  void drop_mark() { mark_.reset(); }

  // ---- Garbage; see PartitionLog ----
  /// Moves `count` segments to the end of garbage().
  void retire(std::size_t first, std::size_t count);
  std::span<Segment> garbage() { return garbage_; }
  std::uint64_t garbage_bytes() const;
  PartitionLog::Files files() const;
  void remove_garbage(IoDone done);
  void remove_deleted(bool log_is_empty, IoDone done);

 private:
  struct Mark {
    LogState state;
    bool complete = false;
  };
  Segment make_segment(const SegmentState& state);
  static SegmentState state_of(const Segment& segment);

  LogDirectory& directory_;
  Offset start_, end_;
  std::vector<Segment> segments_, garbage_;
  std::size_t removable_garbage_ = 0;  ///< this many of the first in garbage_ were garbage at the mark
  PartitionLog::Files unlinking_;      ///< by remove_garbage()
  CompactionState compaction_;
  std::optional<Mark> mark_;
  std::optional<Offset> roll_at_;
  std::uint64_t replacements_ = 0;
  std::uint32_t last_generation_ = 0, spill_generation_ = 0;
  bool must_roll_ = false;
};

}  // namespace sluice::storage
