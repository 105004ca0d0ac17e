// Tells a gateway's successor from its neighbour, although both have the same machine and address.
// Owner: client/gateway/program.
#pragma once

#include <string>
#include <string_view>

namespace sluice::gateway {

/// Returns the lowest number that no other process of this machine holds for `name`. The process holds it until its
/// end, so an earlier holder has ended. Empty: the system gives none.
std::string take_seat(std::string_view name);

}  // namespace sluice::gateway
