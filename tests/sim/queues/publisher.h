// The producers of jobs. Their records have few keys, and some are delayed or have a malformed delay. A repeated request may
// store its records twice, which only makes more jobs.
#pragma once

#include "tests/sim/queues/scene.h"

namespace sluice::broker::sim::queues {

/// Each goes on until the workload winds down.
void publish(Scene& scene);
void publish_in_transactions(Scene& scene);

}  // namespace sluice::broker::sim::queues
