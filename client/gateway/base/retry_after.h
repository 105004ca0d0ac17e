// The field Retry-After in the answers to webhooks and alerts. Pure. Owner: client/gateway.
#pragma once

#include <string_view>

#include "protocol/base/clock.h"

namespace sluice::gateway {

/// The wait that a field Retry-After asks for, in seconds or as a date (RFC 9110), within 10 hours. Other text gives 0.
Millis asked_wait(std::string_view retry_after, WallTime now);

}  // namespace sluice::gateway
