// The URLs of HTTP checks, and their redirects. Pure.
#pragma once

#include <string_view>

#include "broker/core/registry/instance.h"

namespace sluice::broker {

/// The host of `HOST[:PORT]`, without the brackets of an IPv6 address.
std::string_view host_in(std::string_view authority);
/// Returns 0 for a wrong port.
int port_in(std::string_view authority, int usual);

constexpr bool is_redirect(int status) { return (status >= 301 && status <= 303) || status == 307 || status == 308; }
/// Turns the probe into the request that follows a redirect. `head` has the lines of the response before its body.
/// Errors: invalid_argument (there is no location, or it has another scheme, host or port).
Result<void> follow_redirect(Probe& probe, int status, std::string_view head);

}  // namespace sluice::broker
