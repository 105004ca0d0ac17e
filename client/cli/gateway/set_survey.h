// The state of a set of gateways, from its keys, its queues, the registry and the topic NAME.figures.
// Invariant: the last figures and problems of a silent gateway do not count. Owner: `sluice gateway`.
#pragma once

#include "client/cli/gateway/set_problems.h"
#include "client/gateway/definitions/figures.h"

namespace sluice::cli {

struct SetSurvey {
  std::int64_t now_ms = 0;  ///< by the broker's clock
  /// By their ids. The state is starting, up, draining or silent. `time_ms` is 0 before the first figures.
  std::map<std::string, gateway::Figures> gateways = {};
  StoredRoutes routes = {};
  StoredWebhooks webhooks = {};
  WebhookQueues queues = {};
  SetProblems problems = {};  ///< errors first

  /// The sums over the gateways. `p99_ms` is that of the slowest one.
  gateway::RouteFigures figures_of_route(const std::string& name) const;
  gateway::WebhookFigures figures_of_webhook(const std::string& name) const;
};

Result<SetSurvey> survey_set(const GatewaySet& set);

}  // namespace sluice::cli
