// The connection on which each writer of transactions has last sent positions to a coordinator of groups.
//
// With version 1, all transactions of a writer have the same epoch, and positions have no sequence. A client that gives
// up on a TxnOffsetCommit repeats it on another connection or at another leader, or it aborts. The network may still
// deliver the first copy, whose positions would then belong to a later transaction. That copy is the first request on
// its connection since the client has gone on. Pure. Owner: GroupCoordinator.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>

#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

class PositionSenders {
 public:
  static constexpr std::size_t kMostWriters = 10'000;

  /// Until `unknown_until`, another coordinator may have served any writer.
  explicit PositionSenders(SteadyTime unknown_until) : unknown_until_(unknown_until) {}

  /// Returns false if the request may be late. A client that still waits on this connection passes when it asks again.
  bool admit(ProducerId writer, const std::weak_ptr<const void>& connection, SteadyTime sent_after, SteadyTime now) {
    Last& last = last_of(writer, now);
    const bool same =
        last.connection && !last.connection->owner_before(connection) && !connection.owner_before(*last.connection);
    const bool in_time = same || sent_after >= last.at;
    last = {connection, now};
    return in_time;
  }

  void note_abort(ProducerId writer, SteadyTime now) { last_of(writer, now) = {std::nullopt, now}; }

 private:
  struct Last {
    std::optional<std::weak_ptr<const void>> connection;
    SteadyTime at;
  };

  /// Forgetting is safe, and costs each writer one retry.
  Last& last_of(ProducerId writer, SteadyTime now) {
    if (last_.size() == kMostWriters && !last_.contains(writer)) {
      last_.clear();
      unknown_until_ = now;
    }
    return last_.try_emplace(writer, Last{std::nullopt, unknown_until_}).first->second;
  }

  SteadyTime unknown_until_;
  std::map<ProducerId, Last> last_;
};

}  // namespace sluice::broker
