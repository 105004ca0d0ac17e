#include "storage/log/write/log_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/log.h"
#include "storage/log/batch_times.h"

namespace sluice::storage {

void LogWriter::when_writable(UniqueFunction<void()> then) {
  if (std::exchange(writing_, true)) return waiting_writers_.push_back(std::move(then));
  then();
}

void LogWriter::end_writing() {
  writing_ = !waiting_writers_.empty();
  if (!writing_) return;
  auto next = std::move(waiting_writers_.front());
  waiting_writers_.pop_front();
  next();
}

/// Both times come from brokers' clocks, never from a client. The second
/// condition closes a segment that was begun while the clock was far ahead.
bool LogWriter::too_late_for(std::int64_t opened_ms, std::int64_t now_ms) const {
  return opened_ms >= 0 &&
         (now_ms - opened_ms > log_.options.segment_ms || opened_ms - now_ms > log_.options.segment_ms);
}

// ---- Spills ----

void LogWriter::set_spilling(bool spilling) {
  spilling_ = spilling;
  if (log_.directory.abandoned() && !spilling_) log_.tail.clear();
}

void LogWriter::take_written(const Written& written) {
  spilled_since_run_ = true;
  if (written.begins_segment) {
    begin_segment(written.segment, log_.tail.unspilled(0).group_ms);
    log_.directory.note_new_name();
  }
  Segment& active = log_.segments.active();
  CHECK(active.base == written.segment && active.size_bytes == written.position);
  active.unsynced |= !written.synced;
  take_spilled(written.batches, written.begins_segment, log_.options.tail_bytes);
}

/// Begins a segment and seals the previous one: cuts its file to its length and writes its pending index entries.
void LogWriter::begin_segment(Offset base, std::int64_t opened_ms) {
  log_.indexes.seal_active();
  log_.segments.begin_segment(base, opened_ms);
  if (log_.segments.size() > 1) trim_segment(log_.segments[log_.segments.size() - 2]);
  log_.indexes.begin_active();
}

/// The next `count` batches of the tail are in the active segment's file now.
void LogWriter::take_spilled(std::size_t count, bool began_segment, std::size_t keep_bytes) {
  const auto index = log_.indexes.to_extend();
  for (std::size_t nth = 0; nth < count; ++nth) {
    const TailBatch& batch = log_.tail.unspilled(nth);
    const IndexedBatch indexed = log_.tail.indexed(batch);
    log_.indexes.add(indexed, index.get());
    log_.segments.grow_active(indexed, batch.counted_ms);
    log_.segments.grow_mark(batch.next, began_segment && nth == 0);
  }
  log_.tail.mark_spilled(count, keep_bytes, log_.segments.start());
  log_.indexes.grown(index.get());
}

void LogWriter::settle() {
  collect_garbage();
  if (!log_.directory.abandoned() && !log_.segments.empty() && !log_.runs.more_to_come())
    trim_segment(log_.segments.active());
}

// ---- Runs ----

Result<void> LogWriter::adopt_runs(Offset until) {
  while (log_.tail.batches().has_unspilled() && log_.segments.end() < until && log_.runs.next() != nullptr &&
         log_.runs.next()->place.segment <= log_.segments.end()) {
    const RunPlace place = log_.runs.next()->place;
    const bool begins = place.segment == log_.segments.end();
    if (begins) begin_segment(place.segment, place.opened_ms);
    const bool is_active = !log_.segments.empty() && log_.segments.active().base == place.segment;
    std::uint64_t position = is_active ? log_.segments.active().size_bytes : 0;
    std::size_t count = 0;
    for (bool enough = false; !enough && count < log_.tail.unspilled_count() && log_.runs.next() != nullptr; ++count) {
      const Run& run = *log_.runs.next();
      const TailBatch& batch = log_.tail.unspilled(count);
      if (run.place.segment != place.segment) break;
      position += batch.bytes.size();
      if (!is_active || batch.next > run.next || (batch.next == run.next) != (position == run.end_position()))
        return fail(Errc::corrupt,
                    fmt::format("the run at {} of segment {} does not have offset {}", run.place.position,
                                segment_path(log_.directory.path(), place.segment), batch.base.value));
      enough = batch.next == run.next && run.next >= until;
      if (batch.next == run.next) log_.runs.pop_next();
    }
    log_.segments.active().allocated_ahead = true;
    // Readers at the tail may not have been woken for the last batches yet. So these stay, whatever their buffers' size.
    const std::size_t last_buffer_bytes = log_.tail.unspilled(count - 1).bytes.charge();
    take_spilled(count, begins, std::max(log_.options.tail_bytes, 2 * last_buffer_bytes));
  }
  return {};
}

void LogWriter::take_runs(std::span<const Run> runs) {
  spilled_since_run_ = false;
  for (const Run& run : runs) log_.runs.add(run);
}

Result<void> LogWriter::append_run(const RunPlace& place, std::span<const BatchHeader> headers,
                                   std::int64_t group_time_ms) {
  CHECK(!headers.empty() && !log_.tail.batches().has_unspilled() && !spilling_);
  const bool begins = place.position == 0;
  const bool continues = begins ? place.segment == log_.tail.end() &&
                                      (log_.segments.empty() || log_.segments.active().base < log_.tail.end())
                                : !log_.segments.empty() && log_.segments.active().base == place.segment &&
                                      log_.segments.active().size_bytes == place.position;
  Offset next = log_.tail.end();
  for (const BatchHeader& header : headers)
    if (header.base_offset == next) next = header.next_offset();
  if (!continues || next != headers.back().next_offset()) {
    return fail(Errc::corrupt, fmt::format("a run of {} batches at {} of segment {} does not continue the log, which "
                                           "ends at offset {}",
                                           headers.size(), place.position,
                                           segment_path(log_.directory.path(), place.segment), log_.tail.end().value));
  }
  if (begins) begin_segment(place.segment, place.opened_ms);
  log_.segments.active().allocated_ahead = true;
  const auto index = log_.indexes.to_extend();
  for (const BatchHeader& header : headers) {
    const IndexedBatch batch{header.base_offset, header.next_offset(), header.size_bytes, header.max_timestamp_ms};
    log_.indexes.add(batch, index.get());
    log_.segments.grow_active(batch, counted_time(header.max_timestamp_ms, group_time_ms));
  }
  log_.tail.continue_at(next);
  log_.indexes.grown(index.get());
  while (log_.runs.next() != nullptr && log_.runs.next()->next <= log_.tail.end()) log_.runs.pop_next();
  collect_garbage();
  return {};
}

void LogWriter::cancel_runs(LogIndex from) {
  std::set<Offset> segments = log_.runs.cancel(from);
  if (!log_.segments.empty() && segments.contains(log_.segments.active().base))
    log_.segments.active().allocated_ahead = true;
  std::erase_if(segments, [this](Offset base) {
    return log_.runs.is_left() || log_.runs.end_in(base) > 0 ||
           (!log_.segments.empty() && base <= log_.segments.active().base);
  });
  if (segments.empty()) return;
  std::vector<std::string> unused;
  unused.reserve(segments.size());
  for (const Offset base : segments) unused.push_back(segment_path(log_.directory.path(), base));
  log_.runs.forget_allocation();
  // The next writes wait, because they may make files with these names.
  when_writable([busy = LogDirectory::Busy(log_.directory), this, unused = std::move(unused)]() mutable {
    log_.directory.remove_files(unused, [busy = std::move(busy), this](const Result<void>& removed) {
      if (!removed) log_warn("a segment of records that were never committed stays: {}", removed.error().message);
      end_writing();
    });
  });
}

void LogWriter::leave_runs() {
  if (!log_.runs.leave()) return;
  log_.segments.begin_copy();
  if (log_.segments.empty()) return;
  log_.segments.active().closed = true;
  log_.segments.active().allocated_ahead = false;
}

bool LogWriter::end_runs() {
  if (!log_.runs.is_open()) return true;
  if (writing_ || spilling_ || log_.runs.is_left() || !adopt_runs(log_.tail.end()) || log_.runs.next() != nullptr ||
      log_.runs.has_announced())
    return false;
  log_.runs.close();
  collect_garbage();
  if (!log_.segments.empty()) trim_segment(log_.segments.active());
  return true;
}

/// Returns the space that was allocated behind a segment's last run, unless more runs will come.
void LogWriter::trim_segment(Segment& segment) {
  if (!std::exchange(segment.allocated_ahead, false)) return;
  log_.directory.acquire(
      log_.directory.path_of(segment), false,
      [busy = LogDirectory::Busy(log_.directory), this, id = segment.id](Result<FilePool::Lease> file) {
        if (!file) return;
        trim_file(id, file->file());
        file->release();
      });
}

void LogWriter::trim_file(std::uint64_t id, File& file) {
  Segment* const segment = log_.segments.find(id);
  if (segment == nullptr) return;
  const bool active = !log_.segments.empty() && log_.segments.active().id == id;
  if (active && (spilling_ || writing_ || log_.runs.more_to_come())) {
    segment->allocated_ahead = true;
    return;
  }
  if (auto cut = file.truncate(segment->size_bytes); !cut) log_warn("{}", cut.error().message);
}

// ---- Segments that go ----

void LogWriter::collect_garbage() {
  std::size_t count = 0;
  while (count + 1 < log_.segments.size() && log_.segments[count + 1].base <= log_.segments.start()) ++count;
  if (log_.segments.start() >= log_.segments.end() && may_begin_anew()) {
    log_.segments.set_end(log_.tail.drop_all_below(log_.segments.start()));
    count = log_.segments.size();
    forget_active();
  }
  for (std::size_t i = 0; i < count; ++i) log_.segments[i].deleted = true;
  retire(0, count);
}

/// Whether the active segment can be removed once all of it lies below the start. That is so
/// if no write to it is due, and no checkpoint waits for records that are only in memory.
bool LogWriter::may_begin_anew() const {
  return (!log_.segments.empty() || log_.tail.batches().has_unspilled()) && !spilling_ && !log_.segments.mark_waits() &&
         !log_.runs.more_to_come();
}

/// Drops what the next write to the active segment would need.
void LogWriter::forget_active() {
  log_.indexes.forget_active();
  log_.tail.forget_last_block();
  log_.tail.note_size();
}

void LogWriter::retire(std::size_t first, std::size_t count) {
  log_.segments.retire(first, count);
  // A trim lets others open their files, and they may add garbage.
  for (std::size_t i = log_.segments.garbage().size() - count; i < log_.segments.garbage().size(); ++i)
    trim_segment(log_.segments.garbage()[i]);
}

void LogWriter::advance_start(Offset start) {
  CHECK(start <= log_.tail.end(), "the start stays within the log");
  if (start <= log_.segments.start()) return;
  log_.segments.set_start(start);
  if (!spilling_) static_cast<void>(adopt_runs(log_.tail.end()));  // the next spill reports an error
  log_.tail.drop_below(start);
  collect_garbage();
}

void LogWriter::skip_to(Offset offset) {
  CHECK(offset > log_.tail.end() && !log_.tail.batches().has_unspilled() && !spilling_ && !log_.runs.more_to_come());
  log_.segments.set_start(offset);
  log_.segments.set_end(offset);
  log_.tail.set_end(offset);
  collect_garbage();
}

void LogWriter::replace(const SegmentState& state, Offset next) {
  // Retention may have cut some of the segments meanwhile, or all.
  if (next <= log_.segments.start()) return discard(state.base, state.generation);
  const std::size_t first = log_.segments.number_of(std::max(state.base, log_.segments.start())),
                    last = log_.segments.number_of(Offset(next.value - 1));
  CHECK(last < log_.segments.size() && log_.segments.view(last).next == next,
        "only whole, sealed segments are replaced");
  CHECK(state.base <= std::max(log_.segments[first].base, log_.segments.start()));
  if (last + 1 == log_.segments.size()) forget_active();
  // The segments before the one with the log's start go too, so that the rest stays contiguous.
  const std::size_t from = state.base <= log_.segments.start() ? 0 : first;
  log_.segments.insert_replacement(last + 1, state);
  log_.tail.drop_below(next);
  retire(from, last + 1 - from);
}

void LogWriter::discard(Offset base, std::uint32_t generation) {
  log_.directory.remove_files(
      {segment_path(log_.directory.path(), base, generation), index_path(log_.directory.path(), base, generation)},
      [busy = LogDirectory::Busy(log_.directory)](const Result<void>& removed) {
        if (!removed) log_warn("{}; the next start removes the file", removed.error().message);
      });
}

void LogWriter::begin_anew() {
  CHECK(!log_.tail.batches().has_unspilled() && !spilling_ && !log_.runs.more_to_come());
  log_.segments.begin_anew();
  log_.tail.set_end(Offset(0));
  log_.tail.clear();
  forget_active();
  retire(0, log_.segments.size());
}

void LogWriter::abandon() {
  log_.directory.abandon();
  log_.runs.drop_announced();
  if (!spilling_) log_.tail.clear();
}

}  // namespace sluice::storage
