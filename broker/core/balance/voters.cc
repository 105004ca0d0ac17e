// The members of groups in a small cluster, and the voters of the controller's group.
#include <algorithm>
#include <tuple>

#include "broker/core/balance/controller_voters.h"
#include "broker/core/balance/goals.h"

namespace sluice::broker {

void name_all_members(Draft& draft, Draft::Group& group) {
  if (draft.member_count() == 0) return;
  const bool had_three = group.members.size() >= kMostVoters;
  const auto coming = static_cast<std::size_t>(std::ranges::count(draft.nodes, false, &Draft::Node::leaving));
  for (Draft::Node& node : draft.nodes)
    if (node.stays() && !group.has(node)) draft.add(group, node);

  // A node that leaves keeps its place for a successor that is still joining.
  const std::size_t wanted = had_three && coming >= kMostVoters ? kMostVoters : draft.member_count();
  while (group.members.size() > wanted)
    draft.drop(group, *std::ranges::min(group.members, {},
                                        [](const Draft::Node* node) { return std::pair(node->stays(), !node->down); }));

  if (group.members.size() < kMostVoters) {
    Draft::Node* const leader = draft.find(group.facts->leader);
    if (leader != nullptr && group.has(*leader)) draft.prefer(group, leader);
  } else if (!had_three) {
    std::vector<NodeId> ids;
    for (const Draft::Node* const node : group.members) ids.push_back(node->id);
    draft.prefer(group, draft.find(preferred_leader(group.id, ids)));
  }
}

void choose_controller_voters(Draft& draft) {
  using Node = Draft::Node;
  Draft::Group& group = draft.controller;
  std::vector<Node*> spare;
  for (Node* const node : draft.sharing())
    if (node->is_well() && !group.has(*node)) spare.push_back(node);
  const auto in_zone_of = [&](const Node* node) {
    return std::ranges::count_if(
        group.members, [&](const Node* voter) { return !voter->replaced && voter->zone_number == node->zone_number; });
  };
  const auto is_stuck = [&](const Node* node) {
    return !group.has_voter(*node) && group.facts->stalled_for >= draft.facts.options.stuck_after && !node->is_well();
  };
  const auto best_spare = [&] {
    return std::ranges::min(spare, {}, [&](const Node* node) { return std::pair(in_zone_of(node), node->drained); });
  };
  const auto worst_voter = [&] {
    return std::ranges::max(group.members, {}, [&](const Node* node) {
      return std::tuple(node->leaving, node->replaced, is_stuck(node), node->down, in_zone_of(node),
                        node != group.preferred, node->id);
    });
  };
  const auto add_best = [&] {
    Node* const node = best_spare();
    std::erase(spare, node);
    draft.add(group, *node);
  };

  const auto staying = static_cast<std::size_t>(std::ranges::count_if(group.members, &Node::stays));
  std::vector<std::string_view> zones;
  for (const Node& node : draft.nodes)
    if (node.stays()) zones.emplace_back(node.zone);
  const std::size_t wanted = staying + spare.size() >= kMostControllerVoters ? controller_voters(zones) : kMostVoters;
  while (group.members.size() > wanted) draft.drop(group, *worst_voter());
  while (group.members.size() < wanted && !spare.empty()) add_best();
  while (!spare.empty()) {
    Node* const worst = worst_voter();
    const bool crowds_zone = group.moves == 0 && in_zone_of(worst) > in_zone_of(best_spare()) + 1;
    if (!worst->replaced && !is_stuck(worst) && !crowds_zone) break;
    draft.drop(group, *worst);
    add_best();
  }
}

}  // namespace sluice::broker
