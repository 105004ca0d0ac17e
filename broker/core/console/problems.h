// The one list of problems for `sluice status`, the console and the metrics. It has the problems that each node has found
// (node_problems.h), and those that need the figures of the whole cluster or their history. Pure.
#pragma once

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/console/figures.h"
#include "broker/core/console/problem.h"

namespace sluice::broker {

/// Returns the problems that the reader may see, the gravest first. A notice tells if some are left out. No two have the
/// same code and public_subject(). An error of another node is only a warning here, because this node still serves.
/// `own` replaces the problems of this node in `figures`, which lack a node that is slow to answer.
std::vector<Problem> problems_of(const Figures& figures, const Access& rights,
                                 const std::vector<Problem>* own = nullptr, ProblemScope scope = ProblemScope::brief);
/// Returns what `problems` lack, which problems_of() has made of `figures`.
ProblemGaps gaps_of(const Figures& figures, const std::vector<Problem>& problems);

struct StopVerdict {
  bool may_stop = false;
  std::string reason;
};
/// Whether all groups keep a majority that is in sync if this node stops.
StopVerdict may_stop(const ClusterView& view, NodeId self, NodeId node);

}  // namespace sluice::broker
