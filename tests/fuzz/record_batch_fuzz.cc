// Fuzzes the record batch: any bytes are accepted or refused, and the records of an accepted batch can be read. The CRC
// is corrected first, and sometimes the length and the magic too; without that, nearly all inputs would be refused.
// Input: a byte of options, then the batch.
#include <cstdint>
#include <cstdlib>
#include <vector>

#include "protocol/base/crc32c.h"
#include "protocol/base/record_stream.h"

namespace {

using sluice::ByteSpan;

constexpr std::size_t kMostDecompressed = std::size_t{1} << 20;

void walk(ByteSpan batch) {
  std::vector<std::byte> scratch;
  std::uint64_t sum = 0;
  std::int64_t last = -1;
  const auto header = sluice::parse_batch_header(batch);
  std::int32_t count = 0;
  const auto walked = sluice::for_each_record(batch, scratch, kMostDecompressed, [&](const sluice::RecordView& record) {
    ++count;
    for (const auto& field : {record.key, record.value}) {
      if (!field) continue;
      for (std::byte byte : *field) sum += static_cast<std::uint64_t>(byte);
    }
    const std::int64_t delta = record.offset.value - header->base_offset.value;
    if (delta <= last || delta > header->last_offset_delta) std::abort();
    last = delta;
    if (auto headers = sluice::parse_record_headers(record)) sum += headers->size();
    return true;
  });
  if (header && header->size_bytes == batch.size()) {
    sluice::RecordStream stream(sluice::SharedBytes::copy_of(batch), *header);
    for (sluice::RecordView record; stream.unpacked_bytes() < kMostDecompressed && stream.next(record).value_or(false);)
      --count;
    // A stream refuses compressed data with a huge window, which the other reader may take.
    if (walked && count != 0 && header->codec() == sluice::Codec::none) std::abort();
  }
  if (scratch.capacity() > kMostDecompressed) std::abort();
  [[maybe_unused]] volatile std::uint64_t sink = sum;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const auto* bytes = reinterpret_cast<const std::byte*>(data);
  std::vector<std::byte> batch(bytes + 1, bytes + size);
  const bool mend_crc = (data[0] & 1) == 0;
  const bool mend_frame = (data[0] & 2) == 0;
  if (batch.size() >= sluice::kBatchHeaderSize) {
    if (mend_frame) {
      sluice::store_be(batch.data() + 8, static_cast<std::int32_t>(batch.size() - sluice::kBatchLengthEnd));
      batch[16] = std::byte{2};
    }
    if (mend_crc) sluice::store_be(batch.data() + 17, sluice::crc32c(ByteSpan(batch).subspan(21)));
  }
  const auto header =
      sluice::validate_batch(batch, {.max_size_bytes = std::size_t{1} << 20, .now_ms = 1'700'000'000'000});
  if (header && (header->next_offset() <= header->base_offset || header->size_bytes != batch.size() ||
                 header->record_count != header->last_offset_delta + 1))
    std::abort();
  walk(batch);
  return 0;
}
