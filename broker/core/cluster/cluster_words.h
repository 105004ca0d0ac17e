// The words about zones and moves, which the command line, the console and the problems share. Pure.
#pragma once

#include <string>
#include <string_view>

#include "broker/core/balance/balance_report.h"
#include "broker/core/cluster/cluster_health.h"

namespace sluice::broker {

/// Says in whole sentences whether a zone may die. Empty: no node has a zone, or there are fewer than three nodes.
std::string zones_text(const ClusterHealth& health);
/// Names a zone that has more nodes than its share of the replicas needs, as a clause. Empty: there is none.
std::string unequal_zones_text(const ClusterHealth& health);
/// A clause about two zones whose names differ only in case. Empty: there are none.
std::string alike_zones_text(const ClusterHealth& health);
/// Says in whole sentences how far the moves are.
std::string balance_text(const BalanceReport& report);

/// growth, dead_node, removal, zone, bytes or other
std::string_view move_reason_name(MoveReason reason);
/// waiting, moving, stuck, or blocked (a necessary move has no place)
std::string_view move_state_name(const BalanceReport::Move& move);

/// The first topics that have partitions in the group, those of users first; empty: it has none.
std::string topics_text(const ClusterView& view, RaftGroupId group);

}  // namespace sluice::broker
