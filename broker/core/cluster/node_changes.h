// The changes of the rows of nodes: joining, draining and removing. Each function returns the rows to write. Pure.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

using NodeRows = std::map<NodeId, NodeInfo>;

/// Gives a new node its id. The first row is the node's. An instance that is still joining gets the same id again. A
/// node at the peer address of a member takes that member's place, if the member is one of `silent`.
/// `level` is that of the cluster. Errors: busy (ask again), limit_reached.
Result<std::vector<NodeInfo>> admit_node(const NodeRows& rows, NodeInfo node, const std::set<NodeId>& silent,
                                         std::uint32_t level);

/// Checks that no other member of `up` tells clients one of the addresses of `node`. Errors: config.
Result<void> check_client_addresses(const NodeRows& up, const NodeInfo& node);

/// Errors: not_found, invalid_argument (no other node could lead).
Result<std::vector<NodeInfo>> drain_node(const NodeRows& rows, NodeId node, bool drained);

/// Makes a node leave. Errors: not_found, invalid_argument (no other node could take its replicas).
Result<std::vector<NodeInfo>> remove_node(const NodeRows& rows, NodeId node, const std::set<NodeId>& down = {});

}  // namespace sluice::broker
