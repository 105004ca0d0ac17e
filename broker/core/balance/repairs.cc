// Finds places for the replicas that must be made: for nodes that are dead or leave, for zones, and for new groups.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "broker/core/balance/goals.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostReplicasAShard = 16, kMostNewGroupsAtOnce = 64;

/// The best node that `fits` for another replica of the group; null: there is none.
template <class Fits>
Draft::Node* best_target(const Draft& draft, const Draft::Group& group, const Fits& fits) {
  const auto rank = [&](const Draft::Node& node) {
    const double data = group.bytes.in(Measure::data);
    // The hash mixes the sets of members, so that many nodes share the work of one that dies.
    return std::tuple(!node.is_well(), node.shunned, !group.has_voter(node), node.drained,
                      data == 0 ? 0 : (node.data + data / 2) / node.capacity,
                      (static_cast<double>(node.groups.size()) + 0.5) / node.capacity,
                      node.on_shards[node.shard_of(group)], spread_hash(group.id.value * kMostGroups + node.place));
  };
  Draft::Node* best = nullptr;
  for (Draft::Node* const node : draft.sharing())
    if (!group.has(*node) && fits(*node) && (best == nullptr || rank(*node) < rank(*best))) best = node;
  return best;
}

/// The most zones that the group can have with another node in the place of `from`, which may be null.
std::size_t reachable_zones(const Draft& draft, const Draft::Group& group, const Draft::Node* from) {
  std::size_t most = 0;
  for (const Draft::Node* const node : draft.sharing())
    if (!group.has(*node)) most = std::max(most, group.zones(from, node));
  return most;
}

/// Plans the move, or says why it has no place. Returns whether it has one.
bool move_away(Draft& draft, Draft::Group& group, Draft::Node& from, MoveReason reason, double limit) {
  const std::size_t zones = reachable_zones(draft, group, &from);
  const auto keeps_zones = [&](const Draft::Node& node) { return group.zones(&from, &node) == zones; };
  const auto fits = [&](const Draft::Node& node) { return keeps_zones(node) && draft.has_room(node, group, limit); };
  if (Draft::Node* const to = best_target(draft, group, fits)) {
    draft.move(group, from, *to, reason);
    return true;
  }
  std::string why = fmt::format("No other node can take group {}. Let another node join.", group.id.value);
  if (const Draft::Node* const full = best_target(draft, group, keeps_zones)) {
    const auto is_elsewhere = [&](const Draft::Node& node) { return keeps_zones(node) && node.zone != full->zone; };
    const bool needs_zone = !full->zone.empty() && best_target(draft, group, is_elsewhere) == nullptr;
    why = fmt::format(
        "No node{} has space for the {} of group {}. The disk of node {} would be {:.0f} % full, and the limit is "
        "{:.0f} %. Free some space, or let another node join.",
        needs_zone ? " in zone " + full->zone : "", size_text(group.facts->bytes), group.id.value, full->id.value,
        100 * full->fullness(full->arriving_bytes + group.facts->bytes), 100 * limit);
  }
  draft.moves.push_back({&group, &from, nullptr, reason, {}, std::move(why)});
  return false;
}

bool place_founders(Draft& draft, Draft::Group& group) {
  while (group.members.size() < kMostVoters) {
    const std::size_t zones = reachable_zones(draft, group, nullptr);
    Draft::Node* const founder = best_target(draft, group, [&](const Draft::Node& node) {
      return group.zones(nullptr, &node) == zones && node.on_shards[node.shard_of(group)] < kMostReplicasAShard &&
             node.is_well() && draft.has_room(node, group, kFullForBalance);
    });
    if (founder == nullptr) return false;
    draft.add(group, *founder);
  }
  return true;
}

}  // namespace

void fill_group(Draft& draft, Draft::Group& group) {
  while (group.members.size() < kMostVoters) {
    const std::size_t zones = reachable_zones(draft, group, nullptr);
    Draft::Node* const next =
        best_target(draft, group, [&](const Draft::Node& node) { return group.zones(nullptr, &node) == zones; });
    if (next == nullptr) return;
    draft.add(group, *next);
  }
}

void replace_replicas(Draft& draft) {
  for (const bool down : {true, false}) {
    for (Draft::Node& node : draft.nodes) {
      if (!node.replaced || node.down != down) continue;
      std::vector<Draft::Group*> largest_first = node.groups;
      std::ranges::sort(largest_first, {},
                        [](const auto* group) { return std::pair(-group->bytes.amount, group->id); });
      for (Draft::Group* const group : largest_first)
        move_away(draft, *group, node, node.leaving ? MoveReason::removal : MoveReason::dead_node, kFullForRepair);
      if (!node.leaving && !node.zone.empty() && draft.wanted_zones() < kMostVoters &&
          std::ranges::count(draft.sharing(), node.zone, &Draft::Node::zone) == 0)
        draft.note(fmt::format("Zone {} has no live node. Other zones take its replicas until it has one.", node.zone));
    }
  }
}

void redirect_stuck_moves(Draft& draft) {
  // The problem is visible for a while first.
  const Millis patience = draft.facts.options.stuck_after * 6 / 5;
  for (Draft::Group& group : draft.groups) {
    if (group.facts->stalled_for < patience || group.moves != 1) continue;
    const MoveReason reason = group.facts->row->reason;
    const double limit = reason == MoveReason::bytes || reason == MoveReason::zone ? kFullForBalance : kFullForRepair;
    const bool has_faulty_target = std::ranges::any_of(
        group.members, [&](const Draft::Node* node) { return !group.has_voter(*node) && !node->is_well(); });
    for (const NodeId id : group.facts->incoming()) {
      Draft::Node* const stuck = draft.find(id);
      if (stuck == nullptr || !group.has(*stuck) || (has_faulty_target && stuck->is_well())) continue;
      const auto fits = [&](const Draft::Node& node) {
        return node.is_well() && !node.shunned && group.zones(stuck, &node) >= group.zones() &&
               draft.has_room(node, group, limit);
      };
      Draft::Node* to =
          best_target(draft, group, [&](const auto& node) { return fits(node) && !group.has_voter(node); });
      if (to == nullptr) to = best_target(draft, group, fits);  // the replica stays where it was
      if (to == nullptr) continue;
      draft.move(group, *stuck, *to, reason).gives_up = true;
      break;
    }
  }
}

void spread_over_zones(Draft& draft) {
  for (Draft::Group& group : draft.groups) {
    if (group.members.size() < kMostVoters || std::ranges::any_of(group.members, &Draft::Node::replaced)) continue;
    while (group.zones() < draft.wanted_zones()) {
      Draft::Node* const from = std::ranges::max(group.members, {}, [&](const Draft::Node* node) {
        return std::tuple(group.zones(node), !group.facts->keeps_leader || node->id != group.facts->leader,
                          group.bytes.changes_in(Measure::data) ? node->data / node->capacity : 0,
                          static_cast<double>(node->groups.size()) / node->capacity);
      });
      if (!move_away(draft, group, *from, MoveReason::zone, kFullForBalance)) break;
    }
  }
}

bool add_groups(Draft& draft) {
  std::size_t wanted_replicas = 0;
  for (const Draft::Node* const node : draft.sharing()) wanted_replicas += kGroupsAShard * node->shards;
  const std::size_t before = draft.groups.size();
  const std::size_t most = std::min<std::size_t>(before + kMostNewGroupsAtOnce, kMostGroups - 1);
  while (draft.groups.size() < most && draft.groups.size() * kMostVoters < wanted_replicas) {
    Draft::Group& group = draft.add_group();
    if (place_founders(draft, group)) continue;
    while (!group.members.empty()) draft.drop(group, *group.members.back());
    draft.groups.pop_back();
    break;
  }
  return draft.groups.size() > before;
}

}  // namespace sluice::broker
