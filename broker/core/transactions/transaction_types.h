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

/// The numbers are stored.
enum class TransactionState : std::uint8_t {
  empty = 0,
  ongoing = 1,
  prepare_commit = 2,
  prepare_abort = 3,
  complete_commit = 4,
  complete_abort = 5,
};

}  // namespace sluice::broker
