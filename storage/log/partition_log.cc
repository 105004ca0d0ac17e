#include "storage/log/partition_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/base/check.h"
#include "storage/log/batch_times.h"
#include "storage/log/log_impl.h"

namespace sluice::storage {

PartitionLog::Impl::Impl(std::shared_ptr<FilePool> files, std::string directory, LogOptions options)
    : files_(std::move(files)), directory_(std::move(directory)), options_(options) {
  options_.index_interval_bytes = std::max<std::uint64_t>(options_.index_interval_bytes, 1);
}

PartitionLog::Impl::~Impl() {
  files_->tails().note(*this, 0);
  if (runs_ && runs_->allocated_bytes > 0) --files_->logs_with_runs();
}

void PartitionLog::Impl::close() {
  alive_ = false;
  waiting_syncs_.clear();
  waiting_spills_.clear();
  waiting_writers_.clear();
  removed_ = nullptr;
  files_->drop_dead_waiters();
  files_->forget_directory(directory_);
  for (const Segment& segment : segments_) files_->indexes().erase(segment.id);
}

void PartitionLog::Impl::open(const LogState& state) {
  CHECK(segments_.empty() && tail_.size() == 0 && !prepared_ && preparing_.expired(), "a log is opened once");
  spilled_once_ = state.segments.empty();
  start_ = state.start_offset;
  spilled_end_ = end_ = state.end_offset;
  segments_.reserve(state.segments.size());
  for (const SegmentState& given : state.segments) {
    segments_.push_back(make_segment(given));
    segments_.back().closed = given.base < state.compaction.clean_end;
    last_generation_ = std::max(last_generation_, given.generation);
    if (given.first_aborted) aborts_end_ = end_;
  }
  compaction_ = state.compaction;
  parent_unsynced_ = segments_.empty();
}

Segment PartitionLog::Impl::make_segment(const SegmentState& state) {
  Segment segment;
  segment.base = state.base;
  segment.size_bytes = state.size_bytes;
  segment.counted_ms = state.max_timestamp_ms;
  segment.opened_ms = state.opened_ms;
  segment.generation = state.generation;
  segment.first_aborted = state.first_aborted;
  segment.id = files_->indexes().new_id();
  return segment;
}

SegmentState PartitionLog::Impl::state_of(const Segment& segment) {
  return {segment.base,      segment.size_bytes, segment.counted_ms,
          segment.opened_ms, segment.generation, segment.first_aborted};
}

void PartitionLog::Impl::append(SharedBytes batch, std::int64_t group_time_ms) {
  const auto header = parse_batch_header(batch);
  CHECK(header && header->size_bytes == batch.size(), "only whole, checked batches are appended");
  CHECK(header->base_offset == end_, "a batch is appended at the end of its log");
  CHECK(header->last_offset_delta >= 0);
  end_ = header->next_offset();
  if (runs_ && !runs_->announced.empty()) runs_->announced.pop_front();
  if (const auto abort = abort_of(*header, batch)) {
    unspilled_aborts_.add(*abort);
    aborts_end_ = end_;
  }
  tail_.push({.bytes = std::move(batch),
              .base = header->base_offset,
              .next = end_,
              .max_ms = header->max_timestamp_ms,
              // A copied filler must not make its segment young. With -1, a segment of fillers would never expire.
              .counted_ms = header->filler() ? 0 : counted_time(header->max_timestamp_ms, group_time_ms),
              .group_ms = group_time_ms});
}

std::uint64_t PartitionLog::Impl::size_bytes() const {
  std::uint64_t size = tail_.unspilled_bytes();
  for (const Segment& segment : segments_) size += segment.size_bytes;
  return size;
}

std::size_t PartitionLog::Impl::segment_of(Offset offset) const {
  const auto behind = std::upper_bound(segments_.begin(), segments_.end(), offset,
                                       [](Offset o, const Segment& segment) { return o < segment.base; });
  if (behind == segments_.begin() || offset >= spilled_end_) return segments_.size();
  return static_cast<std::size_t>(behind - segments_.begin()) - 1;
}

Segment* PartitionLog::Impl::find_segment(std::uint64_t id) {
  for (std::vector<Segment>* list : {&segments_, &garbage_}) {
    const auto found = std::find_if(list->begin(), list->end(), [id](const Segment& s) { return s.id == id; });
    if (found != list->end()) return &*found;
  }
  return nullptr;
}

SegmentView PartitionLog::Impl::view(std::size_t number) const {
  const Segment& segment = segments_[number];
  const Offset next = number + 1 < segments_.size() ? segments_[number + 1].base : spilled_end_;
  return {segment.base, next, segment.size_bytes, segment.id, path_of(segment)};
}

LogState PartitionLog::Impl::spilled_state() const {
  LogState state{.start_offset = start_, .end_offset = spilled_end_, .segments = {}, .compaction = compaction_};
  state.segments.reserve(segments_.size());
  for (const Segment& segment : segments_) state.segments.push_back(state_of(segment));
  return state;
}

std::vector<PartitionLog::SegmentInfo> PartitionLog::Impl::segments() const {
  std::vector<SegmentInfo> infos;
  for (std::size_t i = 0; i < segments_.size(); ++i) {
    const Segment& segment = segments_[i];
    infos.push_back({segment.base, view(i).next, segment.size_bytes, segment.counted_ms});
  }
  if (infos.empty() && tail_.has_unspilled()) infos.push_back({spilled_end_, spilled_end_, 0, -1});
  // The records in memory will probably go to the active segment.
  if (infos.empty()) return infos;
  SegmentInfo& active = infos.back();
  active.next = end_;
  active.size_bytes += tail_.unspilled_bytes();
  for (std::size_t i = tail_.spilled(); i < tail_.size(); ++i) {
    active.max_timestamp_ms = std::max(active.max_timestamp_ms, tail_[i].counted_ms);
  }
  return infos;
}

void PartitionLog::Impl::advance_start(Offset start) {
  CHECK(start <= end_, "the start stays within the log");
  if (start <= start_) return;
  start_ = start;
  if (!spilling_) static_cast<void>(adopt_runs(end_));  // the next spill reports an error
  tail_.drop_below(start);
  note_tail();
  collect_garbage();
}

void PartitionLog::Impl::skip_to(Offset offset) {
  CHECK(offset > end_ && !tail_.has_unspilled() && !spilling_ && !syncing_ && !runs_to_come());
  start_ = spilled_end_ = end_ = offset;
  collect_garbage();
}

void PartitionLog::Impl::collect_garbage() {
  std::size_t count = 0;
  while (count + 1 < segments_.size() && segments_[count + 1].base <= start_) ++count;
  if (start_ >= spilled_end_ && may_begin_anew()) {
    tail_.drop_all_below(start_);
    spilled_end_ = tail_.size() > 0 ? tail_[0].base : end_;
    count = segments_.size();
    unspilled_aborts_.drop_below(spilled_end_);
    forget_active();
  }
  for (std::size_t i = 0; i < count; ++i) segments_[i].deleted = true;
  retire(0, count);
}

void PartitionLog::Impl::when_writable(UniqueFunction<void()> then) {
  if (std::exchange(writing_, true)) return waiting_writers_.push_back(std::move(then));
  then();
}

void PartitionLog::Impl::end_writing() {
  writing_ = !waiting_writers_.empty();
  if (!writing_) return;
  auto next = std::move(waiting_writers_.front());
  waiting_writers_.pop_front();
  next();
}

/// Drops what the next write to the active segment would need.
void PartitionLog::Impl::forget_active() {
  writer_ = nullptr;
  writer_given_up_ = false;
  last_block_ = {};
  note_tail();
}

/// Turns `count` segments into garbage.
void PartitionLog::Impl::retire(std::size_t first, std::size_t count) {
  for (std::size_t i = first; i < first + count; ++i) {
    files_->indexes().erase(segments_[i].id);
    garbage_.push_back(segments_[i]);
  }
  const auto from = segments_.begin() + static_cast<std::ptrdiff_t>(first);
  segments_.erase(from, from + static_cast<std::ptrdiff_t>(count));
  for (std::size_t i = garbage_.size() - count; i < garbage_.size(); ++i) trim_segment(garbage_[i]);
}

/// Whether the active segment can be removed once all of it lies below the start. That is so
/// if no write to it is due, and no checkpoint waits for records that are only in memory.
bool PartitionLog::Impl::may_begin_anew() const {
  const bool checkpoint_waits = mark_ && !mark_->complete;
  return (!segments_.empty() || tail_.has_unspilled()) && !spilling_ && !checkpoint_waits && !runs_to_come();
}

std::uint64_t PartitionLog::Impl::garbage_bytes() const {
  std::uint64_t bytes = 0;
  for (const Segment& segment : garbage_) bytes += segment.size_bytes;
  return bytes;
}

PartitionLog::Files PartitionLog::Impl::files() const {
  const std::size_t dead = garbage_.size() + unlinking_.segments;
  return {size_bytes() - tail_.unspilled_bytes() + garbage_bytes() + unlinking_.bytes, segments_.size() + dead, dead};
}

void PartitionLog::Impl::remove_garbage(Done done) {
  Files going;
  std::vector<std::string> paths;
  const auto end = garbage_.begin() + static_cast<std::ptrdiff_t>(std::exchange(removable_garbage_, 0));
  for (auto segment = garbage_.begin(); segment != end; ++segment) {
    going.bytes += segment->size_bytes;
    ++going.segments;
    paths.push_back(path_of(*segment));
    paths.push_back(index_path(directory_, segment->base, segment->generation));
  }
  garbage_.erase(garbage_.begin(), end);
  unlinking_.bytes += going.bytes;
  unlinking_.segments += going.segments;
  remove_files(paths, [this, going, done = std::move(done)](Result<void> removed) mutable {
    unlinking_.bytes -= going.bytes;
    unlinking_.segments -= going.segments;
    done(std::move(removed));
  });
}

void PartitionLog::Impl::remove_deleted(Done done) {
  mark_.reset();  // of a checkpoint that has failed
  collect_garbage();
  // The last checkpoint still needs the live records of the segments that compaction has replaced.
  const auto kept =
      std::ranges::partition(garbage_, [this](const Segment& one) { return one.deleted || start_ == end_; });
  removable_garbage_ = garbage_.size() - kept.size();
  remove_garbage(std::move(done));
}

void PartitionLog::Impl::let_tail_go() {
  tail_.drop_spilled();
  last_block_ = {};
  note_tail();
}

void PartitionLog::Impl::drop_tail() {
  let_tail_go();
  write_pending_index();
}

Error PartitionLog::Impl::gone() const { return {Errc::unknown_topic, "the partition was deleted"}; }

PartitionLog::PartitionLog(std::shared_ptr<FilePool> files, std::string directory, LogOptions options)
    : impl_(std::make_shared<Impl>(std::move(files), std::move(directory), options)) {}
PartitionLog::~PartitionLog() { impl_->close(); }

void PartitionLog::create(Offset start) { impl_->open({.start_offset = start, .end_offset = start, .segments = {}}); }
void PartitionLog::open(const LogState& state) { impl_->open(state); }
void PartitionLog::append(SharedBytes batch, std::int64_t group_time_ms) {
  impl_->append(std::move(batch), group_time_ms);
}
bool PartitionLog::announce(const SharedBytes& batch, LogIndex entry, std::int64_t group_time_ms) {
  return impl_->announce(batch, entry, group_time_ms);
}
Offset PartitionLog::announced_end() const { return impl_->announced_end(); }
Offset PartitionLog::runs_end() const { return impl_->runs_end(); }
void PartitionLog::write_run(Offset upto, std::size_t most_bytes, UniqueFunction<void(Result<void>)> done) {
  impl_->write_run(upto, most_bytes, std::move(done));
}
RunPlace PartitionLog::place_of(Offset base) const { return impl_->place_of(base); }
void PartitionLog::cancel_runs(LogIndex from) { impl_->cancel_runs(from); }
void PartitionLog::expect_run(const Run& run) { impl_->expect_run(run); }
Result<void> PartitionLog::append_run(const RunPlace& place, std::span<const BatchHeader> headers,
                                      std::int64_t group_time_ms) {
  return impl_->append_run(place, headers, group_time_ms);
}
std::vector<Run> PartitionLog::runs() const { return impl_->runs(); }
void PartitionLog::leave_runs() { impl_->leave_runs(); }
bool PartitionLog::end_runs() { return impl_->end_runs(); }
Offset PartitionLog::start_offset() const { return impl_->start(); }
Offset PartitionLog::end_offset() const { return impl_->end(); }
std::uint64_t PartitionLog::size_bytes() const { return impl_->size_bytes(); }
std::size_t PartitionLog::unspilled_bytes() const { return impl_->tail().unspilled_bytes(); }
std::int64_t PartitionLog::unspilled_since_ms() const { return impl_->tail()[impl_->tail().spilled()].group_ms; }
bool PartitionLog::spilled_once() const { return impl_->spilled_once(); }
std::size_t PartitionLog::unspilled_batches() const { return impl_->tail().size() - impl_->tail().spilled(); }
std::size_t PartitionLog::memory_charge() const { return impl_->memory_charge(); }
void PartitionLog::read(Offset offset, std::size_t max_bytes, Offset limit,
                        UniqueFunction<void(Result<LogRead>)> done) {
  impl_->read(offset, max_bytes, limit, std::move(done));
}
void PartitionLog::read_committed(Offset offset, std::size_t max_bytes, Offset limit,
                                  UniqueFunction<void(Result<LogRead>)> done) {
  impl_->read_committed(offset, max_bytes, limit, std::move(done), Impl::Extent::whole);
}
void PartitionLog::read_heads(Offset offset, std::size_t max_bytes, Offset limit,
                              UniqueFunction<void(Result<LogRead>)> done) {
  impl_->read_committed(offset, max_bytes, limit, std::move(done), Impl::Extent::heads);
}
void PartitionLog::find_time(std::int64_t timestamp_ms, Offset from, Offset limit,
                             UniqueFunction<void(Result<std::optional<SharedBytes>>)> done) {
  impl_->find_time(timestamp_ms, from, limit, std::move(done));
}
void PartitionLog::find_max_time(Offset limit, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done) {
  impl_->find_max_time(limit, std::move(done));
}
void PartitionLog::spill(UniqueFunction<void(Result<void>)> done) { impl_->spill(std::move(done)); }
void PartitionLog::spill_hurriedly(UniqueFunction<void(Result<void>)> done) {
  impl_->spill(std::move(done), Impl::SpillKind::hurried);
}
void PartitionLog::spill_oldest(UniqueFunction<void(Result<void>)> done) {
  impl_->spill(std::move(done), Impl::SpillKind::oldest);
}
bool PartitionLog::spilling() const { return impl_->spilling(); }
void PartitionLog::mark() { impl_->mark(); }
void PartitionLog::set_segment_limits(std::uint64_t bytes, std::int64_t ms) { impl_->set_segment_limits(bytes, ms); }
void PartitionLog::sync(UniqueFunction<void(Result<LogState>)> done) { impl_->sync(std::move(done)); }
bool PartitionLog::needs_sync() const { return impl_->needs_sync(); }
LogState PartitionLog::spilled_state() const { return impl_->spilled_state(); }
void PartitionLog::advance_start(Offset start) { impl_->advance_start(start); }
void PartitionLog::skip_to(Offset offset) { impl_->skip_to(offset); }
bool PartitionLog::busy() const { return impl_->busy(); }
bool PartitionLog::has_garbage() const { return impl_->has_garbage(); }
std::uint64_t PartitionLog::garbage_bytes() const { return impl_->garbage_bytes(); }
PartitionLog::Files PartitionLog::files() const { return impl_->files(); }
void PartitionLog::remove_garbage(UniqueFunction<void(Result<void>)> done) { impl_->remove_garbage(std::move(done)); }
void PartitionLog::remove_deleted(UniqueFunction<void(Result<void>)> done) { impl_->remove_deleted(std::move(done)); }
void PartitionLog::abandon() { impl_->abandon(); }
void PartitionLog::remove_all(UniqueFunction<void(Result<void>)> done) { impl_->remove_all(std::move(done)); }
std::vector<PartitionLog::SegmentInfo> PartitionLog::segments() const { return impl_->segments(); }
void PartitionLog::drop_tail() { impl_->drop_tail(); }
const CompactionState& PartitionLog::compaction() const { return impl_->compaction(); }
void PartitionLog::set_compaction(CompactionState state) { impl_->compaction() = std::move(state); }
void PartitionLog::roll() { impl_->roll(); }
Offset PartitionLog::sealed_end() const { return impl_->sealed_end(); }
std::optional<std::int64_t> PartitionLog::unsealed_since_ms() const { return impl_->unsealed_since_ms(); }
const std::string& PartitionLog::directory() const { return impl_->directory(); }
const LogOptions& PartitionLog::options() const { return impl_->options(); }
void PartitionLog::remove_leftovers() { impl_->remove_leftovers(); }
void PartitionLog::new_generation(UniqueFunction<void(Result<std::uint32_t>)> done) {
  impl_->new_generation(std::move(done));
}
void PartitionLog::replace(const SegmentState& segment, Offset next) { impl_->replace(segment, next); }
void PartitionLog::discard(Offset base, std::uint32_t generation) { impl_->discard(base, generation); }
void PartitionLog::begin_anew() { impl_->begin_anew(); }

}  // namespace sluice::storage
