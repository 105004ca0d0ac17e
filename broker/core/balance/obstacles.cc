// Tells operators why a node can't be removed or drained, and why a cluster stays uneven.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/core/balance/goals.h"
#include "broker/core/balance/visible_notes.h"
#include "protocol/base/size_text.h"

namespace sluice::broker {

Result<void> check_removal(ClusterFacts facts, NodeId node) {
  const auto leaver = std::ranges::find(facts.nodes, node, &ClusterFacts::Node::id);
  if (leaver == facts.nodes.end() || !leaver->stays()) return {};
  const std::size_t zones = Draft(facts).wanted_zones();
  leaver->leaving = true;
  Draft draft(facts);
  if (draft.member_count() < kMostVoters) return {};  // remove_node() decides
  // A node that is down protects no zone any more.
  if (draft.wanted_zones() < zones && !leaver->down && draft.sharing().size() >= kMostVoters)
    return fail(Errc::invalid_argument,
                fmt::format("node {} is the last one in {}, and each group needs {} zones. Let another node join there "
                            "first. To give the zone up, stop the node and remove it then",
                            node.value, leaver->zone.empty() ? "its zone" : "zone " + leaver->zone, zones));
  replace_replicas(draft);
  for (const Draft::Move& move : draft.moves)
    if (move.to == nullptr && move.from->id == node)
      return fail(Errc::invalid_argument, fmt::format("the replicas of node {} have no place. {}", node.value,
                                                      move.blocked_by.substr(0, move.blocked_by.size() - 1)));
  return {};
}

Result<void> check_drain(const std::map<NodeId, NodeInfo>& nodes, const std::map<RaftGroupId, GroupRow>& groups,
                         NodeId node) {
  for (const auto& [group, row] : groups) {
    std::vector<std::int32_t> drained;
    for (const NodeId other : row.members)
      if (other != node && nodes.contains(other) && nodes.at(other).drained) drained.push_back(other.value);
    if (row.names(node) && !drained.empty() && drained.size() + 1 == row.members.size())
      return fail(Errc::invalid_argument, fmt::format("no other node could lead Raft group {}, because nodes {} are "
                                                      "drained; `sluice node drain {} --end` ends one drain",
                                                      group.value, fmt::join(drained, " and "), drained.front()));
  }
  return {};
}

void name_heavy_groups(Draft& draft) {
  if (draft.groups.empty() || draft.sharing().size() < kMostVoters) return;
  double bytes = 0, load = 0, shards = 0;
  for (const Draft::Group& group : draft.groups) {
    bytes += group.bytes.amount;
    load += group.load.amount;
  }
  for (const Draft::Node* const node : draft.sharing()) shards += node->shards;
  const auto cause = [](const std::string& partition) {
    return partition.empty() ? "" : fmt::format("{}{}.", kCauseOfImbalance, partition);
  };
  const auto& largest = *std::ranges::max_element(draft.groups, {}, [](const auto& one) { return one.bytes.amount; });
  if (largest.facts->bytes > draft.facts.options.least_bytes &&
      largest.bytes.amount * static_cast<double>(draft.sharing().size()) > (1 + kUnevenFrom) * kMostVoters * bytes)
    draft.note(fmt::format("Group {} has {}, which is more than a node's share.{}", largest.id.value,
                           size_text(largest.facts->bytes), cause(largest.facts->largest)));
  const auto& busiest = *std::ranges::max_element(draft.groups, {}, [](const auto& one) { return one.load.amount; });
  if (busiest.facts->load > draft.facts.options.least_load && busiest.load.amount * shards > (1 + kUnevenFrom) * load)
    draft.note(fmt::format("Group {} has a load of {} a second, which is more than a shard's share.{}",
                           busiest.id.value, size_text(busiest.facts->load), cause(busiest.facts->busiest)));
}

}  // namespace sluice::broker
