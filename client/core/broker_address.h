// The native address of a broker, as programs write it: HOST[:PORT]. Pure.
#pragma once

#include <string_view>

#include "protocol/transport/net/address.h"

namespace sluice {

inline constexpr int kNativePort = 4150;

/// Reads an address. The default port is kNativePort. An IPv6 address needs brackets: `[::1]`.
base::Result<broker::HostPort> parse_broker_address(std::string_view text);

}  // namespace sluice
