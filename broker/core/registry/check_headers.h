// The headers of an HTTP check often have a password. Only the node that runs the check needs them. Pure.
#pragma once

#include <string>
#include <string_view>

namespace sluice::broker {

/// Returns a value of `_discovery` as its readers get it. All other bytes stay, so the feeds of replicas are equal.
std::string without_check_headers(std::string_view row);

}  // namespace sluice::broker
