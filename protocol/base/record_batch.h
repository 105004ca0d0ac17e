// The record batch, Kafka's magic v2: the only format of records on the wire, in the journal,
// between replicas and in segments. It is checked once, on arrival, and never encoded again.
//
//   0  base offset       i64 BE   outside the CRC, stamped by the leader
//   8  length            i32      of everything behind this field
//  12  leader epoch      i32      outside the CRC, stamped by the leader
//  16  magic             i8       2
//  17  crc               u32      CRC-32C of byte 21 to the end
//  21  attributes        i16      bits 0-2 codec, 3 timestamp type, 4 transactional, 5 control, 6 delete horizon
//  23  last offset delta i32      records - 1, or more after compaction
//  27  base timestamp    i64      ms
//  35  max timestamp     i64      ms; the leader puts right what a client got wrong
//  43  producer id       i64      -1 = none
//  51  producer epoch    i16
//  53  base sequence     i32
//  57  records           i32
//  61  records, compressed as a whole by the codec
//
// Source: the public message format documentation of Apache Kafka, "Record Batch".
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/unique_function.h"

namespace sluice {

enum class Codec : std::uint8_t { none = 0, gzip = 1, snappy = 2, lz4 = 3, zstd = 4 };

inline constexpr std::size_t kBatchHeaderSize = 61;
inline constexpr std::size_t kBatchLengthEnd = 12;  ///< a batch's size is its length field plus this

struct BatchHeader {
  Offset base_offset;
  std::uint32_t size_bytes = 0;  ///< of the whole batch, from its base offset to its last record
  LeaderEpoch leader_epoch;
  std::uint32_t crc = 0;
  std::int16_t attributes = 0;
  std::int32_t last_offset_delta = 0;
  std::int64_t base_timestamp_ms = 0;
  std::int64_t max_timestamp_ms = 0;
  ProducerId producer_id{-1};
  std::int16_t producer_epoch = -1;
  std::int32_t base_sequence = -1;
  std::int32_t record_count = 0;

  Codec codec() const { return static_cast<Codec>(attributes & 7); }
  bool log_append_time() const { return attributes & 8; }
  bool transactional() const { return attributes & 16; }
  bool control() const { return attributes & 32; }
  bool filler() const { return record_count == 0; }  ///< see encode_filler()
  bool idempotent() const { return producer_id.value >= 0; }
  Offset last_offset() const { return base_offset.plus(last_offset_delta); }
  Offset next_offset() const { return base_offset.plus(std::int64_t{last_offset_delta} + 1); }
  /// The sequence of the last record. Sequences wrap from INT32_MAX to 0.
  std::int32_t last_sequence() const;
};

/// Reads the header of the batch at the start of `bytes`, which may have more or less than one batch.
/// Errors: malformed (shorter than a header, impossible length, offsets beyond int64, magic other than 2).
base::Result<BatchHeader> parse_batch_header(ByteSpan bytes);

/// The limits that `validate_batch` applies to a client's batch.
struct BatchLimits {
  std::size_t max_size_bytes = 1 << 20;
  std::int64_t now_ms = 0;                     ///< the broker's time; 0 = timestamps are not checked
  std::int64_t max_ahead_ms = 60 * 60 * 1000;  ///< a timestamp further ahead is refused
  /// A timestamp further behind is refused too, except for -1, which means no time.
  std::int64_t max_behind_ms = std::numeric_limits<std::int64_t>::max();
  bool allows_gaps = false;             ///< the batch may be thinned, or a filler
  std::size_t most_unpacked_bytes = 0;  ///< the records of a compressed batch are checked if they take no more
};

/// Fully checks a batch from a client. `bytes` must be exactly one batch with the right CRC, counts and
/// attributes (kafka-api: last offset delta = count - 1, count >= 1, no control bit, known codec,
/// producer id with epoch and sequence >= 0 or none of them). The records' lengths must add up, also those
/// of their keys, values and headers. The records of a compressed batch are read only within `most_unpacked_bytes`.
///
/// The returned header has the largest time of the records, whatever the batch claims. It has no log append
/// time, which batches have that another broker stored. Call stamp_max_time() to write both into the batch.
/// Errors: malformed, corrupt (CRC), too_large, unsupported (codec, magic), invalid_record, invalid_timestamp.
base::Result<BatchHeader> validate_batch(ByteSpan bytes, const BatchLimits& limits);

/// Checks only the CRC, for readers of segments and journals. `batch` is one whole batch.
bool batch_crc_holds(ByteSpan batch);

/// Writes the base offset and leader epoch into the batch in place. The CRC covers neither.
void stamp_batch(MutableByteSpan batch, Offset base_offset, LeaderEpoch epoch);
/// Sets the largest time of the batch's records, which have their
/// own times. The CRC is recomputed only if this changes the batch.
void stamp_max_time(MutableByteSpan batch, std::int64_t max_timestamp_ms);
/// Makes `append_time_ms` the batch's time (attribute bit 3 and max timestamp), and recomputes the CRC.
void stamp_append_time(MutableByteSpan batch, std::int64_t append_time_ms);

/// The most offsets that one filler covers.
inline constexpr std::int64_t kMostFillerOffsets = std::int64_t{1} << 31;
/// A filler is a batch without records, time or producer. It covers the offsets [first, next), so that a log has no gaps.
std::array<std::byte, kBatchHeaderSize> encode_filler(Offset first, Offset next, LeaderEpoch epoch);

struct RecordHeader {
  std::string key;
  std::optional<std::string> value;
};
/// One decoded record. Its views point into the batch or into the scratch buffer for decompressed data.
struct RecordView {
  Offset offset;
  std::int64_t timestamp_ms = 0;
  std::optional<ByteSpan> key, value;
  ByteSpan headers;  ///< `header_count` headers, still encoded
  std::int32_t header_count = 0;
};

/// Calls `visit(const RecordView&)` for each record until it returns false. Compressed
/// records are decompressed into `scratch`. `max_decompressed_bytes` limits their
/// decompressed size. Errors: malformed, corrupt, unsupported, too_large.
base::Result<void> for_each_record(ByteSpan batch, std::vector<std::byte>& scratch, std::size_t max_decompressed_bytes,
                                   UniqueFunction<bool(const RecordView&)> visit);
/// Decodes a record's headers. Errors: malformed.
base::Result<std::vector<RecordHeader>> parse_record_headers(const RecordView& record);

/// Builds one batch, for clients and tests.
class BatchBuilder {
 public:
  struct Options {
    Codec codec = Codec::none;
    ProducerId producer_id{-1};
    std::int16_t producer_epoch = -1;
    std::int32_t base_sequence = -1;
    bool transactional = false;
    bool control = false;
  };
  explicit BatchBuilder(Options options);
  void add(std::int64_t timestamp_ms, std::optional<ByteSpan> key, std::optional<ByteSpan> value,
           const std::vector<RecordHeader>& headers = {});
  /// Leaves out this many offsets before the next record. A batch covers less than kMostFillerOffsets.
  void skip(std::int64_t offsets);
  std::int32_t count() const { return count_; }
  /// The number of records and skipped offsets.
  std::int32_t offsets() const { return count_ + skipped_; }
  std::size_t uncompressed_bytes() const { return records_.size(); }
  /// Returns the finished batch, with base offset 0 and leader epoch -1. The builder is then empty.
  std::vector<std::byte> build();

 private:
  Options options_;
  ByteWriter records_;
  std::int32_t count_ = 0, skipped_ = 0;
  std::int64_t base_timestamp_ms_ = 0;
  std::int64_t max_timestamp_ms_ = -1;
};

}  // namespace sluice
