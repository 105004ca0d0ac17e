// The problems that the keys and queues of a set show, also while no gateway runs.
// Invariant: their texts may hold any bytes, so print them through visible(). Owner: `sluice gateway`.
#pragma once

#include "client/cli/gateway/webhook_queue.h"
#include "client/gateway/definitions/set_problems.h"

namespace sluice::cli {

struct SetProblem : BrokerProblem {
  std::string about = {};                  ///< `route 'orders'`, as a gateway's text names it too
  std::vector<std::string> gateways = {};  ///< those that report it
  std::string subject = {};                ///< as in its alert
};
using SetProblems = std::vector<SetProblem>;

inline SetProblem as_set_problem(const gateway::Problem& told) {
  return {{told.code, told.is_error, told.text, told.advice}, {}, {}, told.subject()};
}

SetProblems problems_of_routes(const GatewaySet& set, const StoredRoutes& routes);
SetProblems problems_of_webhooks(const GatewaySet& set, const StoredWebhooks& webhooks, const WebhookQueues& queues);
/// The gateways report these too. Only an administrator finds the authors' missing rights without them.
SetProblems problems_of_authors(const GatewaySet& set, const StoredRoutes& routes, const StoredWebhooks& webhooks);
/// Prints them to stderr.
void note_problems(const Session& session, const SetProblems& problems);

}  // namespace sluice::cli
