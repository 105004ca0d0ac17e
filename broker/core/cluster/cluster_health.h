// Sums up a ClusterView for operators: which nodes are up, and what the loss of one more would cost. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

struct ClusterHealth {
  struct Member {
    NodeInfo row;
    bool down = false;
    std::uint32_t leads = 0, votes = 0, in_sync = 0;  ///< numbers of groups
    /// The groups that it should have, and those in which it still votes. `in_sync` counts among these.
    std::uint32_t replicas = 0;
    bool replaced = false;  ///< it is down, and no group with partitions counts on it
    bool restarts = false;  ///< it is down or behind after a recent stop in order; only LastingFaults knows that
    /// joining, up, down or leaving
    std::string_view state() const;
  };
  /// A fault of a member that is up.
  struct Fault {
    NodeId node;
    std::string_view code;  ///< as that of the node's own problem
    std::string text;       ///< whole sentences, with advice
  };
  std::uint32_t closed_groups = 0;
  std::uint32_t restarted_alone = 0;  ///< groups that have begun again, and still have one voter
  std::vector<Fault> faults;
  std::vector<Member> members;  ///< by id, without those that were removed
  std::uint32_t groups = 0, without_leader = 0;
  std::uint32_t without_failover = 0;  ///< groups that would stop if one more node died
  std::uint32_t lacking_replicas = 0;  ///< groups with a replica that is not in sync; the target of a move is none
  bool whole = false;  ///< all members are up, and each group has its voters in sync. Replicas may move meanwhile
  /// The number of members in each zone. Empty: no member names a zone, or there are fewer than three members.
  std::map<std::string, std::size_t> zones = {};
  std::uint32_t without_zone_failover = 0;  ///< groups that would stop if some zone died; 0 without zones
  std::uint32_t breaking_zones = 0;         ///< groups with more voters in one zone than the zones require
};

/// The advice for a member with damaged files.
inline constexpr std::string_view kRepairAdvice =
    "the node repairs them from other replicas; if this lasts, `sluice topic trim TOPIC --damaged --dry-run` says why";

/// Whether the group is new and empty, and all its founders are up. Nothing is at risk while they elect a leader.
bool is_newly_founded(const ClusterView& view, RaftGroupId group);
/// The voters that could take over: they are up, in sync and without a fault.
std::vector<NodeId> sound_voters(const ClusterView& view, RaftGroupId group, const GroupReplicas& replicas);
/// Whether some voters have full disks, and the sound ones are no majority. The group's leader refuses records then.
bool lacks_space(const ClusterView& view, RaftGroupId group, NodeId self);
/// Whether one of the `sound` voters still has direct links to a majority of all `voters`, when some nodes are lost.
bool outlives(const ClusterView& view, const std::vector<NodeId>& sound, std::size_t voters,
              const std::function<bool(NodeId)>& is_lost);
ClusterHealth health_of(const ClusterView& view, NodeId self);

}  // namespace sluice::broker
