// Compares the answers to operators, and the files of replicas, with the histories. Jobs may move meanwhile. So an audit
// repeats itself until it finds no difference, and Wire::waits_for() names the last one.
#pragma once

#include "tests/sim/queues/witness.h"

namespace sluice::broker::sim::queues {

/// Looks up a job that is unfinished now. The answer must not say that it has finished, while it is still there.
void audit_job(Scene& scene, const Queue& queue, PartitionNumber partition, Offset offset);
/// The pages of a peek, and the figures of a description, must have exactly the jobs of the histories.
void audit_queue(Scene& scene, const Queue& queue);
/// Reads all spools of a node.
void audit_spools(Scene& scene, const Witness& witness, NodeLife& node);

}  // namespace sluice::broker::sim::queues
