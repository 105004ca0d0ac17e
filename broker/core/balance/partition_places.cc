// Chooses the groups of new partitions. cluster_view.h declares it.
#include <algorithm>
#include <set>
#include <tuple>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {
namespace {

/// A partition stays in its group for ever, so a short election does not rule a group out.
bool is_led_soon(const ClusterView& view, RaftGroupId group) {
  const GroupLeadership leadership = view.leadership(group);
  const GroupRow* const row = view.group_row(group);
  if (leadership.ready || row == nullptr) return true;
  if (row->first && leadership.term <= Term(1)) return false;
  const std::vector<NodeId> voters = view.replicas(group, NodeId()).voters;
  return 2 * std::ranges::count_if(voters, [&](NodeId node) { return view.is_down(node); }) < std::ssize(voters);
}

/// The groups that take partitions, each with the number that it has.
std::set<std::pair<std::size_t, RaftGroupId>> open_groups(const ClusterView& view, std::size_t planned) {
  std::set<std::pair<std::size_t, RaftGroupId>> led, others;
  for (const auto& [group, leadership] : view.groups())
    if (group != kControllerGroup) (is_led_soon(view, group) ? led : others).emplace(view.partitions_in(group), group);
  if (led.empty()) led.swap(others);
  for (; planned > 0 && !led.empty(); --planned) {
    auto emptiest = led.extract(led.begin());
    ++emptiest.value().first;
    led.insert(std::move(emptiest));
  }
  return led;
}

struct LeaderPlaces {
  std::size_t of_topic = 0;
  std::set<std::tuple<std::size_t, std::size_t, RaftGroupId>> groups;  ///< partitions of the topic, all partitions, id

  auto rank() const {
    const auto& [own, all, group] = *groups.begin();
    return std::tuple(own, of_topic, all, group);
  }
};

}  // namespace

std::vector<RaftGroupId> place_partitions(const ClusterView& view, std::size_t count,
                                          const std::vector<PartitionPlacement>& present, std::size_t planned) {
  std::map<RaftGroupId, std::size_t> of_topic;
  for (const PartitionPlacement& partition : present) ++of_topic[partition.group];
  std::map<NodeId, LeaderPlaces> leaders;
  for (const auto& [all, group] : open_groups(view, planned)) {
    const GroupRow* const row = view.group_row(group);
    LeaderPlaces& leader = leaders[row != nullptr ? row->preferred : NodeId()];
    leader.of_topic += of_topic[group];
    leader.groups.emplace(of_topic[group], all, group);
  }
  std::vector<RaftGroupId> chosen;
  while (chosen.size() < count && !leaders.empty()) {
    LeaderPlaces& leader =
        std::ranges::min_element(leaders, {}, [](const auto& one) { return one.second.rank(); })->second;
    const auto [own, all, group] = leader.groups.extract(leader.groups.begin()).value();
    leader.groups.emplace(own + 1, all + 1, group);
    ++leader.of_topic;
    chosen.push_back(group);
  }
  return chosen;
}

}  // namespace sluice::broker
