// The sets of gateways that have registered, for `sluice status`.
// Invariant: a broker without gateways gets only small requests. Owner: `sluice gateway`.
#pragma once

#include <sluice/inspection.h>

#include "client/cli/base/session.h"

namespace sluice::cli {

struct RegisteredSet {
  std::string name;
  std::string command;  ///< shows its status
  std::size_t registered = 0, up = 0;
  std::size_t alerting = 0;  ///< they are up, and post alerts
};

/// The list is empty after a failure.
std::vector<RegisteredSet> registered_sets(const Session& session, const Client& client);
/// Returns a warning for each failing route, and one notice for each set that has other problems or can't be read. Only
/// administrators get them.
std::vector<ClusterProblem> problems_of_sets(const Session& session, const Client& client,
                                             const std::vector<RegisteredSet>& sets);

}  // namespace sluice::cli
