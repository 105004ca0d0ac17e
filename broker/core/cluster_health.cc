#include "broker/core/cluster_health.h"

#include <algorithm>

namespace sluice::broker {

std::string_view ClusterHealth::Member::state() const {
  if (row.state != NodeState::member) return "leaving";
  if (row.joining()) return "joining";
  return down ? "down" : "up";
}

ClusterHealth health_of(const ClusterView& view, NodeId self) {
  ClusterHealth health;
  for (const auto& [id, row] : view.node_rows())
    if (row.state != NodeState::removed) health.members.push_back({row, view.is_down(id)});
  const std::size_t wanted_voters = view.member_count() >= kMostVoters ? kMostVoters : 1;
  health.whole = !health.members.empty() &&
                 std::ranges::all_of(health.members, [](const auto& member) { return member.state() == "up"; });
  for (const auto& [group, leadership] : view.groups()) {
    const GroupReplicas replicas = view.replicas(group, self);
    const bool is_led = leadership.ready && !view.is_down(leadership.leader);
    std::size_t sound_voters = 0;
    bool lacks = false;
    for (ClusterHealth::Member& member : health.members) {
      const NodeId id = member.row.id;
      const bool votes = std::ranges::binary_search(replicas.voters, id);
      const bool in_sync = is_led && !member.down && std::ranges::binary_search(replicas.in_sync, id);
      member.leads += is_led && leadership.leader == id ? 1 : 0;
      member.votes += votes ? 1 : 0;
      member.in_sync += in_sync ? 1 : 0;
      sound_voters += votes && in_sync ? 1 : 0;
      lacks |= !in_sync && member.row.state == NodeState::member;
    }
    ++health.groups;
    health.without_leader += is_led ? 0 : 1;
    health.without_failover += sound_voters < replicas.voters.size() / 2 + 2 ? 1 : 0;
    health.lacking_replicas += lacks ? 1 : 0;
    health.whole &= !lacks && replicas.voters.size() == wanted_voters;
  }
  return health;
}

}  // namespace sluice::broker
