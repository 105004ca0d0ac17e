// Finds parts of a valid route that are probably mistakes. Pure. Owner: `sluice gateway`.
#pragma once

#include "client/cli/gateway/gateway_set.h"

namespace sluice::cli {

/// `all` are the set's routes, perhaps with an older version of this one.
std::vector<std::string> doubts_about(const std::string& name, const gateway::Route& route, const StoredRoutes& all);
/// Names the closed routes that the changes remove or move, and whose targets other routes then open at the same place.
std::vector<std::string> doubts_about_left_places(const gateway::RouteClaims& before,
                                                  const gateway::RouteClaims& changes);

}  // namespace sluice::cli
