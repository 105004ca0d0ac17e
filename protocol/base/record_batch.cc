// Reads, checks and stamps the batch's header. Every record passes through this code, so it allocates
// memory only for errors and to unpack. The layout is drawn in the header file; the offsets below are the same numbers.
#include "protocol/base/record_batch.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "protocol/base/compression.h"
#include "protocol/base/crc32c.h"
#include "protocol/base/lz4_frame.h"
#include "protocol/base/zigzag.h"

namespace sluice {
namespace {

constexpr std::size_t kLengthAt = 8;
constexpr std::size_t kLeaderEpochAt = 12;
constexpr std::size_t kMagicAt = 16;
constexpr std::size_t kCrcAt = 17;
constexpr std::size_t kCheckedFrom = 21;  // the first byte that the CRC covers, and the position of the attributes
constexpr std::size_t kMaxTimestampAt = 35;
constexpr std::int8_t kMagic = 2;
constexpr std::int64_t kNoTimestamp = -1;
constexpr std::int16_t kLogAppendTimeBit = 8;
constexpr std::uint16_t kUnknownBits = 0xff80;
// attributes, timestamp delta, offset delta, key length, value length, header count: at least one byte each
constexpr std::size_t kLeastRecordSize = 6;

/// The oldest and newest time of a batch's records, without those that have no time.
struct RecordTimes {
  std::int64_t oldest_ms = std::numeric_limits<std::int64_t>::max();
  std::int64_t newest_ms = kNoTimestamp;
};

/// Skips a length and that many bytes. Returns nullptr if they don't end by `end`, or the length is below `least`.
[[gnu::always_inline]] inline const std::byte* skip_field(const std::byte* at, const std::byte* end, int least) {
  std::int32_t size = 0;
  at = read_zigzag(at, end, size);
  return at == nullptr || size < least || size > end - at ? nullptr : at + std::max(size, 0);
}

/// Whether a record's key, value and headers take exactly these bytes. Only a header's key can't be null.
bool fields_fill(const std::byte* at, const std::byte* end) {
  std::int32_t headers = 0;
  if (at = skip_field(at, end, -1); at == nullptr) return false;
  if (at = skip_field(at, end, -1); at == nullptr) return false;
  if (at = read_zigzag(at, end, headers); at == nullptr) return false;
  for (; headers > 0; --headers) {
    if (at = skip_field(at, end, 0); at == nullptr) return false;
    if (at = skip_field(at, end, -1); at == nullptr) return false;
  }
  return headers == 0 && at == end;
}

/// Checks that `records` has exactly the header's number of records, with ascending offset deltas up to the header's
/// last one. A restore may have malformed fields, because earlier releases have stored such records.
base::Result<RecordTimes> check_plain_records(ByteSpan records, const BatchHeader& header, bool is_restored) {
  const std::int32_t count = header.record_count;
  const auto base_ms = static_cast<std::uint64_t>(header.base_timestamp_ms);
  RecordTimes times;
  const std::byte* at = records.data();
  const std::byte* const end = at + records.size();
  for (std::int32_t i = 0, last_delta = -1; i < count; ++i) {
    std::int32_t size = 0;
    const std::byte* body = read_zigzag(at, end, size);
    if (body == nullptr || size < static_cast<std::int32_t>(kLeastRecordSize) || size > end - body) {
      return fail(Errc::malformed, fmt::format("record {} of {} does not fit into its batch", i, count));
    }
    const std::byte* const next = body + size;
    std::int64_t time_delta = 0;
    const std::byte* const delta_at = read_zigzag(body + 1, next, time_delta);
    std::int32_t delta = 0;
    const std::byte* const fields = delta_at == nullptr ? nullptr : read_zigzag(delta_at, next, delta);
    if (fields == nullptr) return fail(Errc::malformed, fmt::format("record {} of {} is cut short", i, count));
    if (!is_restored && !fields_fill(fields, next)) {
      return fail(Errc::malformed, fmt::format("record {} of {} has a malformed key, value or header", i, count));
    }
    if (delta <= last_delta || delta > header.last_offset_delta - (count - 1 - i)) {
      return fail(Errc::invalid_record, fmt::format("record {} of {} has offset delta {}", i, count, delta));
    }
    last_delta = delta;
    const auto time_ms = static_cast<std::int64_t>(base_ms + static_cast<std::uint64_t>(time_delta));
    times.newest_ms = std::max(times.newest_ms, time_ms);
    if (time_ms != kNoTimestamp) times.oldest_ms = std::min(times.oldest_ms, time_ms);
    at = next;
  }
  if (at != end) {
    return fail(Errc::malformed, fmt::format("{} bytes follow the batch's {} records", end - at, count));
  }
  return times;
}

/// The times that a compressed batch claims for its records, which are not read. If the largest time is
/// below the first record's, it counts as missing: Sarama sent -1 before 1.45.1. The arrival time of the
/// batch then replaces it, since records are seldom younger. A time that is too large costs look-ups by time
/// a look into the batch. A time that is too small would hide records from them and let them expire early.
RecordTimes packed_times(const BatchHeader& header, std::int64_t now_ms) {
  const std::int64_t base_ms = header.base_timestamp_ms;
  if (header.max_timestamp_ms >= base_ms) return {base_ms, header.max_timestamp_ms};
  return {base_ms, std::max(base_ms, now_ms)};
}

base::Result<RecordTimes> check_packed_records(ByteSpan packed, const BatchHeader& header, const BatchLimits& limits) {
  if (limits.most_unpacked_bytes == 0) return packed_times(header, limits.now_ms);
  std::vector<std::byte> records;
  const auto unpacked = decompress(header.codec(), packed, limits.most_unpacked_bytes, records);
  if (unpacked && header.codec() == Codec::lz4 && !is_one_lz4_frame(packed))
    return fail(Errc::invalid_record, "the batch has several LZ4 frames, and Kafka's clients can read only one");
  if (unpacked) return check_plain_records(records, header, limits.allows_gaps);
  if (unpacked.error().code == Errc::too_large) return packed_times(header, limits.now_ms);
  return fail(Errc::invalid_record, "the batch can't be unpacked: " + unpacked.error().message);
}

base::Result<void> check_attributes(const BatchHeader& header) {
  if ((header.attributes & 7) > static_cast<int>(Codec::zstd)) {
    return fail(Errc::unsupported, fmt::format("codec {} is none of 0-4", header.attributes & 7));
  }
  if ((static_cast<std::uint16_t>(header.attributes) & kUnknownBits) != 0) {
    return fail(Errc::invalid_record, fmt::format("batch attributes {:#06x} have unknown bits",
                                                  static_cast<std::uint16_t>(header.attributes)));
  }
  if (header.control()) return fail(Errc::invalid_record, "clients can't write control batches");
  return {};
}

base::Result<void> check_counts_and_producer(const BatchHeader& header, bool allows_gaps) {
  const std::int64_t offsets = std::int64_t{header.last_offset_delta} + 1;
  if (offsets < 1 || header.record_count > offsets || header.record_count < (allows_gaps ? 0 : offsets)) {
    return fail(Errc::invalid_record, fmt::format("a batch of {} records can't have last offset delta {}",
                                                  header.record_count, header.last_offset_delta));
  }
  if (header.idempotent() && (header.producer_epoch < 0 || header.base_sequence < 0)) {
    return fail(Errc::invalid_record,
                fmt::format("producer {} sent epoch {} and sequence {}; both must be >= 0", header.producer_id.value,
                            header.producer_epoch, header.base_sequence));
  }
  if (header.filler() && header.size_bytes != kBatchHeaderSize)
    return fail(Errc::malformed, "a batch without records has bytes behind its header");
  // Without a producer id, the epoch and sequence are not checked: clients fill in different values (-1 or 0).
  if (header.transactional() && !header.idempotent()) {
    return fail(Errc::invalid_record, "a transactional batch has no producer id");
  }
  return {};
}

base::Result<void> check_timestamps(const RecordTimes& times, const BatchLimits& limits) {
  if (limits.now_ms == 0) return {};
  const auto [oldest, newest] = times;
  const bool any_past = limits.max_behind_ms == std::numeric_limits<std::int64_t>::max();
  if (!any_past && oldest != kNoTimestamp && oldest < limits.now_ms - limits.max_behind_ms) {
    return fail(Errc::invalid_timestamp,
                fmt::format("the batch's time {} ms is more than {} ms behind the broker's {} ms", oldest,
                            limits.max_behind_ms, limits.now_ms));
  }
  std::int64_t latest = 0;
  if (!__builtin_add_overflow(limits.now_ms, limits.max_ahead_ms, &latest) && newest > latest) {
    return fail(Errc::invalid_timestamp,
                fmt::format("the batch's time {} ms is more than {} ms ahead of the broker's {} ms; check the clocks",
                            newest, limits.max_ahead_ms, limits.now_ms));
  }
  return {};
}

}  // namespace

std::int32_t BatchHeader::last_sequence() const {
  if (base_sequence < 0) return -1;
  const std::int64_t last = std::int64_t{base_sequence} + last_offset_delta;
  return static_cast<std::int32_t>(last & std::numeric_limits<std::int32_t>::max());
}

base::Result<BatchHeader> parse_batch_header(ByteSpan bytes) {
  if (bytes.size() < kBatchHeaderSize) {
    return fail(Errc::malformed,
                fmt::format("{} bytes are less than a record batch's header ({})", bytes.size(), kBatchHeaderSize));
  }
  const std::byte* const at = bytes.data();
  const auto length = load_be<std::int32_t>(at + kLengthAt);
  if (length < static_cast<std::int32_t>(kBatchHeaderSize - kBatchLengthEnd)) {
    return fail(Errc::malformed, fmt::format("record batch length {} is impossible", length));
  }
  if (const auto magic = load_be<std::int8_t>(at + kMagicAt); magic != kMagic) {
    return fail(Errc::malformed, fmt::format("record batch magic is {} and not 2", magic));
  }
  BatchHeader header;
  header.base_offset = Offset(load_be<std::int64_t>(at));
  header.size_bytes = static_cast<std::uint32_t>(length) + static_cast<std::uint32_t>(kBatchLengthEnd);
  header.leader_epoch = LeaderEpoch(load_be<std::int32_t>(at + kLeaderEpochAt));
  header.crc = load_be<std::uint32_t>(at + kCrcAt);
  header.attributes = load_be<std::int16_t>(at + kCheckedFrom);
  header.last_offset_delta = load_be<std::int32_t>(at + 23);
  std::int64_t last_offset = 0;  // makes last_offset() and next_offset() valid for every parsed header
  if (__builtin_add_overflow(header.base_offset.value, std::int64_t{header.last_offset_delta}, &last_offset) ||
      last_offset == std::numeric_limits<std::int64_t>::max()) {
    return fail(Errc::malformed, fmt::format("a record batch at offset {} can't have last offset delta {}",
                                             header.base_offset.value, header.last_offset_delta));
  }
  header.base_timestamp_ms = load_be<std::int64_t>(at + 27);
  header.max_timestamp_ms = load_be<std::int64_t>(at + kMaxTimestampAt);
  header.producer_id = ProducerId(load_be<std::int64_t>(at + 43));
  header.producer_epoch = load_be<std::int16_t>(at + 51);
  header.base_sequence = load_be<std::int32_t>(at + 53);
  header.record_count = load_be<std::int32_t>(at + 57);
  return header;
}

base::Result<BatchHeader> validate_batch(ByteSpan bytes, const BatchLimits& limits) {
  if (bytes.size() > limits.max_size_bytes) {
    return fail(Errc::too_large,
                fmt::format("a batch of {} bytes is larger than the limit of {}", bytes.size(), limits.max_size_bytes));
  }
  // The message sets of magic 0 and 1 are shorter, and have their magic at the same position.
  if (bytes.size() > kMagicAt) {
    if (const auto magic = load_be<std::int8_t>(bytes.data() + kMagicAt); magic != kMagic) {
      return fail(Errc::unsupported, fmt::format("record batch magic is {}, and only 2 is served", magic));
    }
  }
  base::Result<BatchHeader> header = parse_batch_header(bytes);
  if (!header) return header;
  if (header->size_bytes != bytes.size()) {
    return fail(Errc::malformed,
                fmt::format("a batch that says it has {} bytes came in {}; one batch is sent for a partition",
                            header->size_bytes, bytes.size()));
  }
  if (!batch_crc_holds(bytes)) {
    return fail(Errc::corrupt, fmt::format("the batch's CRC is not the {:#010x} that it says", header->crc));
  }
  if (auto ok = check_attributes(*header); !ok) return fail(std::move(ok.error()));
  header->attributes &= ~kLogAppendTimeBit;
  if (auto ok = check_counts_and_producer(*header, limits.allows_gaps); !ok) return fail(std::move(ok.error()));
  const ByteSpan records = bytes.subspan(kBatchHeaderSize);
  if (header->codec() != Codec::none && records.empty())
    return fail(Errc::malformed, "a compressed batch holds no bytes behind its header");
  base::Result<RecordTimes> times = header->codec() == Codec::none
                                        ? check_plain_records(records, *header, limits.allows_gaps)
                                        : check_packed_records(records, *header, limits);
  if (!times) return fail(std::move(times.error()));
  if (auto ok = check_timestamps(*times, limits); !ok) return fail(std::move(ok.error()));
  header->max_timestamp_ms = times->newest_ms;
  return header;
}

bool batch_crc_holds(ByteSpan batch) {
  if (batch.size() < kBatchHeaderSize) return false;
  return crc32c(batch.subspan(kCheckedFrom)) == load_be<std::uint32_t>(batch.data() + kCrcAt);
}

void stamp_batch(MutableByteSpan batch, Offset base_offset, LeaderEpoch epoch) {
  CHECK(batch.size() >= kBatchHeaderSize);
  store_be(batch.data(), base_offset.value);
  store_be(batch.data() + kLeaderEpochAt, epoch.value);
}

std::array<std::byte, kBatchHeaderSize> encode_filler(Offset first, Offset next, LeaderEpoch epoch) {
  CHECK(first < next && next.value - first.value <= kMostFillerOffsets);
  std::array<std::byte, kBatchHeaderSize> batch{};
  stamp_batch(batch, first, epoch);
  store_be(batch.data() + kLengthAt, static_cast<std::int32_t>(kBatchHeaderSize - kBatchLengthEnd));
  store_be(batch.data() + kMagicAt, kMagic);
  store_be(batch.data() + 23, static_cast<std::int32_t>(next.value - first.value - 1));
  std::fill(batch.begin() + 27, batch.begin() + 57, std::byte{0xff});  // both times and the producer's fields are -1
  store_be(batch.data() + kCrcAt, crc32c(ByteSpan(batch).subspan(kCheckedFrom)));
  return batch;
}

void stamp_max_time(MutableByteSpan batch, std::int64_t max_timestamp_ms) {
  CHECK(batch.size() >= kBatchHeaderSize);
  const auto attributes = load_be<std::int16_t>(batch.data() + kCheckedFrom);
  const bool appended_elsewhere = (attributes & kLogAppendTimeBit) != 0;
  if (!appended_elsewhere && load_be<std::int64_t>(batch.data() + kMaxTimestampAt) == max_timestamp_ms) return;
  store_be(batch.data() + kCheckedFrom, static_cast<std::int16_t>(attributes & ~kLogAppendTimeBit));
  store_be(batch.data() + kMaxTimestampAt, max_timestamp_ms);
  store_be(batch.data() + kCrcAt, crc32c(ByteSpan(batch).subspan(kCheckedFrom)));
}

void stamp_append_time(MutableByteSpan batch, std::int64_t append_time_ms) {
  CHECK(batch.size() >= kBatchHeaderSize);
  const auto attributes = load_be<std::int16_t>(batch.data() + kCheckedFrom);
  store_be(batch.data() + kCheckedFrom, static_cast<std::int16_t>(attributes | kLogAppendTimeBit));
  store_be(batch.data() + kMaxTimestampAt, append_time_ms);
  store_be(batch.data() + kCrcAt, crc32c(ByteSpan(batch).subspan(kCheckedFrom)));
}

}  // namespace sluice
