// Waits for the name service while the machine starts. The broker asks again until the name service answers. It asks
// for a minute if the name service does not know the name, since names are often set up during the start, too.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/error.h"

namespace sluice::broker {

/// See resolve_to_listen() in protocol/transport/net/resolve.h.
using ResolveHost = std::function<Result<std::vector<std::string>>(const std::string& host)>;
/// Waits for that time. Returns true if the process should end.
using Pause = std::function<bool(Millis)>;

/// Log lines and errors name `setting`. Errors: shutting_down; not_found (the name service does not know the name).
Result<std::vector<std::string>> await_addresses(std::string_view setting, const std::string& host,
                                                 const ResolveHost& resolve, const Pause& pause);

}  // namespace sluice::broker
