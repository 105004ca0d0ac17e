#include "storage/log/segment_set.h"

#include <algorithm>

namespace sluice::storage {
namespace {

constexpr std::string_view kFromOneBackup =
    ". Restore the data directory and its journals from one backup, into empty directories";

std::uint64_t bytes_of_segments(const std::vector<Segment>& segments) {
  std::uint64_t bytes = 0;
  for (const Segment& segment : segments) bytes += segment.size_bytes;
  return bytes;
}

}  // namespace

void SegmentSet::open(const LogState& state) {
  start_ = state.start_offset;
  end_ = state.end_offset;
  segments_.reserve(state.segments.size());
  for (const SegmentState& given : state.segments) {
    segments_.push_back(make_segment(given));
    segments_.back().closed = given.base < state.compaction.clean_end;
    last_generation_ = std::max(last_generation_, given.generation);
  }
  compaction_ = state.compaction;
  if (!empty()) directory_.note_checkpointed();
}

Segment SegmentSet::make_segment(const SegmentState& state) {
  Segment segment;
  segment.base = state.base;
  segment.size_bytes = state.size_bytes;
  segment.counted_ms = state.max_timestamp_ms;
  segment.opened_ms = state.opened_ms;
  segment.generation = state.generation;
  segment.first_aborted = state.first_aborted;
  segment.id = directory_.pool().indexes().new_id();
  return segment;
}

SegmentState SegmentSet::state_of(const Segment& segment) {
  return {segment.base,      segment.size_bytes, segment.counted_ms,
          segment.opened_ms, segment.generation, segment.first_aborted};
}

std::size_t SegmentSet::number_of(Offset offset) const {
  const auto behind = std::upper_bound(segments_.begin(), segments_.end(), offset,
                                       [](Offset o, const Segment& segment) { return o < segment.base; });
  if (behind == segments_.begin() || offset >= end_) return segments_.size();
  return static_cast<std::size_t>(behind - segments_.begin()) - 1;
}

SegmentView SegmentSet::view(std::size_t number) const {
  const Segment& segment = segments_[number];
  return {segment.base, end_of(number), segment.size_bytes, segment.id, directory_.path_of(segment)};
}

std::optional<StoredSegment> SegmentSet::segment_at(Offset offset) const {
  const std::size_t number = number_of(offset);
  if (number == segments_.size()) return std::nullopt;
  return StoredSegment{state_of(segments_[number]), end_of(number)};
}

Segment* SegmentSet::find(std::uint64_t id) {
  for (std::vector<Segment>* list : {&segments_, &garbage_}) {
    const auto found = std::find_if(list->begin(), list->end(), [id](const Segment& s) { return s.id == id; });
    if (found != list->end()) return &*found;
  }
  return nullptr;
}

std::uint64_t SegmentSet::live_bytes() const { return bytes_of_segments(segments_); }

bool SegmentSet::has_unsynced() const {
  return std::ranges::any_of(segments_, &Segment::unsynced) || std::ranges::any_of(garbage_, &Segment::unsynced);
}

LogState SegmentSet::state() const {
  LogState state{.start_offset = start_, .end_offset = end_, .segments = {}, .compaction = compaction_};
  state.segments.reserve(segments_.size());
  for (const Segment& segment : segments_) state.segments.push_back(state_of(segment));
  return state;
}

// ---- Growth ----

void SegmentSet::begin_segment(Offset base, std::int64_t opened_ms) {
  must_roll_ = false;
  segments_.push_back(make_segment({.base = base, .opened_ms = opened_ms, .generation = spill_generation_}));
  segments_.back().max_ms = kNoTime;
}

void SegmentSet::grow_active(const IndexedBatch& batch, std::int64_t counted_ms) {
  Segment& active = segments_.back();
  active.counted_ms = std::max(active.counted_ms, counted_ms);
  if (active.max_ms) active.max_ms = std::max(*active.max_ms, batch.max_timestamp_ms);
  active.size_bytes += batch.size_bytes;
  end_ = batch.next;
  if (batch.abort) {
    lower_first_aborted(active.first_aborted, *batch.abort);
    active.last_abort = batch.base;
  }
  if (roll_at_ && end_ >= *roll_at_) {
    roll_at_.reset();
    active.closed = true;
  }
}

Result<void> SegmentSet::lose_segment(std::string what, const LogOptions& options) {
  const Error loss{Errc::corrupt, std::move(what)};
  must_roll_ = directory_.alive() && options.outlives_loss && options.outlives_loss(loss);
  if (must_roll_) return {};
  return fail(Errc::corrupt, loss.message + std::string(kFromOneBackup));
}

// ---- Generations ----

void SegmentSet::begin_anew() {
  start_ = end_ = Offset(0);
  begin_copy();
  ++replacements_;
  compaction_ = {};
}

void SegmentSet::insert_replacement(std::size_t number, const SegmentState& state) {
  segments_.insert(segments_.begin() + static_cast<std::ptrdiff_t>(number), make_segment(state))->closed = true;
  ++replacements_;
  directory_.note_new_name();
}

// ---- The mark ----

void SegmentSet::mark(Offset end, bool complete) {
  mark_ = Mark{state(), complete};
  mark_->state.end_offset = end;
  removable_garbage_ = garbage_.size();
}

void SegmentSet::grow_mark(Offset next, bool new_segment) {
  if (!mark_ || mark_->complete) return;
  LogState& state = mark_->state;
  if (new_segment) state.segments.emplace_back();
  state.segments.back() = state_of(segments_.back());
  mark_->complete = next == state.end_offset;
}

std::optional<LogState> SegmentSet::take_mark() {
  std::optional<Mark> taken = std::exchange(mark_, std::nullopt);
  return taken ? std::optional(std::move(taken->state)) : std::nullopt;
}

// ---- Garbage ----

void SegmentSet::retire(std::size_t first, std::size_t count) {
  for (std::size_t i = first; i < first + count; ++i) {
    directory_.pool().indexes().erase(segments_[i].id);
    garbage_.push_back(segments_[i]);
  }
  const auto from = segments_.begin() + static_cast<std::ptrdiff_t>(first);
  segments_.erase(from, from + static_cast<std::ptrdiff_t>(count));
}

std::uint64_t SegmentSet::garbage_bytes() const { return bytes_of_segments(garbage_); }

PartitionLog::Files SegmentSet::files() const {
  const std::size_t dead = garbage_.size() + unlinking_.segments;
  return {live_bytes() + garbage_bytes() + unlinking_.bytes, segments_.size() + dead, dead};
}

void SegmentSet::remove_garbage(IoDone done) {
  PartitionLog::Files going;
  std::vector<std::string> paths;
  const auto end = garbage_.begin() + static_cast<std::ptrdiff_t>(std::exchange(removable_garbage_, 0));
  for (auto segment = garbage_.begin(); segment != end; ++segment) {
    going.bytes += segment->size_bytes;
    ++going.segments;
    paths.push_back(directory_.path_of(*segment));
    paths.push_back(directory_.index_path_of(*segment));
  }
  garbage_.erase(garbage_.begin(), end);
  unlinking_.bytes += going.bytes;
  unlinking_.segments += going.segments;
  directory_.remove_files(paths, [this, going, done = std::move(done)](Result<void> removed) mutable {
    unlinking_.bytes -= going.bytes;
    unlinking_.segments -= going.segments;
    done(std::move(removed));
  });
}

void SegmentSet::remove_deleted(bool log_is_empty, IoDone done) {
  // The last checkpoint still needs the live records of the segments that compaction has replaced.
  const auto kept = std::ranges::partition(garbage_, [&](const Segment& one) { return one.deleted || log_is_empty; });
  removable_garbage_ = garbage_.size() - kept.size();
  remove_garbage(std::move(done));
}

}  // namespace sluice::storage
