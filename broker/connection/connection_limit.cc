#include "broker/connection/connection_limit.h"

#include "protocol/transport/net/tls.h"

namespace sluice::broker {

/// TLS has a limit of its own, which is the lower one on a small machine. The fuller of the two counts.
Result<UserPlaces::Place> ConnectionLimit::take_place(const PlaceClaim& claim, bool encrypted) {
  if (encrypted && tls_ && tls_->connections * max_ > used() * tls_->max_connections)
    return users_->take(claim, tls_->connections, tls_->max_connections);
  return users_->take(claim, used(), max_);
}

}  // namespace sluice::broker
