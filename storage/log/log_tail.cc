#include "storage/log/log_tail.h"

#include <cstring>
#include <utility>

#include "protocol/base/check.h"
#include "storage/log/batch_times.h"

namespace sluice::storage {

void LogTail::open(const LogState& state) {
  end_ = state.end_offset;
  for (const SegmentState& segment : state.segments)
    if (segment.first_aborted) aborts_end_ = end_;
}

void LogTail::append(SharedBytes batch, std::int64_t group_time_ms) {
  const auto header = parse_batch_header(batch);
  CHECK(header && header->size_bytes == batch.size(), "only whole, checked batches are appended");
  CHECK(header->base_offset == end_, "a batch is appended at the end of its log");
  CHECK(header->last_offset_delta >= 0);
  end_ = header->next_offset();
  if (const auto abort = abort_of(*header, batch)) {
    unspilled_aborts_.add(*abort);
    aborts_end_ = end_;
  }
  batches_.push({.bytes = std::move(batch),
                 .base = header->base_offset,
                 .next = end_,
                 .max_ms = header->max_timestamp_ms,
                 // A copied filler must not make its segment young. With -1, a segment of fillers would never expire.
                 .counted_ms = header->filler() ? 0 : counted_time(header->max_timestamp_ms, group_time_ms),
                 .group_ms = group_time_ms});
}

void LogTail::continue_at(Offset end) {
  batches_.drop_spilled();
  end_ = end;
  note_size();
}

IndexedBatch LogTail::indexed(const TailBatch& batch) const {
  IndexedBatch indexed{batch.base, batch.next, batch.bytes.size(), batch.max_ms};
  for (const AbortedTransaction& abort : unspilled_aborts_.marked_in(batch.base, batch.next)) indexed.abort = abort;
  return indexed;
}

void LogTail::mark_spilled(std::size_t count, std::size_t keep_bytes, Offset start) {
  unspilled_aborts_.drop_below(unspilled(count - 1).next);
  batches_.mark_spilled(count, keep_bytes);
  drop_below(start);
}

void LogTail::drop_below(Offset start) {
  batches_.drop_below(start);
  note_size();
}

Offset LogTail::drop_all_below(Offset start) {
  batches_.drop_all_below(start);
  const Offset first = batches_.size() > 0 ? batches_[0].base : end_;
  unspilled_aborts_.drop_below(first);
  return first;
}

void LogTail::let_tail_go() {
  batches_.drop_spilled();
  last_block_ = {};
  note_size();
}

void LogTail::clear() {
  batches_ = {};
  last_block_ = {};
  note_size();
}

bool LogTail::copy_last_block(Offset segment, std::uint64_t position, std::byte* into) const {
  if (position % kDiskBlock == 0) return true;
  if (!last_block_.bytes || last_block_.segment != segment || last_block_.end != position) return false;
  std::memcpy(into, last_block_.bytes.get(), position % kDiskBlock);
  return true;
}

void LogTail::keep_last_block(Offset segment, std::uint64_t end, const std::byte* behind) {
  const std::size_t rest = end % kDiskBlock;
  if (rest == 0) {
    last_block_ = {};
    return;
  }
  if (!last_block_.bytes) last_block_.bytes = std::make_unique_for_overwrite<std::byte[]>(kDiskBlock);
  std::memcpy(last_block_.bytes.get(), behind - rest, rest);
  last_block_.segment = segment;
  last_block_.end = end;
}

}  // namespace sluice::storage
