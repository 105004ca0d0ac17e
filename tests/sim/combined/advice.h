// The operator who runs the commands that a problem of the status advises. Each must succeed in that state.
// A command that this file does not know is a violation, so new advice gets a test. Owner: World.
#pragma once

#include <sluice/inspection.h>

#include "tests/sim/combined/scene.h"

namespace sluice::client::sim::combined {

/// The topic that fills the disks. Advice that names no topic is applied to it.
inline constexpr const char* kBulk = "bulk";
inline constexpr std::int32_t kBulkPartitions = 2;

/// It runs the world until the commands are done.
void follow_advice(Scene& scene, const ClusterProblem& problem);

}  // namespace sluice::client::sim::combined
