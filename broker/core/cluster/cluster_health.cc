#include "broker/core/cluster/cluster_health.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "broker/core/balance/controller_voters.h"
#include "broker/core/cluster/levels.h"

namespace sluice::broker {
namespace {

/// Then no node can take the group over, and serve the records that its leader can't read.
bool is_damaged_everywhere(const ClusterView& view, RaftGroupId group, NodeId self) {
  const std::vector<NodeId> voters = view.replicas(group, self).voters;
  return voters.size() > 1 &&
         std::ranges::all_of(voters, [&](NodeId node) { return view.faults(node).damaged.contains(group); });
}

void describe_damaged_groups(const ClusterView& view, NodeId self, ClusterHealth& health) {
  for (const auto& [group, leadership] : view.groups()) {
    if (!view.faults(leadership.leader).damaged.contains(group) || !is_damaged_everywhere(view, group, self)) continue;
    health.faults.push_back(
        {leadership.leader, "all_replicas_damaged",
         fmt::format("All replicas of group {} are damaged, so some records are not served. If this lasts, restore a "
                     "backup, or give them up with `sluice topic trim TOPIC --damaged`.",
                     group.value)});
    return;
  }
}

void describe_full_groups(const ClusterView& view, NodeId self, ClusterHealth& health) {
  const auto first = std::ranges::find(health.faults, "disk_full", &ClusterHealth::Fault::code);
  if (first == health.faults.end()) return;
  const auto count =
      std::ranges::count_if(view.groups(), [&](const auto& group) { return lacks_space(view, group.first, self); });
  if (count == 0) return;
  const bool lacks_leader = std::ranges::any_of(view.groups(), [](const auto& group) { return !group.second.ready; });
  health.faults.push_back(
      {first->node, "groups_without_space",
       fmt::format("{} of {} groups refuse records, because too few of their replicas have room. "
                   "`sluice topic delete` {} space.",
                   count, view.groups().size(), lacks_leader ? "frees" : "and `sluice topic trim` free")});
}

void describe_faults(const ClusterView& view, NodeId node, std::vector<ClusterHealth::Fault>& all) {
  const NodeFaults& faults = view.faults(node);
  const bool has_sound_copies =
      std::ranges::none_of(faults.damaged, [&](RaftGroupId group) { return is_damaged_everywhere(view, group, node); });
  if (faults.disk_full)
    all.push_back({node, "disk_full", fmt::format("The disk of node {} is full. Make room on it.", node.value)});
  if (faults.disk_slow)
    all.push_back({node, "disk_slow",
                   fmt::format("The disk of node {} hangs, or takes more than a second for a sync.", node.value)});
  if (!faults.damaged.empty())
    all.push_back({node, "partitions_stopped",
                   fmt::format("Node {} has damaged files, which its log names{}.", node.value,
                               has_sound_copies ? fmt::format(": {}", kRepairAdvice) : "")});
  if (const auto ahead = faults.clock_ahead.count(); ahead != 0)
    all.push_back({node, "clock_wrong",
                   fmt::format("The clock of node {} is {} min {} the cluster's.", node.value, std::abs(ahead),
                               ahead > 0 ? "ahead of" : "behind")});
}

bool is_link_broken(const ClusterView& view, NodeId one, NodeId other) {
  return view.faults(one).unlinked.contains(other) || view.faults(other).unlinked.contains(one);
}

/// A fault of the network can break a thousand links among 64 nodes.
void describe_links(const ClusterView& view, ClusterHealth& health) {
  constexpr std::size_t kMostNamed = 6;
  std::size_t broken = 0;
  for (const ClusterHealth::Member& one : health.members)
    for (const ClusterHealth::Member& other : health.members)
      if (one.row.id < other.row.id && one.state() == "up" && other.state() == "up" &&
          is_link_broken(view, one.row.id, other.row.id) && ++broken <= kMostNamed)
        health.faults.push_back(
            {one.row.id, "link_broken",
             fmt::format("The link between nodes {} and {} is broken.", one.row.id.value, other.row.id.value)});
  if (broken > kMostNamed) health.faults.back().text += fmt::format(" In all, {} links are broken.", broken);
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

bool is_sound_replica(const ClusterView& view, RaftGroupId group, const GroupReplicas& replicas, NodeId node) {
  return std::ranges::binary_search(replicas.in_sync, node) && !view.is_down(node) &&
         view.faults(node).can_serve(group);
}

/// Adds the groups to a ClusterHealth that has its members.
class HealthOfGroups {
 public:
  HealthOfGroups(const ClusterView& view, ClusterHealth& health)
      : view_(view), health_(health), members_(view.member_count()) {
    const auto names_zone = [](const ClusterHealth::Member& one) { return !one.row.zone.empty(); };
    if (members_ < kMostVoters || std::ranges::none_of(health.members, names_zone)) return;
    for (const ClusterHealth::Member& member : health.members) {
      const NodeInfo& row = member.row;
      // The name of a zone has no space.
      zone_of_[row.id] = row.zone.empty() ? fmt::format("of node {}", row.id.value) : row.zone;
      if (row.state == NodeState::member && !row.joining()) ++health.zones[zone_of_[row.id]];
    }
  }

  void add(RaftGroupId group, const GroupReplicas& replicas) {
    const GroupLeadership leadership = view_.leadership(group);
    const bool is_led = leadership.ready && !view_.is_down(leadership.leader);
    const bool lacks = count_replicas(group, replicas, is_led ? leadership.leader : NodeId());
    const std::vector<NodeId> sound = is_led ? sound_voters(view_, group, replicas) : std::vector<NodeId>();
    const std::size_t voters = replicas.voters.size(), wanted = wanted_voters(group);
    ++health_.groups;
    if (const GroupRow* const row = view_.group_row(group); row != nullptr && row->restart) {
      health_.closed_groups += row->is_closed() ? 1 : 0;
      health_.restarted_alone += !row->is_closed() && voters < wanted ? 1 : 0;
    }
    if (sound.size() < kMostVoters && is_newly_founded(view_, group)) return;
    const auto may_die = [&](NodeId node) {
      return outlives(view_, sound, voters, [node](NodeId other) { return other == node; });
    };
    health_.without_leader += is_led ? 0 : 1;
    health_.without_failover += is_led && std::ranges::all_of(replicas.voters, may_die) ? 0 : 1;
    health_.lacking_replicas += lacks ? 1 : 0;
    // A move has a further voter for a moment.
    health_.whole &= !lacks && sound.size() == voters && (wanted == 1 ? voters == 1 : voters >= wanted);
    if (!zone_of_.empty()) count_zones(replicas.voters, sound, wanted);
  }

 private:
  std::size_t wanted_voters(RaftGroupId group) const {
    if (members_ < kMostVoters) return 1;
    if (group != kControllerGroup || view_.level() < kLevelOfGroupRows) return kMostVoters;
    std::vector<std::string_view> zones;
    for (const ClusterHealth::Member& member : health_.members)
      if (member.row.state == NodeState::member) zones.emplace_back(member.row.zone);
    return controller_voters(zones);
  }

  /// Returns whether the group lacks a replica. Each of up to three members should have it, even before a row says so.
  bool count_replicas(RaftGroupId group, const GroupReplicas& replicas, NodeId leader) {
    const GroupRow* const row = group == kControllerGroup ? nullptr : view_.group_row(group);
    const bool needs_only_voters = row != nullptr && replicas.voters.size() >= kMostVoters;
    bool lacks = false;
    for (ClusterHealth::Member& member : health_.members) {
      const NodeId id = member.row.id;
      const bool stays = member.row.state == NodeState::member;
      const bool votes = std::ranges::binary_search(replicas.voters, id);
      if (!votes && row != nullptr && !row->names(id) && (!stays || members_ > kMostVoters)) continue;
      const bool in_sync = leader != NodeId() && is_sound_replica(view_, group, replicas, id);
      ++member.replicas;
      member.leads += leader == id ? 1 : 0;
      member.votes += votes ? 1 : 0;
      member.in_sync += in_sync ? 1 : 0;
      member.replaced &= group == kControllerGroup;
      lacks |= !in_sync && !member.replaced && (votes || (stays && !needs_only_voters));
    }
    return lacks;
  }

  void count_zones(const std::vector<NodeId>& voters, const std::vector<NodeId>& sound, std::size_t wanted) {
    const std::size_t zones = health_.zones.size();
    const std::size_t allowed = zones >= kMostVoters ? wanted / 2 : wanted + 1 - zones;
    bool stops = false, breaks = false;
    for (const NodeId voter : voters) {
      const auto is_beside = [&](NodeId other) { return zone_of_[other] == zone_of_[voter]; };
      stops |= !outlives(view_, sound, voters.size(), is_beside);
      breaks |= std::cmp_greater(std::ranges::count_if(voters, is_beside), allowed);
    }
    health_.without_zone_failover += stops ? 1 : 0;
    health_.breaking_zones += breaks && voters.size() == wanted ? 1 : 0;
  }

  const ClusterView& view_;
  ClusterHealth& health_;
  const std::size_t members_;
  std::map<NodeId, std::string> zone_of_;
};

}  // namespace

bool is_newly_founded(const ClusterView& view, RaftGroupId group) {
  const GroupRow* const row = view.group_row(group);
  return row != nullptr && row->first && view.partitions_in(group) == 0 &&
         std::ranges::none_of(row->members, [&](NodeId node) { return view.is_down(node); });
}

std::vector<NodeId> sound_voters(const ClusterView& view, RaftGroupId group, const GroupReplicas& replicas) {
  std::vector<NodeId> sound = replicas.voters;
  std::erase_if(sound, [&](NodeId node) { return !is_sound_replica(view, group, replicas, node); });
  return sound;
}

bool lacks_space(const ClusterView& view, RaftGroupId group, NodeId self) {
  const GroupReplicas replicas = view.replicas(group, self);
  const auto is_full = [&](NodeId node) { return view.faults(node).disk_full && !view.is_down(node); };
  // A damaged replica still stores new records.
  const auto takes_records = [&](NodeId node) {
    return !view.faults(node).disk_full && !view.is_down(node) &&
           (std::ranges::binary_search(replicas.in_sync, node) || view.faults(node).damaged.contains(group));
  };
  return group != kControllerGroup && std::ranges::any_of(replicas.voters, is_full) &&
         2 * std::ranges::count_if(replicas.voters, takes_records) <= std::ssize(replicas.voters);
}

bool outlives(const ClusterView& view, const std::vector<NodeId>& sound, std::size_t voters,
              const std::function<bool(NodeId)>& is_lost) {
  return std::ranges::any_of(sound, [&](NodeId leader) {
    const auto follows = [&](NodeId other) { return !is_lost(other) && !is_link_broken(view, leader, other); };
    return !is_lost(leader) && std::cmp_greater(std::ranges::count_if(sound, follows), voters / 2);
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
    if (row.state != NodeState::removed)
      health.members.push_back(
          {.row = row, .down = view.is_down(id), .replaced = view.is_down(id) && view.group_rows().size() > 1});
  for (const ClusterHealth::Member& member : health.members)
    if (!member.down) describe_faults(view, member.row.id, health.faults);
  describe_damaged_groups(view, self, health);
  describe_full_groups(view, self, health);
  describe_links(view, health);
  describe_clones(view, health);
  health.whole = !health.members.empty() && health.faults.empty() && view.node_rows().size() >= view.founders() &&
                 std::ranges::all_of(health.members, [](const auto& member) { return member.state() == "up"; });
  // The controller's group comes last, because the others show which nodes were replaced.
  HealthOfGroups groups(view, health);
  for (const auto& [group, leadership] : view.groups())
    if (group != kControllerGroup) groups.add(group, view.replicas(group, self));
  if (view.groups().contains(kControllerGroup)) groups.add(kControllerGroup, view.replicas(kControllerGroup, self));
  return health;
}

}  // namespace sluice::broker
