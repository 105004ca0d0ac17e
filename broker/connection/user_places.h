// Counts the connections of each user of a node, and decides whether a user may have one more.
//
// The last tenth of the node's places is a reserve for users that hold few. Administrators may use its first half however
// many they hold, so one of them that leaks connections locks nobody out either.
// Invariant: a user has an entry only while it has a connection. Thread safety: any thread. Owner: ConnectionLimit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "protocol/base/error.h"

namespace sluice::broker {

/// A client that is admitted, and wants to stay connected.
struct PlaceClaim {
  std::string user;  ///< empty: a client without a login. All of these count as one user
  std::optional<std::int64_t> limit = {};
  bool is_administrator = false;
};

class UserPlaces : public std::enable_shared_from_this<UserPlaces> {
 public:
  /// Its destruction frees the place.
  using Place = std::shared_ptr<const void>;

  /// `used` of the node's `max` places are taken, including that of the asking connection. Errors: busy.
  Result<Place> take(const PlaceClaim& claim, std::size_t used, std::size_t max);
  std::map<std::string, std::size_t> by_user() const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::size_t> held_;  ///< guarded by the mutex
};

}  // namespace sluice::broker
