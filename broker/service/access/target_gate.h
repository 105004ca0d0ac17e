// The part of the gate for the targets of routes and webhooks (gate.h). Owners: PlatformGate and LockGate.
#pragma once

#include "broker/service/access/sieve.h"

namespace sluice::broker {

/// Returns nothing if the caller may store this value in a key of the configuration that it may alter.
std::optional<Error> check_target_of_key(Sieve& sieve, const Access& rights, const std::string& key,
                                         std::string_view value);

}  // namespace sluice::broker
