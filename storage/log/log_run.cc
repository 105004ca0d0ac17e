// Runs: batches that are durable in their segment before they are appended. log_run_write.cc writes them.
//
//   offsets   ... spilled | in the tail           | announced            |
//                         spilled_end_            end_
//   segments  ... spilled | runs                            |
//                                                           runs_end()
//
// A run changes nothing that readers or checkpoints see. The spill *adopts* the batches of the tail that runs have
// written, without another write. So they stay in memory for readers as long as any other batches do.
//
// A run continues the last one or the active segment, or it begins a segment. Only in that case may batches before
// it be missing from the files, and the spill writes these to the earlier segments. So a run proves the place of
// every batch from its segment's base on, and a replay puts these batches where they were.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/log.h"
#include "storage/log/batch_times.h"
#include "storage/log/log_impl.h"

namespace sluice::storage {

PartitionLog::Impl::Runs& PartitionLog::Impl::begin_runs() {
  if (!runs_) runs_ = std::make_unique<Runs>();
  return *runs_;
}

bool PartitionLog::Impl::announce(const SharedBytes& batch, LogIndex entry, std::int64_t group_time_ms) {
  const auto header = parse_batch_header(batch);
  if (!header || header->last_offset_delta < 0 || removing_ || spill_generation_ > 0) return false;
  if (header->base_offset != announced_end()) return false;
  begin_runs().announced.push_back({batch, header->base_offset, header->next_offset(), entry, group_time_ms});
  return true;
}

const Run* PartitionLog::Impl::next_run() const {
  return runs_ && !runs_->left && !runs_->written.empty() ? &runs_->written.front() : nullptr;
}

Offset PartitionLog::Impl::runs_end() const {
  return next_run() != nullptr ? runs_->written.back().next : spilled_end_;
}

std::uint64_t PartitionLog::Impl::runs_end_in(Offset segment) const {
  if (!runs_) return 0;
  const auto behind =
      std::ranges::partition_point(runs_->written, [&](const Run& run) { return run.place.segment <= segment; });
  if (behind == runs_->written.begin() || std::prev(behind)->place.segment != segment) return 0;
  return std::prev(behind)->end_position();
}

RunPlace PartitionLog::Impl::place_of(Offset base) const {
  CHECK(base >= end_ && base < runs_end());
  return std::ranges::upper_bound(runs_->written, base, {}, &Run::next)->place;
}

std::vector<Run> PartitionLog::Impl::runs() const {
  return runs_ ? std::vector(runs_->written.begin(), runs_->written.end()) : std::vector<Run>();
}

/// Whether the active segment may still grow by runs.
bool PartitionLog::Impl::runs_to_come() const {
  return runs_ && !runs_->left && (runs_->allocated_bytes > 0 || !runs_->written.empty());
}

void PartitionLog::Impl::expect_run(const Run& run) {
  if (run.next > spilled_end_) begin_runs().written.push_back(run);
}

Result<void> PartitionLog::Impl::adopt_runs(Offset until) {
  while (tail_.has_unspilled() && spilled_end_ < until && next_run() != nullptr &&
         next_run()->place.segment <= spilled_end_) {
    const RunPlace place = next_run()->place;
    const bool begins = place.segment == spilled_end_;
    if (begins) begin_segment(place.segment, place.opened_ms);
    const bool is_active = !segments_.empty() && segments_.back().base == place.segment;
    std::uint64_t position = is_active ? segments_.back().size_bytes : 0;
    std::size_t count = 0;
    for (bool enough = false; !enough && tail_.spilled() + count < tail_.size() && next_run() != nullptr; ++count) {
      const Run& run = *next_run();
      const TailBatch& batch = tail_[tail_.spilled() + count];
      if (run.place.segment != place.segment) break;
      position += batch.bytes.size();
      if (!is_active || batch.next > run.next || (batch.next == run.next) != (position == run.end_position()))
        return fail(Errc::corrupt,
                    fmt::format("the run at {} of segment {} does not have offset {}", run.place.position,
                                segment_path(directory_, place.segment), batch.base.value));
      enough = batch.next == run.next && run.next >= until;
      if (batch.next == run.next) runs_->written.pop_front();
    }
    segments_.back().allocated_ahead = true;
    // Readers at the tail may not have been woken for the last batches yet. So these stay, whatever their buffers' size.
    const std::size_t last_buffer_bytes = tail_[tail_.spilled() + count - 1].bytes.charge();
    take_spilled(count, begins, std::max(options_.tail_bytes, 2 * last_buffer_bytes));
  }
  return {};
}

Result<void> PartitionLog::Impl::append_run(const RunPlace& place, std::span<const BatchHeader> headers,
                                            std::int64_t group_time_ms) {
  CHECK(!headers.empty() && !tail_.has_unspilled() && !spilling_);
  const bool begins = place.position == 0;
  const bool continues = begins ? place.segment == end_ && (segments_.empty() || segments_.back().base < end_)
                                : !segments_.empty() && segments_.back().base == place.segment &&
                                      segments_.back().size_bytes == place.position;
  Offset next = end_;
  for (const BatchHeader& header : headers)
    if (header.base_offset == next) next = header.next_offset();
  if (!continues || next != headers.back().next_offset()) {
    return fail(Errc::corrupt,
                fmt::format("a run of {} batches at {} of segment {} does not continue the log, which "
                            "ends at offset {}",
                            headers.size(), place.position, segment_path(directory_, place.segment), end_.value));
  }
  if (begins) begin_segment(place.segment, place.opened_ms);
  segments_.back().allocated_ahead = true;
  tail_.drop_spilled();
  const auto index = index_to_extend();
  for (const BatchHeader& header : headers)
    grow_active({header.base_offset, header.next_offset(), header.size_bytes, header.max_timestamp_ms},
                counted_time(header.max_timestamp_ms, group_time_ms), index.get());
  end_ = next;
  if (index) files_->indexes().grown(segments_.back().id);
  note_tail();
  if (writer_ && writer_->worth_writing()) write_pending_index();
  while (next_run() != nullptr && next_run()->next <= end_) runs_->written.pop_front();
  collect_garbage();
  return {};
}

void PartitionLog::Impl::cancel_runs(LogIndex from) {
  if (!runs_) return;
  while (!runs_->announced.empty() && runs_->announced.back().entry >= from) runs_->announced.pop_back();
  std::set<Offset> segments;
  for (; !runs_->written.empty() && runs_->written.back().entry >= from; runs_->written.pop_back())
    segments.insert(runs_->written.back().place.segment);
  if (!segments_.empty() && segments.contains(segments_.back().base)) segments_.back().allocated_ahead = true;
  std::erase_if(segments, [this](Offset base) {
    return runs_->left || runs_end_in(base) > 0 || (!segments_.empty() && base <= segments_.back().base);
  });
  if (segments.empty()) return;
  std::vector<std::string> unused;
  unused.reserve(segments.size());
  for (const Offset base : segments) unused.push_back(segment_path(directory_, base));
  runs_->allocated_segment = Offset(-1);
  // The next writes wait, because they may make files with these names.
  when_writable([busy = Busy(shared_from_this()), this, unused = std::move(unused)]() mutable {
    remove_files(unused, [busy = std::move(busy), this](const Result<void>& removed) {
      if (!removed) log_warn("a segment of records that were never committed stays: {}", removed.error().message);
      end_writing();
    });
  });
}

void PartitionLog::Impl::leave_runs() {
  if (!runs_ || std::exchange(runs_->left, true)) return;
  runs_->announced.clear();
  if (runs_->written.empty()) return;
  spill_generation_ = ++last_generation_;
  if (segments_.empty()) return;
  segments_.back().closed = true;
  segments_.back().allocated_ahead = false;
}

bool PartitionLog::Impl::end_runs() {
  if (!runs_) return true;
  if (writing_ || spilling_ || runs_->left || !adopt_runs(end_) || !runs_->written.empty() || !runs_->announced.empty())
    return false;
  if (runs_->allocated_bytes > 0) --files_->logs_with_runs();
  runs_.reset();
  collect_garbage();
  if (!segments_.empty()) trim_segment(segments_.back());
  return true;
}

/// Returns the space that was allocated behind a segment's last run, unless more runs will come.
void PartitionLog::Impl::trim_segment(Segment& segment) {
  if (!std::exchange(segment.allocated_ahead, false)) return;
  files_->acquire(path_of(segment), false, alive(),
                  [busy = Busy(shared_from_this()), self = this, id = segment.id](Result<FilePool::Lease> file) {
                    if (!file) return;
                    self->trim_file(id, file->file());
                    file->release();
                  });
}

void PartitionLog::Impl::trim_file(std::uint64_t id, File& file) {
  Segment* const segment = find_segment(id);
  if (segment == nullptr) return;
  const bool active = !segments_.empty() && segments_.back().id == id;
  if (active && (spilling_ || writing_ || runs_to_come())) {
    segment->allocated_ahead = true;
    return;
  }
  if (auto cut = file.truncate(segment->size_bytes); !cut) log_warn("{}", cut.error().message);
}

}  // namespace sluice::storage
