#include "broker/service/records/batch_filters.h"

#include <algorithm>
#include <utility>

#include "protocol/base/record_stream.h"

namespace sluice::broker {
namespace {

/// False if the batch is damaged, or too large to look through.
bool ends_before(const SharedBytes& batch, Offset from) {
  constexpr std::size_t kMostUnpacked = 16U << 20;
  const BatchHeader header = *parse_batch_header(batch);
  if (from < header.base_offset.plus(header.record_count)) return false;
  RecordStream stream(batch, header);
  for (RecordView record; stream.unpacked_bytes() < kMostUnpacked;) {
    const Result<bool> got = stream.next(record);
    if (!got || !*got) return got.has_value();
    if (record.offset >= from) break;
  }
  return false;
}

}  // namespace

bool is_aborted(const BatchHeader& header, std::span<const AbortedTransaction> aborted) {
  if (!header.transactional()) return false;
  // Only the last transaction that the producer has begun can have the batch.
  const auto later = std::ranges::upper_bound(aborted, header.base_offset, {}, &AbortedTransaction::first_offset);
  const auto last = std::ranges::find(std::reverse_iterator(later), aborted.rend(), header.producer_id,
                                      &AbortedTransaction::producer);
  return last != aborted.rend() && header.base_offset < last->marker_offset;
}

void hide_behind_fillers(std::vector<SharedBytes>& batches, Offset from, std::span<const AbortedTransaction> aborted) {
  auto kept = batches.begin();
  Offset first, next;  // of the hidden batches that have no filler yet
  LeaderEpoch epoch;
  const auto write_filler = [&] {
    if (first != next) *kept++ = SharedBytes::copy_of(encode_filler(std::exchange(first, next), next, epoch));
  };
  for (auto batch = batches.begin(); batch != batches.end(); ++batch) {
    const BatchHeader header = *parse_batch_header(*batch);
    if (header.control() || is_aborted(header, aborted)) {
      if (header.next_offset().value - first.value > kMostFillerOffsets) write_filler();
      if (first == next) first = std::max(from, header.base_offset);
      next = header.next_offset();
      epoch = header.leader_epoch;
    } else {
      write_filler();
      if (kept != batch) *kept = std::move(*batch);
      ++kept;
    }
  }
  write_filler();
  batches.erase(kept, batches.end());
}

std::size_t drop_fillers(std::vector<SharedBytes>& batches, Offset from) {
  // Only a filler has nothing behind its header.
  const std::size_t fillers =
      std::erase_if(batches, [](const SharedBytes& one) { return one.size() == kBatchHeaderSize; });
  std::size_t bytes = fillers * kBatchHeaderSize;
  if (batches.size() == 1 && ends_before(batches.front(), from)) {
    bytes += batches.front().size();
    batches.clear();
  }
  return bytes;
}

Offset offset_behind(const std::vector<SharedBytes>& batches, Offset from) {
  return batches.empty() ? from : parse_batch_header(batches.back())->next_offset();
}

}  // namespace sluice::broker
