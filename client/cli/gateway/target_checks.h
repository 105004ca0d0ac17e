// A route or a webhook also needs a fitting topic, known callers, a gateway, and a right of the gateway's user.
// Invariant: only the topic can refuse a change. The others may come later, so they get notes. Owner: `sluice gateway`.
#pragma once

#include "client/cli/gateway/gateway_set.h"

namespace sluice::cli {

// These create a missing topic. They report a topic that does not fit, and return the exit status.
int prepare_topic(const GatewaySet& set, const gateway::Route& route);
int prepare_topic(const GatewaySet& set, const gateway::Webhook& webhook);

// Without `of_instances`, they do not look whether gateways and services run, or whether callers exist.
void note_obstacles(const GatewaySet& set, const gateway::Route& route, bool of_instances = true);
void note_obstacles(const GatewaySet& set, const gateway::Webhook& webhook, bool of_instances = true);

struct AuthRows;
/// Says which of the callers that the route names can't call it.
std::vector<std::string> unknown_callers(const AuthRows& rows, const gateway::Route& route);

}  // namespace sluice::cli
