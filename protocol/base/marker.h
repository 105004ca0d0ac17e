// A marker ends a producer's transaction in one partition. It is a control batch of one record:
//
//   key      version i16 0, decision i16
//   value    version i16 0, leader epoch of the coordinator i32
//   header   "txn": first offset i64, number i64
//
// Key and value are Kafka's. The header lets a segment rebuild its index alone, and lets a partition ignore a late marker.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice {

enum class Decision : std::uint8_t { abort = 0, commit = 1 };

struct Marker {
  ProducerId producer;
  std::int16_t producer_epoch = 0;
  Decision decision = Decision::abort;
  LeaderEpoch coordinator_epoch{0};
  Offset first_offset{-1};  ///< of the transaction in this partition; -1: it wrote nothing here
  std::int64_t number = 0;  ///< of the transaction; a producer's later transaction has a higher one
  friend bool operator==(const Marker&, const Marker&) = default;
};

/// The transactional batches of `producer` between these two offsets are aborted.
struct AbortedTransaction {
  ProducerId producer;
  Offset first_offset;
  Offset marker_offset;
  friend bool operator==(const AbortedTransaction&, const AbortedTransaction&) = default;
};

/// The outcome of a record's transaction. A record outside of transactions is committed.
enum class Visibility : std::uint8_t { committed, open, aborted };

/// Returns the batch, with base offset 0. All markers have the same size.
std::vector<std::byte> encode_marker(const Marker& marker, std::int64_t time_ms);
/// Errors: malformed.
base::Result<Marker> parse_marker(ByteSpan batch);

}  // namespace sluice
