// The sets of gateways that have registered, for `sluice status`.
// Invariants: a failure leaves a set out. A broker without gateways gets one small request. Owner: `sluice gateway`.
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

/// A set whose gateways have all stopped is among them, because its routes may still be needed.
std::vector<RegisteredSet> registered_sets(const Session& session, const Client& client);
/// Returns a warning for each failing route, and one notice for the other problems of each set. Only administrators get them.
std::vector<ClusterProblem> problems_of_sets(const Session& session, const Client& client,
                                             const std::vector<RegisteredSet>& sets);

}  // namespace sluice::cli
