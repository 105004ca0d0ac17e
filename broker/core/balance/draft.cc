#include "broker/core/balance/draft.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace sluice::broker {

double Draft::Node::fullness(std::uint64_t more_bytes) const {
  const auto used = static_cast<double>(used_bytes);
  return (used + static_cast<double>(more_bytes)) / std::max(1.0, used + static_cast<double>(free_bytes));
}

std::size_t Draft::Group::zones(const Node* from, const Node* to) const {
  std::size_t count = to != nullptr ? 1 : 0;
  for (auto member = members.begin(); member != members.end(); ++member) {
    const auto is_beside = [&](const Node* other) {
      return other != nullptr && other != from && other->zone_number == (*member)->zone_number;
    };
    if (*member != from && !is_beside(to) && std::none_of(members.begin(), member, is_beside)) ++count;
  }
  return count;
}

Draft::Draft(const ClusterFacts& known) : facts(known), controller{kControllerGroup, &known.groups.at(0)} {
  take_nodes();
  for (std::uint32_t id = 1; id < facts.groups.size(); ++id) groups.push_back({RaftGroupId(id), &facts.groups[id]});
  weigh(&Group::bytes, &ClusterFacts::Group::bytes, facts.options.least_bytes);
  weigh(&Group::load, &ClusterFacts::Group::load, facts.options.least_load);
  take_members(controller);
  for (Group& group : groups) take_members(group);
  find_replaced();
}

void Draft::take_nodes() {
  double disks = 0, reported = 0;
  for (const ClusterFacts::Node& known : facts.nodes) {
    Node& node = nodes.emplace_back(Node{known});
    node.place = node.zone_number = nodes.size() - 1;
    if (!node.zone.empty()) node.zone_number = std::ranges::find(nodes, node.zone, &Node::zone)->place;
    node.shards = std::clamp(node.shards, 1U, kMostShards);
    node.on_shards.resize(node.shards);
    member_count_ += node.stays() ? 1 : 0;
    if (node.disk_bytes == 0) continue;
    disks += static_cast<double>(node.disk_bytes);
    ++reported;
    if (!node.down) least_fullness_ = std::min(least_fullness_, node.fullness());
  }
  for (Node& node : nodes)
    if (node.disk_bytes != 0) node.capacity = static_cast<double>(node.disk_bytes) * reported / disks;
}

/// Tiny groups can't even anything out. Weighing them would only herd them onto the lightest nodes.
void Draft::weigh(GroupWeight Group::* weight, std::uint64_t ClusterFacts::Group::* amount, std::uint64_t least) {
  constexpr double kTinyShareOfMean = 0.125;
  double sum = 0;
  for (Group& group : groups) {
    sum += (group.*weight).amount = std::max(1.0, static_cast<double>(std::max(group.facts->*amount, least)));
    (group.*weight).in_use = group.facts->has_topics || group.facts->*amount > least;
  }
  for (Group& group : groups)
    (group.*weight).matters = (group.*weight).amount * static_cast<double>(groups.size()) >= kTinyShareOfMean * sum;
}

void Draft::take_members(Group& group) {
  const ClusterFacts::Group& known = *group.facts;
  const std::vector<NodeId>& ids = known.row ? known.row->members : known.replicas.voters;
  for (const NodeId id : ids)
    if (Node* const node = find(id); node != nullptr && (known.row || group.members.size() < kMostVoters))
      add(group, *node);
  if (ids.empty()) return;
  Node* const preferred = find(known.row ? known.row->preferred : preferred_leader(group.id, ids));
  if (preferred != nullptr && group.has(*preferred)) prefer(group, preferred);
  group.moves = known.is_moving() ? 1 : 0;
  for (const NodeId id : known.incoming())
    if (Node* const node = find(id); node != nullptr && group.id != kControllerGroup)
      node->arriving_bytes += known.bytes - std::min(known.bytes, known.copied_bytes);
}

void Draft::find_replaced() {
  // A node that was replaced earlier says nothing about the network, and holds nothing up.
  const auto is_gone = [this](const Node& node) {
    return node.down && node.groups.empty() && !std::ranges::binary_search(facts.state.members, node.id);
  };
  std::size_t counted = 0, down = 0;
  for (const Node& node : nodes) {
    if (!node.stays() || is_gone(node)) continue;
    ++counted;
    down += node.down ? 1 : 0;
  }
  std::set<std::size_t> zones;
  for (Node& node : nodes) {
    node.replaced = node.leaving || (node.dead && !node.drained && 3 * down < counted);
    node.shares = node.stays() && !node.replaced && !is_gone(node);
    if (!node.shares) continue;
    sharing_.push_back(&node);
    zones.insert(node.zone_number);
    if (node.dead && counted > kMostVoters)
      note(fmt::format("Node {0} is not replaced, because {1}. `sluice node remove {0}` replaces it anyway.",
                       node.id.value, node.drained ? "it is drained" : "a third of the nodes or more are down"));
  }
  wanted_zones_ = std::min(zones.size(), kMostVoters);
}

Draft::Node* Draft::find(NodeId id) {
  const auto at = std::ranges::lower_bound(nodes, id, {}, &Node::id);
  return at != nodes.end() && at->id == id ? &*at : nullptr;
}

bool Draft::has_room(const Node& node, const Group& group, double limit) const {
  const bool has_copy =
      group.has_voter(node) || (!group.facts->row && std::ranges::binary_search(group.facts->replicas.all, node.id));
  const std::uint64_t more = node.arriving_bytes + group.facts->bytes;
  if (has_copy || node.disk_bytes == 0 || node.fullness(more) <= limit) return true;
  // If no disk is emptier, as on a shared file system, a nearly empty group makes nothing worse.
  return group.facts->bytes < facts.options.least_bytes && more < node.free_bytes / 20 &&
         node.fullness() <= least_fullness_ + 0.01;
}

Draft::Group& Draft::add_group() {
  return groups.emplace_back(Group{RaftGroupId(static_cast<std::uint32_t>(groups.size() + 1)), &new_group_});
}

void Draft::add(Group& group, Node& node) {
  group.members.insert(std::ranges::lower_bound(group.members, &node), &node);
  if (group.id == kControllerGroup) return;
  node.groups.push_back(&group);
  node.data += group.bytes.in(Measure::data);
  ++node.on_shards[node.shard_of(group)];
}

void Draft::drop(Group& group, Node& node) {
  std::erase(group.members, &node);
  if (group.preferred == &node) prefer(group, nullptr);
  if (group.id == kControllerGroup) return;
  std::erase(node.groups, &group);
  node.data -= group.bytes.in(Measure::data);
  --node.on_shards[node.shard_of(group)];
}

void Draft::prefer(Group& group, Node* node) {
  if (group.preferred != nullptr) --group.preferred->leads;
  group.preferred = node;
  if (node != nullptr) ++node->leads;
}

void Draft::choose_preferred(Group& group) {
  if (group.members.empty()) return;
  const bool keeps_leader = group.facts->keeps_leader || group.id == kControllerGroup;
  prefer(group, std::ranges::min(group.members, {}, [&](const Node* node) {
           return std::tuple(!node->can_lead(), !keeps_leader || node->id != group.facts->leader,
                             (static_cast<double>(node->leads) + 0.5) / node->shards);
         }));
}

Draft::Move& Draft::move(Group& group, Node& from, Node& to, MoveReason reason) {
  drop(group, from);
  add(group, to);
  if (!group.has_voter(to)) to.arriving_bytes += group.facts->bytes;
  if (group.preferred == nullptr) choose_preferred(group);
  ++group.moves;
  return moves.emplace_back(Move{&group, &from, &to, reason, (group.preferred != nullptr ? *group.preferred : to).id});
}

void Draft::note(std::string sentence) {
  if (std::ranges::find(notes, sentence) == notes.end()) notes.push_back(std::move(sentence));
}

}  // namespace sluice::broker
