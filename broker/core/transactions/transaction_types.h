// The values that listeners, coordinators and partitions share about a transaction.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/base/ids.h"
#include "protocol/base/marker.h"

namespace sluice::broker {

struct ProducerIdentity {
  ProducerId id;
  std::int16_t epoch = 0;
  friend bool operator==(const ProducerIdentity&, const ProducerIdentity&) = default;
};

/// The version belongs to a request, because a client may end a transaction of v2 with a request of v1.
enum class TransactionVersion : std::uint8_t {
  v1,  ///< the client adds each partition before it writes, and keeps its epoch
  v2,  ///< a write adds its partition, and each end raises the epoch (KIP-890)
};

/// The sender of a request within a transaction.
struct TransactionWriter {
  std::string id;  ///< the transactional id
  ProducerIdentity producer;
  TransactionVersion version = TransactionVersion::v1;
};

/// The coordinator has confirmed that a batch belongs to its producer's open transaction.
struct Verification {
  std::int64_t number = 0;  ///< of that transaction; 0: nobody has asked
  TransactionVersion version = TransactionVersion::v1;
};

/// A transaction that has records in a partition, and no marker yet.
struct OpenTransaction {
  ProducerIdentity producer;
  Offset first_offset;
  std::int64_t last_write_ms = 0;
  std::int64_t after_number = 0;  ///< of the producer's last marker in this partition
};

enum class Isolation : std::uint8_t { read_uncommitted = 0, read_committed = 1 };

/// The numbers are stored.
enum class TransactionState : std::uint8_t {
  empty = 0,
  ongoing = 1,
  prepare_commit = 2,
  prepare_abort = 3,
  complete_commit = 4,
  complete_abort = 5,
};

/// Whether the decision is made, and markers may still be missing.
constexpr bool is_ending(TransactionState state) {
  return state == TransactionState::prepare_commit || state == TransactionState::prepare_abort;
}
/// Whether the transaction may hold back readers.
constexpr bool is_open(TransactionState state) { return state == TransactionState::ongoing || is_ending(state); }

}  // namespace sluice::broker
