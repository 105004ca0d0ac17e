#include "broker/service/cluster/node_reports.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace sluice::broker {

NodeReports::NodeReports(ServiceContext& context, Claimed claimed) : context_(context), claimed_(std::move(claimed)) {
  context.offer(*this);
}

void NodeReports::lead(RaftGroupId group, const LedGroup* led) {
  led != nullptr ? void(led_.insert_or_assign(group, *led)) : void(led_.erase(group));
  if (context_.nodes != nullptr) context_.nodes->announce();
  if (context_.id == kFirstShard) return;
  context_.post_to<NodeReports>(kFirstShard, [group, copy = led != nullptr ? std::optional(*led) : std::nullopt](
                                                 NodeReports& first) { first.lead(group, copy ? &*copy : nullptr); });
}

const LedGroup* NodeReports::led(RaftGroupId group) const {
  const auto found = led_.find(group);
  return found == led_.end() ? nullptr : &found->second;
}

void NodeReports::begin_stop() {
  stopping_.insert(context_.options.node);
  if (context_.nodes != nullptr) context_.nodes->announce();
}

NodeReport NodeReports::report() const {
  NodeReport report{{}, is_stopping(context_.options.node), context_.view.faults(context_.options.node)};
  for (const auto& [group, led] : led_) report.groups.push_back(led);
  return report;
}

void NodeReports::take_report(NodeId node, NodeReport report) {
  std::erase_if(report.groups, [&](const LedGroup& led) {
    return led.group.value >= kMostGroups || (!report.is_whole() && context_.shard_of(led.group) != context_.id);
  });
  if (!report.is_whole()) return take_part(node, report);
  std::vector<NodeReport> parts(context_.shard_count, NodeReport{{}, report.stopping});
  for (LedGroup& led : report.groups) parts[context_.shard_of(led.group).value].groups.push_back(std::move(led));
  for (std::uint32_t shard = 1; shard < context_.shard_count; ++shard)
    context_.post_to<NodeReports>(
        ShardId(shard), [node, part = std::move(parts[shard])](NodeReports& there) { there.take_part(node, part); });
  take_part(node, parts.front());
}

void NodeReports::take_part(NodeId node, const NodeReport& part) {
  part.stopping ? void(stopping_.insert(node)) : void(stopping_.erase(node));
  part.is_whole() ? void(whole_.insert(node)) : void(whole_.erase(node));
  std::set<RaftGroupId>& groups = elsewhere_[node];
  for (const RaftGroupId group : std::exchange(groups, {})) {
    if (!part.covers(group))
      groups.insert(group);
    else if (std::ranges::find(part.groups, group, &LedGroup::group) == part.groups.end())
      claimed_(node, group, nullptr);
  }
  for (const LedGroup& led : part.groups) {
    groups.insert(led.group);
    claimed_(node, led.group, &led);
  }
}

NodeId NodeReports::third_to(NodeId node) const {
  if (!has_first_link(node)) return {};
  const ClusterView& view = context_.view;
  const auto third = std::ranges::find_if(whole_, [&](NodeId other) {
    return other != node && view.nodes().contains(other) && !view.faults(other).unlinked.contains(node) &&
           !view.faults(context_.options.node).unlinked.contains(other);
  });
  return third == whole_.end() ? NodeId() : *third;
}

}  // namespace sluice::broker
