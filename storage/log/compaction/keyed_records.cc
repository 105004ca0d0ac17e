#include "storage/log/compaction/keyed_records.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocol/base/compression.h"
#include "protocol/base/crc32c.h"

namespace sluice::storage {

namespace {

Result<void> unpack_keyed(const BatchHeader& header, ByteSpan batch, std::vector<std::byte>& unpacked,
                          UniqueFunction<bool(const RecordView&)> visit) {
  if (header.record_count > kMostKeyedRecords)
    return fail(Errc::too_large, fmt::format("it has more than {} records", kMostKeyedRecords));
  return for_each_record(batch, unpacked, kMostUnpackedBytes, std::move(visit));
}

/// Puts other records behind the header of `batch`. record_batch.h draws the positions.
std::vector<std::byte> with_records(ByteSpan batch, ByteSpan records, std::int32_t count, std::int64_t max_ms) {
  constexpr std::size_t kLengthAt = 8, kCrcAt = 17, kCheckedFrom = 21, kMaxTimeAt = 35, kCountAt = 57;
  ByteWriter out;
  out.raw(batch.first(kBatchHeaderSize));
  out.raw(records);
  store_be(out.at(kLengthAt), static_cast<std::int32_t>(out.size() - kBatchLengthEnd));
  store_be(out.at(kMaxTimeAt), max_ms);
  store_be(out.at(kCountAt), count);
  store_be(out.at(kCrcAt), crc32c(out.span().subspan(kCheckedFrom)));
  return out.take();
}

}  // namespace

Result<void> check_keys(const BatchHeader& header, ByteSpan batch, std::size_t most,
                        std::vector<std::int32_t>& keyless) {
  constexpr std::size_t kMostKeptBytes = 256U << 10;
  thread_local std::vector<std::byte> unpacked;
  std::int32_t nth = 0;
  std::optional<std::int32_t> first;
  const auto read = unpack_keyed(header, batch, unpacked, [&](const RecordView& record) {
    if (!record.key && !first) first = nth;
    if (!record.key && keyless.size() < most) keyless.push_back(nth);
    ++nth;
    return !first || keyless.size() < most;
  });
  if (unpacked.capacity() > kMostKeptBytes) unpacked = std::vector<std::byte>();
  if (!read)
    return fail(Errc::invalid_record, fmt::format("the topic is compacted, and the keys of this batch can't be read "
                                                  "({}); send valid batches that unpack to at most {} MiB",
                                                  read.error().message, kMostUnpackedBytes >> 20));
  if (first)
    return fail(
        Errc::invalid_record,
        fmt::format("the topic is compacted, and record {} of the batch has no key; give each record a key", *first));
  return {};
}

bool KeyedRecords::load(const BatchHeader& header, ByteSpan batch) {
  records_.clear();
  if (batch.size() < header.size_bytes) return load_head(header, batch);
  // A record begins where the one before it ends.
  const std::byte* begin = header.codec() == Codec::none ? batch.data() + kBatchHeaderSize : nullptr;
  const auto read = unpack_keyed(header, batch, unpacked_, [this, &begin](const RecordView& record) {
    const std::byte* const end = record.headers.data() + record.headers.size();
    const ByteSpan encoded(begin != nullptr ? begin : unpacked_.data(), end);
    records_.push_back({record.offset, record.timestamp_ms, record.key, encoded, !record.value});
    begin = end;
    return true;
  });
  if (!read) records_.clear();
  return read.has_value();
}

/// protocol/base/records.cc has the format.
bool KeyedRecords::load_head(const BatchHeader& header, ByteSpan head) {
  ByteReader in(head.subspan(kBatchHeaderSize));
  in.zigzag32();  // length
  in.skip(1);     // attributes
  in.zigzag64();  // time
  const std::int32_t delta = in.zigzag32();
  const std::int32_t key_bytes = in.zigzag32();
  std::optional<ByteSpan> key;
  if (key_bytes >= 0) key = in.take(static_cast<std::size_t>(key_bytes));
  const bool tombstone = in.zigzag32() == -1;
  if (in.failed() || delta < 0 || delta > header.last_offset_delta) return false;
  records_.push_back({header.base_offset.plus(delta), header.max_timestamp_ms, key, {}, tombstone});
  return true;
}

Result<std::vector<std::byte>> KeyedRecords::thinned(const BatchHeader& header, ByteSpan batch) const {
  ByteWriter kept;
  std::int32_t count = 0;
  std::int64_t max_ms = -1;
  for (const KeyedRecord& record : records_) {
    if (!record.stays) continue;
    kept.raw(record.encoded);
    ++count;
    max_ms = std::max(max_ms, record.timestamp_ms);
  }
  if (header.codec() == Codec::none) return with_records(batch, kept.span(), count, max_ms);
  const auto packed = compress(header.codec(), kept.span());
  if (!packed) return fail(packed.error());
  return with_records(batch, *packed, count, max_ms);
}

}  // namespace sluice::storage
