// The connections on which a writer is known to wait for answers during its open transaction.
//
// With version 1, all transactions of a writer have the same epoch. A client that gives up on a connection repeats its
// EndTxn on another one, and the network may deliver the first copy during a later transaction (KAFKA-17754). That copy
// comes on a connection that is older than this transaction, and that carries nothing else of it.
// Pure. Owner: TransactionalId.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <vector>

#include "protocol/base/clock.h"

namespace sluice::broker {

class WriterConnections {
 public:
  /// A transaction begins, or a new coordinator continues it.
  void begin(SteadyTime now) {
    began_at_ = now;
    heard_.clear();
  }

  /// A request has come on this connection. The client's next request there follows the answer, so it can't be late.
  void note(const std::weak_ptr<const void>& connection) {
    if (has(connection)) return;
    if (heard_.size() == kMostHeard) heard_.erase(heard_.begin());
    heard_.push_back(connection);
  }

  bool may_be_late(const std::weak_ptr<const void>& connection, SteadyTime connected_at) const {
    return connected_at <= began_at_ && !has(connection);
  }

 private:
  /// Most clients have one connection to their coordinator, and some have a small pool.
  static constexpr std::size_t kMostHeard = 16;

  bool has(const std::weak_ptr<const void>& connection) const {
    return std::ranges::any_of(heard_, [&](const std::weak_ptr<const void>& one) {
      return !one.owner_before(connection) && !connection.owner_before(one);
    });
  }

  SteadyTime began_at_{};
  std::vector<std::weak_ptr<const void>> heard_;
};

}  // namespace sluice::broker
