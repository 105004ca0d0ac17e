// See delivery_check.h.
#include "client/core/subscriber/delivery_check.h"

#include <algorithm>

#include "protocol/base/record_batch.h"

namespace sluice {
namespace {

/// The first batch of `rest`, if all of it is there.
std::optional<BatchHeader> first_batch(ByteSpan rest) {
  const auto header = parse_batch_header(rest);
  if (!header || header->size_bytes > rest.size()) return std::nullopt;
  return *header;
}

std::uint64_t records_of(const BatchHeader& header) {
  return static_cast<std::uint64_t>(std::max(header.record_count, 0));
}

}  // namespace

DeliveryCheck check_delivery(ByteSpan batches, const DeliveryExpected& expected) {
  DeliveryCheck seen;
  while (seen.good_bytes < batches.size()) {
    const ByteSpan rest = batches.subspan(seen.good_bytes);
    const auto header = first_batch(rest);
    if (!header) {
      seen.readable = false;
      return seen;
    }
    seen.records += records_of(*header);
    const bool first = seen.good_bytes == 0;
    const std::int64_t base = header->base_offset.value, next = header->next_offset().value;
    if (expected.check_crc && !batch_crc_holds(rest.first(header->size_bytes))) {
      if (first && expected.damaged_at == base) {
        seen.corrupt = {std::max(base, expected.next), next};
      } else {
        seen.damaged_at = base;
        seen.bad_crc = true;
      }
      return seen;
    }
    // Behind the first batch they follow each other. The CRC doesn't cover the offset.
    const std::int64_t due = first ? expected.next : seen.next;
    const bool early = due >= 0 && base < due && (expected.exactly || !first);
    const bool late = due >= 0 && base > due && !expected.gaps;
    if (early || (late && (!first || expected.damaged_at != due))) {
      seen.damaged_at = due;
      return seen;
    }
    if (late) seen.gap = {due, base};
    seen.next = next;
    seen.good_bytes += header->size_bytes;
  }
  return seen;
}

std::optional<std::uint64_t> count_records(ByteSpan batches) {
  std::uint64_t records = 0;
  while (!batches.empty()) {
    const auto header = first_batch(batches);
    if (!header) return std::nullopt;
    records += records_of(*header);
    batches = batches.subspan(header->size_bytes);
  }
  return records;
}

}  // namespace sluice
