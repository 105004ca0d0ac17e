// The number of partitions that a cluster may have. A pure function.
#pragma once

#include <algorithm>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

/// `of_a_node` is the setting topics.max_partitions. Once the groups have rows, a partition lies on only three members.
inline std::size_t partition_limit(const ClusterView& view, std::int64_t of_a_node) {
  const std::size_t nodes = view.group_rows().empty() ? kMostVoters : std::max(view.member_count(), kMostVoters);
  return static_cast<std::size_t>(of_a_node) * nodes / kMostVoters;
}

}  // namespace sluice::broker
