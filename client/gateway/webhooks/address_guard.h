// Decides which addresses a webhook may reach. The author of a webhook chooses its URL, and often its name service too.
// Pure. Owner: client/gateway/webhooks.
#pragma once

#include <functional>
#include <span>

#include "protocol/base/error.h"
#include "protocol/transport/web/ip_address.h"

namespace sluice::gateway {

/// Whether the address belongs to this machine or to a broker.
using IsOurs = std::function<bool(const web::IpAddress&)>;

/// An address passes if it is within `allowed`. Any other one needs https, must be globally reachable unicast by IANA's
/// registries of special addresses, and must not be ours. Errors: unauthorized.
base::Result<void> check_receiver(const web::IpAddress& address, bool https, std::span<const web::IpRange> allowed,
                                  const IsOurs& is_ours);

}  // namespace sluice::gateway
