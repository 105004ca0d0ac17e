#include "broker/connection/connection_limit.h"

#include "protocol/transport/net/tls.h"

namespace sluice::broker {

/// TLS has a limit of its own, which is the lower one on a small machine. The fuller of the two counts.
Result<UserPlaces::Place> ConnectionLimit::take_place(const PlaceClaim& claim, bool encrypted) {
  if (encrypted && tls_ && tls_->connections * max_ > used() * tls_->max_connections)
    return users_->take(claim, tls_->connections, tls_->max_connections);
  return users_->take(claim, used(), max_);
}

bool ConnectionLimit::uses_reserve(bool encrypted) const {
  const auto is_beyond = [](std::size_t taken, std::size_t most) { return taken > most - most / 10; };
  return is_beyond(used(), max_) || (encrypted && tls_ && is_beyond(tls_->connections, tls_->max_connections));
}

}  // namespace sluice::broker
