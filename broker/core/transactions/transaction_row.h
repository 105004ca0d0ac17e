// The stored state of one transactional id, and its form in `__transaction_state` (transaction_row.proto). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "broker/core/transactions/transaction_types.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"

namespace sluice::broker {

/// No writer gets a higher epoch. The one above it fences the writer of this one.
inline constexpr std::int16_t kLastWriterEpoch = 32'766;

/// An abort that has kept the epoch. Only its number tells its records from those of the next transaction.
struct KeptAbort {
  std::int64_t number = 0, time_ms = 0;
};
/// A recovery tells the records of an older abort by their time, whichever node has stamped them.
inline constexpr Millis kMostNodeTimesDiffer = std::chrono::minutes(2), kAbortsAreKeptFor = 2 * kMostNodeTimesDiffer;

struct TransactionRow {
  ProducerIdentity producer{ProducerId(-1)};
  std::optional<ProducerIdentity> previous = {};  ///< the owner may still hold it, because an answer can get lost
  ProducerIdentity in_markers = {};               ///< while it is ending; `producer` may have a new id already
  TransactionState state = TransactionState::empty;
  Millis timeout{0};
  std::int64_t start_ms = -1;  ///< of the last transaction
  std::int64_t changed_ms = 0;
  std::int64_t number = 0;                ///< of the last transaction
  std::string owner = {};                 ///< a principal
  bool attached = false;                  ///< an open transaction needs the writer's connection
  std::set<PartitionId> partitions = {};  ///< of the open transaction
  std::map<PartitionId, KeptAbort> aborts =
      {};  ///< the last one of each partition, unless it was long before `start_ms`

  /// The marker of a transaction that is ending.
  Marker marker(LeaderEpoch coordinator_epoch) const;
  /// The identity that the partitions of the open transaction know.
  ProducerIdentity at_partitions() const { return is_ending(state) ? in_markers : producer; }
};

std::string encode_transaction(const TransactionRow& row);
/// Errors: malformed.
Result<TransactionRow> decode_transaction(std::string_view bytes);

/// Aborts this transaction in its partition, and no later one. It needs no coordinator.
inline Marker abort_marker_of(const OpenTransaction& open) {
  return {.producer = open.producer.id, .producer_epoch = open.producer.epoch, .first_offset = open.first_offset};
}

/// Errors: invalid_argument.
Result<void> check_transactional_id(std::string_view id);
Error no_transactional_id(std::string_view id);

}  // namespace sluice::broker
