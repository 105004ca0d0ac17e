// Tells services how the replicas lie among the nodes. Pure functions of a view.
#pragma once

#include <algorithm>
#include <cstddef>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/cluster/levels.h"

namespace sluice::broker {

/// Whether the cluster has more nodes than a group has replicas, so that a sound node may lack a group.
inline bool has_spread_groups(const ClusterView& view) {
  const auto takes_part = [](const auto& node) { return node.second.state != NodeState::removed; };
  return view.level() >= kLevelOfGroupRows &&
         static_cast<std::size_t>(std::ranges::count_if(view.node_rows(), takes_part)) > kMostVoters;
}

/// The number of groups that share a budget of the node. It is at least 1, and leaves out the controller's group. A node
/// that still fills, or that leaves, counts as many groups as an average one.
inline std::size_t groups_sharing_budget(const ClusterView& view, NodeId node, std::size_t groups_at_start) {
  const std::size_t all = std::max<std::size_t>({view.groups().size(), groups_at_start, 2}) - 1;
  if (view.group_rows().empty()) return all;
  const auto is_own = [node](const auto& row) { return row.first != kControllerGroup && row.second.names(node); };
  const std::size_t members = std::max(view.member_count(), kMostVoters);
  return std::max(static_cast<std::size_t>(std::ranges::count_if(view.group_rows(), is_own)),
                  (all * kMostVoters + members - 1) / members);
}

}  // namespace sluice::broker
