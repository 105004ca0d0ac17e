// The equality check of replicas. It finds an apply whose result depends on its node.
// Files may differ, because each replica compacts on its own. txn::audit() compares the values of their keys.
#pragma once

#include <string>

#include "broker/group/replica.h"

namespace sluice::broker::sim {

/// Names the partitions, rows and figures in which two replicas at the same applied index differ. Empty: they are equal.
std::string difference_of(const Replica& one, const Replica& other);

}  // namespace sluice::broker::sim
