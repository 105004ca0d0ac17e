// The bodies of posts. Invariant: users' text stays text. It can't mention people, make a link with a label, or begin a
// line. Pure. Owner: client/gateway/alerts.
#pragma once

#include "client/gateway/alerts/settings.h"

namespace sluice::gateway::alerts {

/// Returns JSON. The gravest alerts come first, and the ends last. `machine` is the name of the gateway's machine.
std::string body_of(Format format, const std::vector<Alert>& alerts, std::string_view machine, WallTime now);

}  // namespace sluice::gateway::alerts
