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
#include <fmt/core.h>

#include "protocol/base/compression.h"
#include "protocol/base/record_batch.h"
#include "protocol/base/record_stream.h"

namespace sluice {
namespace {

/// Reads a length and that many bytes; the length -1 means none. The reader fails for lengths below -1.
std::optional<ByteSpan> read_optional(ByteReader& in) {
  const std::int32_t size = in.zigzag32();
  if (size == -1) return std::nullopt;
  if (size < 0) {
    in.fail();
    return std::nullopt;
  }
  return in.take(static_cast<std::size_t>(size));
}

/// Reads the record at the front of `in`, without its offset. `in` fails if the record does not follow the format.
RecordView read_record(ByteReader& in, const BatchHeader& header, std::int32_t& offset_delta) {
  RecordView record;
  const std::int32_t size = in.zigzag32();
  if (size < 0) in.fail();
  ByteReader body(in.take(static_cast<std::size_t>(std::max(size, 0))));
  body.skip(1);
  const std::int64_t timestamp_delta = body.zigzag64();
  offset_delta = body.zigzag32();
  record.timestamp_ms = header.log_append_time()
                            ? header.max_timestamp_ms
                            : static_cast<std::int64_t>(static_cast<std::uint64_t>(header.base_timestamp_ms) +
                                                        static_cast<std::uint64_t>(timestamp_delta));
  record.key = read_optional(body);
  record.value = read_optional(body);
  record.header_count = body.zigzag32();
  record.headers = body.take(body.remaining());
  // A header has at least two bytes. So an impossible count is found before it is used.
  const auto most = static_cast<std::int64_t>(record.headers.size() / 2);
  if (body.failed() || record.header_count < 0 || record.header_count > most ||
      (record.header_count == 0 && !record.headers.empty())) {
    in.fail();
  }
  return record;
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
  ByteReader in(records);
  std::int32_t last_delta = -1;
  for (std::int32_t i = 0; i < header->record_count; ++i) {
    std::int32_t delta = 0;
    RecordView record = read_record(in, *header, delta);
    if (in.failed()) {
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
  if (in.remaining() != 0) {
    return fail(Errc::malformed, fmt::format("{} bytes follow the {} records of the batch at offset {}", in.remaining(),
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
  ByteReader in(rest_);
  std::int32_t delta = 0;
  record = read_record(in, header_, delta);
  if (in.failed() || delta <= last_delta_ || delta > header_.last_offset_delta)
    return fail(Errc::malformed, fmt::format("record {} of the batch does not follow its format", read_));
  ++read_;
  last_delta_ = delta;
  record.offset = header_.base_offset.plus(delta);
  rest_ = rest_.subspan(in.position());
  unpacked_bytes_ += in.position();
  return true;
}

base::Result<std::vector<RecordHeader>> parse_record_headers(const RecordView& record) {
  std::vector<RecordHeader> headers;
  if (record.header_count < 0 || static_cast<std::size_t>(record.header_count) > record.headers.size() / 2) {
    return fail(Errc::malformed, fmt::format("a record of offset {} can't have {} headers in {} bytes",
                                             record.offset.value, record.header_count, record.headers.size()));
  }
  ByteReader in(record.headers);
  for (std::int32_t i = 0; i < record.header_count && !in.failed(); ++i) {
    const std::optional<ByteSpan> key = read_optional(in);
    const std::optional<ByteSpan> value = read_optional(in);
    if (!key) in.fail();
    if (in.failed()) break;
    RecordHeader& header = headers.emplace_back();
    header.key = as_text(*key);
    if (value) header.value = as_text(*value);
  }
  if (in.failed() || in.remaining() != 0) {
    return fail(Errc::malformed,
                fmt::format("the headers of the record of offset {} do not follow their format", record.offset.value));
  }
  return headers;
}

}  // namespace sluice
