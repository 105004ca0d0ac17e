// The records of a batch follow each other:
//
//   length          zigzag varint32, of everything behind it
//   attributes      i8
//   timestamp delta zigzag varint64
//   offset delta    zigzag varint32
//   key             zigzag varint32 length (-1 = none), bytes
//   value           likewise
//   header count    zigzag varint32, then for each: key (length >= 0, bytes), value (as above)
//
// Invariant: every returned view lies within the batch or the scratch buffer, whatever the
// bytes claim. A compacted batch has fewer records than its offsets span, and possibly none.
// Source: the public message format documentation of Apache Kafka, "Record" and "Record Header".
#include <fmt/format.h>

#include "protocol/base/compression.h"
#include "protocol/base/record_batch.h"
#include "protocol/base/record_stream.h"
#include "protocol/base/zigzag.h"

namespace sluice {
namespace {

// Each function takes its field from the front of `rest`. It returns false if the bytes do not follow the format.

template <class T>
[[gnu::always_inline]] inline bool take_number(ByteSpan& rest, T& value) {
  const std::byte* const end = rest.data() + rest.size();
  const std::byte* const behind = read_zigzag(rest.data(), end, value);
  if (behind != nullptr) rest = {behind, end};
  return behind != nullptr;
}

/// A length and that many bytes; the length -1 means none.
[[gnu::always_inline]] inline bool take_optional(ByteSpan& rest, std::optional<ByteSpan>& bytes) {
  std::int32_t size = 0;
  if (!take_number(rest, size) || size < -1 || size > std::ssize(rest)) return false;
  bytes.reset();
  if (size == -1) return true;
  bytes = rest.first(static_cast<std::size_t>(size));
  rest = rest.subspan(bytes->size());
  return true;
}

/// A record, without its offset.
bool take_record(ByteSpan& rest, const BatchHeader& header, RecordView& record, std::int32_t& offset_delta) {
  std::optional<ByteSpan> whole;
  if (!take_optional(rest, whole) || !whole || whole->empty()) return false;
  ByteSpan body = whole->subspan(1);
  std::int64_t timestamp_delta = 0;
  if (!take_number(body, timestamp_delta) || !take_number(body, offset_delta) || !take_optional(body, record.key) ||
      !take_optional(body, record.value) || !take_number(body, record.header_count))
    return false;
  record.timestamp_ms = header.log_append_time()
                            ? header.max_timestamp_ms
                            : static_cast<std::int64_t>(static_cast<std::uint64_t>(header.base_timestamp_ms) +
                                                        static_cast<std::uint64_t>(timestamp_delta));
  record.headers = body;
  // A header has at least two bytes. So an impossible count is found before it is used.
  return record.header_count == 0 ? body.empty()
                                  : record.header_count > 0 && record.header_count <= std::ssize(body) / 2;
}

}  // namespace

base::Result<void> for_each_record(ByteSpan batch, std::vector<std::byte>& scratch, std::size_t max_decompressed_bytes,
                                   UniqueFunction<bool(const RecordView&)> visit) {
  const base::Result<BatchHeader> header = parse_batch_header(batch);
  if (!header) return fail(header.error());
  if (header->size_bytes != batch.size()) {
    return fail(Errc::malformed,
                fmt::format("a record batch of {} bytes was given as {}", header->size_bytes, batch.size()));
  }
  if (header->record_count < 0 || header->last_offset_delta < 0) {
    return fail(Errc::malformed,
                fmt::format("a batch at offset {} can't have {} records and last offset delta {}",
                            header->base_offset.value, header->record_count, header->last_offset_delta));
  }
  ByteSpan records = batch.subspan(kBatchHeaderSize);
  if (header->codec() != Codec::none && !(records.empty() && header->record_count == 0)) {
    if (auto ok = decompress(header->codec(), records, max_decompressed_bytes, scratch); !ok) {
      return fail(fmt::format("batch at offset {}", header->base_offset.value), std::move(ok.error()));
    }
    records = scratch;
  }
  RecordView record;
  std::int32_t last_delta = -1;
  for (std::int32_t i = 0; i < header->record_count; ++i) {
    std::int32_t delta = 0;
    if (!take_record(records, *header, record, delta)) {
      return fail(Errc::malformed, fmt::format("record {} of {} in the batch at offset {} does not follow its format",
                                               i, header->record_count, header->base_offset.value));
    }
    if (delta <= last_delta || delta > header->last_offset_delta) {
      return fail(Errc::malformed,
                  fmt::format("record {} in the batch at offset {} has offset delta {}, behind {}, of {}", i,
                              header->base_offset.value, delta, last_delta, header->last_offset_delta));
    }
    last_delta = delta;
    record.offset = header->base_offset.plus(delta);
    if (!visit(record)) return {};
  }
  if (!records.empty()) {
    return fail(Errc::malformed, fmt::format("{} bytes follow the {} records of the batch at offset {}", records.size(),
                                             header->record_count, header->base_offset.value));
  }
  return {};
}

base::Result<void> RecordStream::open() {
  const ByteSpan records = batch_.span().subspan(kBatchHeaderSize);
  if (header_.codec() != Codec::none)
    return read_in_pieces(header_.codec(), records).map([this](auto reader) { pieces_ = std::move(reader); });
  rest_ = records;
  return {};
}

base::Result<void> RecordStream::unpack(std::size_t bytes) {
  while (pieces_ && rest_.size() < bytes) {
    buffer_.erase(buffer_.begin(), buffer_.end() - std::ssize(rest_));
    const auto piece = pieces_->next();
    if (!piece) return fail(piece.error());
    if (bytes > 2 * buffer_.capacity()) buffer_.reserve(bytes + bytes / 8);  // doubling would copy a large record
    buffer_.insert(buffer_.end(), piece->begin(), piece->end());
    rest_ = buffer_;
    if (piece->empty()) pieces_.reset();
  }
  return {};
}

base::Result<bool> RecordStream::next(RecordView& record) {
  constexpr std::size_t kMostLengthBytes = 5;
  if (read_ >= header_.record_count) return false;
  if (auto opened = read_ == 0 ? open() : base::Result<void>(); !opened) return fail(opened.error());
  if (pieces_) {
    if (auto unpacked = unpack(kMostLengthBytes); !unpacked) return fail(unpacked.error());
    ByteReader length(rest_);
    const auto size = static_cast<std::size_t>(std::max(length.zigzag32(), 0));
    if (size > kMostRecordBytes)
      return fail(Errc::too_large,
                  fmt::format("a record unpacks to {} bytes, and {} can be read", size, kMostRecordBytes));
    if (auto unpacked = unpack(length.position() + size); !unpacked) return fail(unpacked.error());
  }
  ByteSpan behind = rest_;
  std::int32_t delta = 0;
  if (!take_record(behind, header_, record, delta) || delta <= last_delta_ || delta > header_.last_offset_delta)
    return fail(Errc::malformed, fmt::format("record {} of the batch does not follow its format", read_));
  ++read_;
  last_delta_ = delta;
  record.offset = header_.base_offset.plus(delta);
  unpacked_bytes_ += rest_.size() - behind.size();
  rest_ = behind;
  return true;
}

base::Result<std::vector<RecordHeader>> parse_record_headers(const RecordView& record) {
  std::vector<RecordHeader> headers;
  if (record.header_count < 0 || static_cast<std::size_t>(record.header_count) > record.headers.size() / 2) {
    return fail(Errc::malformed, fmt::format("a record of offset {} can't have {} headers in {} bytes",
                                             record.offset.value, record.header_count, record.headers.size()));
  }
  ByteSpan rest = record.headers;
  while (std::ssize(headers) < record.header_count) {
    std::optional<ByteSpan> key, value;
    if (!take_optional(rest, key) || !take_optional(rest, value) || !key) break;
    RecordHeader& header = headers.emplace_back();
    header.key = as_text(*key);
    if (value) header.value = as_text(*value);
  }
  if (std::ssize(headers) < record.header_count || !rest.empty()) {
    return fail(Errc::malformed,
                fmt::format("the headers of the record of offset {} do not follow their format", record.offset.value));
  }
  return headers;
}

}  // namespace sluice
