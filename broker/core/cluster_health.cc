#include "broker/core/cluster_health.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>

namespace sluice::broker {
namespace {

void describe_faults(NodeId node, const NodeFaults& faults, std::vector<ClusterHealth::Fault>& all) {
  if (faults.disk_full)
    all.push_back({node, "disk_full", fmt::format("The disk of node {} is full. Make room on it.", node.value)});
  if (faults.disk_slow)
    all.push_back({node, "disk_slow",
                   fmt::format("The disk of node {} hangs, or takes more than a second for a sync.", node.value)});
  if (!faults.damaged.empty())
    all.push_back({node, "partitions_stopped",
                   fmt::format("Node {} has damaged files, which its log names: {}.", node.value, kRejoinAdvice)});
  if (const auto ahead = faults.clock_ahead.count(); ahead != 0)
    all.push_back({node, "clock_wrong",
                   fmt::format("The clock of node {} is {} min {} the cluster's.", node.value, std::abs(ahead),
                               ahead > 0 ? "ahead of" : "behind")});
}

bool is_link_broken(const ClusterView& view, NodeId one, NodeId other) {
  return view.faults(one).unlinked.contains(other) || view.faults(other).unlinked.contains(one);
}

void describe_links(const ClusterView& view, ClusterHealth& health) {
  for (const ClusterHealth::Member& one : health.members)
    for (const ClusterHealth::Member& other : health.members)
      if (one.row.id < other.row.id && one.state() == "up" && other.state() == "up" &&
          is_link_broken(view, one.row.id, other.row.id))
        health.faults.push_back(
            {one.row.id, "link_broken",
             fmt::format("The link between nodes {} and {} is broken.", one.row.id.value, other.row.id.value)});
}

void describe_clones(const ClusterView& view, ClusterHealth& health) {
  NodeFaults told;
  for (const ClusterHealth::Member& member : health.members)
    if (!member.down) told.add(view.faults(member.row.id));
  for (const NodeId node : told.cloned)
    health.faults.push_back({node, "node_cloned",
                             fmt::format("A second process has tried to be node {}, and was ended. One of the two has "
                                         "a copy of the other's data directory.",
                                         node.value)});
}

}  // namespace

bool are_linked(const ClusterView& view, const std::vector<NodeId>& nodes) {
  return std::ranges::none_of(nodes, [&](NodeId one) {
    return std::ranges::any_of(nodes, [&](NodeId other) { return is_link_broken(view, one, other); });
  });
}

std::string_view ClusterHealth::Member::state() const {
  if (row.state != NodeState::member) return "leaving";
  if (row.joining()) return "joining";
  return down ? "down" : "up";
}

ClusterHealth health_of(const ClusterView& view, NodeId self) {
  ClusterHealth health;
  for (const auto& [id, row] : view.node_rows())
    if (row.state != NodeState::removed) health.members.push_back({row, view.is_down(id)});
  for (const ClusterHealth::Member& member : health.members)
    if (!member.down) describe_faults(member.row.id, view.faults(member.row.id), health.faults);
  describe_links(view, health);
  describe_clones(view, health);
  const std::size_t wanted_voters = view.member_count() >= kMostVoters ? kMostVoters : 1;
  health.whole = !health.members.empty() && health.faults.empty() &&
                 std::ranges::all_of(health.members, [](const auto& member) { return member.state() == "up"; });
  for (const auto& [group, leadership] : view.groups()) {
    const GroupReplicas replicas = view.replicas(group, self);
    const bool is_led = leadership.ready && !view.is_down(leadership.leader);
    std::size_t sound_voters = 0;
    bool lacks = false;
    for (ClusterHealth::Member& member : health.members) {
      const NodeId id = member.row.id;
      const bool votes = std::ranges::binary_search(replicas.voters, id);
      const bool in_sync = is_led && !member.down && view.faults(id).can_serve(group) &&
                           std::ranges::binary_search(replicas.in_sync, id);
      member.leads += is_led && leadership.leader == id ? 1 : 0;
      member.votes += votes ? 1 : 0;
      member.in_sync += in_sync ? 1 : 0;
      sound_voters += votes && in_sync ? 1 : 0;
      lacks |= !in_sync && member.row.state == NodeState::member;
    }
    ++health.groups;
    health.without_leader += is_led ? 0 : 1;
    health.without_failover +=
        sound_voters < replicas.voters.size() / 2 + 2 || !are_linked(view, replicas.voters) ? 1 : 0;
    health.lacking_replicas += lacks ? 1 : 0;
    health.whole &= !lacks && replicas.voters.size() == wanted_voters;
  }
  return health;
}

}  // namespace sluice::broker
