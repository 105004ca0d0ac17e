// The sets of gateways that have registered, for `sluice status`.
// Invariants: a failure leaves a set out. A broker without gateways gets one small request. Owner: `sluice gateway`.
#pragma once

#include "client/cli/base/session.h"

namespace sluice::cli {

struct RegisteredSet {
  std::string name;
  std::string command;  ///< shows its status
  std::size_t registered = 0, up = 0;
  std::size_t alerting = 0;  ///< they are up, and post alerts
};

std::vector<RegisteredSet> registered_sets(const Session& session, const Client& client);
/// Returns one notice for each set with problems. Only administrators get them.
std::vector<BrokerProblem> notices_of_sets(const Session& session, const Client& client,
                                           const std::vector<RegisteredSet>& sets);

}  // namespace sluice::cli
