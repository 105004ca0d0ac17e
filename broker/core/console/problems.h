// The problems and warnings that the console shows: those of `sluice status` on each node, and those that need the
// figures of the whole cluster or their history. Pure.
#pragma once

#include "broker/core/cluster_view.h"
#include "broker/core/console/figures.h"

namespace sluice::broker {

struct ShownProblem {
  std::string code;
  bool is_problem = false;  ///< false: it is a warning
  std::string text, advice;
  std::string_view page = {};  ///< of the console, with the details
  std::string subject = {};    ///< on that page
};

/// Returns those that the reader may see, the problems first. At most 20 are about groups.
std::vector<ShownProblem> problems_of(const Figures& figures, const Access& rights);

struct StopVerdict {
  bool may_stop = false;
  std::string reason;
};
/// Whether all groups keep a majority that is in sync if this node stops.
StopVerdict may_stop(const ClusterView& view, NodeId self, NodeId node);

}  // namespace sluice::broker
