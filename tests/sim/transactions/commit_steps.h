// Stops a simulation within a commit, so that a fault can hit each of its steps.
#pragma once

#include <array>
#include <string_view>

#include "tests/sim/transactions/scene.h"

namespace sluice::broker::sim::txn {

/// The names under which the stops are counted, in the order of the steps.
inline constexpr std::array<std::string_view, 5> kCommitSteps{"stops before the decision", "stops after the decision",
                                                              "stops between markers", "stops after the markers",
                                                              "stops after the completion"};

/// Runs until the next commit of `id` has reached a random step. Returns the node of its coordinator, or of one of its
/// partitions; nullptr: no commit has got there in time.
NodeLife* run_into_commit(SimScheduler& scheduler, Scene& scene, std::string_view id);

}  // namespace sluice::broker::sim::txn
