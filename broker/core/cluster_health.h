// Sums up a ClusterView for operators: which nodes are up, and what the loss of one more would cost. Pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/core/cluster_view.h"

namespace sluice::broker {

struct ClusterHealth {
  struct Member {
    NodeInfo row;
    bool down = false;
    std::uint32_t leads = 0, votes = 0, in_sync = 0;  ///< numbers of groups
    /// joining, up, down or leaving
    std::string_view state() const;
  };
  /// A fault of a member that is up.
  struct Fault {
    NodeId node;
    std::string_view code;  ///< as that of the node's own problem
    std::string text;       ///< whole sentences, with advice
  };
  std::vector<Fault> faults;
  std::vector<Member> members;  ///< by id, without those that were removed
  std::uint32_t groups = 0, without_leader = 0;
  std::uint32_t without_failover = 0;  ///< groups that would stop if one more node died
  std::uint32_t lacking_replicas = 0;  ///< groups of which a member has no replica in sync
  bool whole = false;                  ///< all members are up and in sync, and no change is under way
};

/// The advice for a member with damaged files. A backup would make it an old copy.
inline constexpr std::string_view kRejoinAdvice =
    "while two other nodes are in sync, stop the damaged node, empty its data directory, and let it join again";

/// Whether these nodes have direct links to each other.
bool are_linked(const ClusterView& view, const std::vector<NodeId>& nodes);
ClusterHealth health_of(const ClusterView& view, NodeId self);

}  // namespace sluice::broker
