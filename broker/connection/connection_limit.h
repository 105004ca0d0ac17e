// Bounds the connections of a node, of both protocols. The kernel spreads connections over the shards as
// it likes, so a bound for each shard would refuse some while there is room. Invariant: used() is the
// number of open connections of all the node's servers. Thread safety: any thread; the shards share one.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "broker/connection/user_places.h"
#include "protocol/base/check.h"

namespace sluice::broker {

class TlsNode;

/// The node's places for connections that have not logged in. AwaitedLogins has the rules.
struct LoginPlaces {
  const std::size_t max;
  std::atomic<std::size_t> used{0};
  std::atomic<std::size_t> servers{0};   ///< that share the places
  std::atomic<std::size_t> starving{0};  ///< servers that pause, and have less than their share
  std::atomic<std::uint64_t> timed_out{0}, evicted{0};
};

class ConnectionLimit {
 public:
  explicit ConnectionLimit(std::size_t max_connections, std::shared_ptr<const TlsNode> tls = nullptr)
      : max_(max_connections), logins_{std::max<std::size_t>(max_connections / 16, 16)}, tls_(std::move(tls)) {}

  /// Takes a place. Returns false if there is none.
  bool enter() {
    if (used_.fetch_add(1, std::memory_order_relaxed) < max_) return true;
    leave();
    return false;
  }
  void leave() { CHECK(used_.fetch_sub(1, std::memory_order_relaxed) > 0, "a place is given back once"); }
  /// Like enter(), but never takes a place of the users' reserve.
  bool lend() { return used() < max_ - max_ / 10 && enter(); }
  std::size_t used() const { return used_.load(std::memory_order_relaxed); }
  std::size_t max() const { return max_; }
  LoginPlaces& logins() { return logins_; }
  /// Counts a connection that has entered for its user. Errors: busy.
  Result<UserPlaces::Place> take_place(const PlaceClaim& claim, bool encrypted);
  /// Whether the newest connection has a place of the users' reserve.
  bool uses_reserve(bool encrypted) const;
  const UserPlaces& users() const { return *users_; }

 private:
  const std::size_t max_;
  std::atomic<std::size_t> used_{0};
  LoginPlaces logins_;
  const std::shared_ptr<const TlsNode> tls_;
  const std::shared_ptr<UserPlaces> users_ = std::make_shared<UserPlaces>();
};

}  // namespace sluice::broker
