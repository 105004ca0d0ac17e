#include "broker/core/cluster/lasting_faults.h"

#include <algorithm>
#include <utility>

#include "broker/core/cluster/cluster_health.h"

namespace sluice::broker {
namespace {

bool is_of_link(const ClusterHealth::Fault& fault) { return fault.code == "link_broken"; }
bool is_absent_newcomer(const ClusterHealth::Member& member) { return member.down && member.row.joining(); }

}  // namespace

void LastingFaults::look(const ClusterHealth& health, const std::set<NodeId>& stopping) {
  const auto count = [](int& left, bool is_found, int looks) { left = is_found ? std::max(left - 1, 0) : looks; };
  // A node that returns gets some time to catch up.
  const bool are_all_up =
      std::ranges::none_of(health.members, [](const auto& one) { return one.down && !one.replaced; });
  count(leaderless_, health.without_leader > 0, kLooksOfHandOver);
  count(behind_, health.lacking_replicas > 0 && health.without_leader == 0 && are_all_up, kLooksOfStart);
  count(unlinked_, std::ranges::any_of(health.faults, is_of_link), kLooksOfStart);
  count(joining_, std::ranges::any_of(health.members, is_absent_newcomer), kLooksOfStart);
  count(starting_, !health.whole, 0);

  const auto before = std::exchange(restarts_, {});
  for (const ClusterHealth::Member& member : health.members) {
    const NodeId id = member.row.id;
    const auto known = before.find(id);
    const bool is_away = stopping.contains(id) || member.down || member.in_sync < member.replicas;
    if (known == before.end() || !is_away) continue;
    Restart& restart = restarts_[id] = known->second;
    // One look proves no crash, because the first report of a node arrives before the node counts as up.
    count(restart.crashed, member.down && !stopping.contains(id), kLooksOfHandOver);
    restart.left = restart.crashed == 0 ? Millis(0) : std::max(restart.left - kLookEvery, Millis(0));
  }
}

void LastingFaults::filter(ClusterHealth& health) const {
  for (ClusterHealth::Member& member : health.members) {
    if (joining_ > 0 && is_absent_newcomer(member)) member.down = member.replaced = false;
    const auto restart = restarts_.find(member.row.id);
    member.restarts = restart != restarts_.end() && restart->second.left > Millis(0);
  }
  // A node that stops in order has no group left when it is down. So these groups have lost their leader by a failure.
  const bool has_failure =
      std::ranges::any_of(health.members, [](const auto& one) { return one.down && !one.replaced; });
  if (leaderless_ > 0 && !has_failure) health.without_leader = 0;
  if (behind_ > 0) health.lacking_replicas = 0;
  // The successor of a full node hears its other follower a moment later.
  if (behind_ > 0 && !has_failure)
    std::erase_if(health.faults, [](const auto& fault) { return fault.code == "groups_without_space"; });
  if (unlinked_ > 0) std::erase_if(health.faults, is_of_link);
}

}  // namespace sluice::broker
