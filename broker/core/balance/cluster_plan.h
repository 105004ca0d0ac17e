// Decides where the replicas and leaders of all Raft groups should be. docs/internals/balancer.md has the rules. Pure.
#pragma once

#include <map>
#include <vector>

#include "broker/core/balance/balance_report.h"
#include "broker/core/balance/cluster_facts.h"

namespace sluice::broker {

struct ClusterPlan {
  /// The rows to write now, all or none. Each has the revision of the row that it replaces; 0: there is none.
  std::map<RaftGroupId, GroupRow> rows;
  BalanceState state;            ///< to write with them
  BalanceReport report;          ///< without `nodes` and `time_to_go`
  std::vector<NodeId> given_up;  ///< the targets of stuck moves that `rows` ends
  bool waits_a_moment = false;   ///< for further newcomers, so the same facts will soon give another plan
};

/// Moves under way count as done. An existing row changes only while its group has a leader.
ClusterPlan plan_cluster(const ClusterFacts& facts);

/// Checks that the replicas of a member have a place on the others. Errors: invalid_argument.
Result<void> check_removal(ClusterFacts facts, NodeId node);

/// Checks that each group of a node keeps a voter that is not drained. Errors: invalid_argument.
Result<void> check_drain(const std::map<NodeId, NodeInfo>& nodes, const std::map<RaftGroupId, GroupRow>& groups,
                         NodeId node);

}  // namespace sluice::broker
