#include "storage/log/compaction/batch_cursor.h"

#include <algorithm>
#include <utility>

namespace sluice::storage {

namespace {

/// A batch of this size with one record is probably followed by another one, perhaps behind a few other batches.
constexpr std::size_t kLargeRecordBytes = 64U << 10;
constexpr std::uint64_t kFewSmallBatches = 8;

std::pair<ProducerId, Offset> producer_and_marker(const AbortedTransaction& abort) {
  return {abort.producer, abort.marker_offset};
}

}  // namespace

Result<Progress> BatchCursor::read() {
  if (position_ >= limit_) return Progress::done;
  if (!awaited_.begun()) {
    const bool large = small_in_a_row_ < kFewSmallBatches;
    if (std::exchange(wants_whole_, false))
      context_.log.read_committed(position_, 1, limit_, awaited_.begin(context_));
    else
      context_.log.read_heads(position_, large ? 1 : context_.options.read_bytes, limit_, awaited_.begin(context_));
  }
  if (awaited_.waits()) return Progress::waits;
  auto read = awaited_.take();
  if (!read) return fail(std::move(read.error()));
  if (read->batches.empty()) return Progress::done;
  read_ = std::move(*read);
  std::ranges::sort(read_.aborted, {}, producer_and_marker);
  nth_ = 0;
  header_ = *parse_batch_header(bytes());
  return Progress::worked;
}

void BatchCursor::seek(Offset offset) {
  position_ = offset;
  read_ = {};
}

bool BatchCursor::is_aborted() const {
  if (!header_.transactional() || header_.control()) return false;
  const auto next = std::ranges::lower_bound(read_.aborted, std::pair(header_.producer_id, header_.base_offset), {},
                                             producer_and_marker);
  return next != read_.aborted.end() && next->producer == header_.producer_id &&
         next->first_offset < header_.next_offset();
}

void BatchCursor::ask_for_whole() {
  wants_whole_ = true;
  seek(position_);
}

void BatchCursor::next() {
  position_ = header_.next_offset();
  ++nth_;
  small_in_a_row_ = header_.record_count == 1 && header_.size_bytes >= kLargeRecordBytes ? 0 : small_in_a_row_ + 1;
  if (has_batch()) header_ = *parse_batch_header(bytes());
}

}  // namespace sluice::storage
