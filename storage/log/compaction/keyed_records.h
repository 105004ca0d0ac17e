// The records of one batch, as compaction needs them. Produce and compaction unpack with the same limits, so a pass can
// read every batch that a compacted topic has accepted. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "protocol/base/record_batch.h"

namespace sluice::storage {

inline constexpr std::size_t kMostUnpackedBytes = 64U << 20;
inline constexpr std::int32_t kMostKeyedRecords = 1 << 20;

/// Checks that a compacted topic may take the batch. `keyless` gets the indexes of the first `most` records without
/// a key. Errors: invalid_record.
Result<void> check_keys(const BatchHeader& header, ByteSpan batch, std::size_t most,
                        std::vector<std::int32_t>& keyless);

struct KeyedRecord {
  Offset offset;
  std::int64_t timestamp_ms = 0;
  std::optional<ByteSpan> key;
  ByteSpan encoded;  ///< the whole record; empty if only the batch's head was read
  bool tombstone = false;
  bool stays = true;
};

class KeyedRecords {
 public:
  /// Takes the records of a batch, or the one record of a head (PartitionLog::read_heads()). They point into `batch`.
  /// Returns false, and has no records, if they can't be read.
  bool load(const BatchHeader& header, ByteSpan batch);
  std::span<KeyedRecord> all() { return records_; }
  /// Returns the batch with only the records that stay. Errors: internal (the codec failed).
  Result<std::vector<std::byte>> thinned(const BatchHeader& header, ByteSpan batch) const;

 private:
  bool load_head(const BatchHeader& header, ByteSpan head);

  std::vector<std::byte> unpacked_;
  std::vector<KeyedRecord> records_;
};

}  // namespace sluice::storage
