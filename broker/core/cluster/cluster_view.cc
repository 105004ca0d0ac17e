// Keeps the view of the cluster. cluster_rows.cc has the values of the rows.
#include "broker/core/cluster/cluster_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include "broker/core/topics/topic_defaults.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kNodePrefix = "node/";

/// The id in `node/ID`, written as node_row_key() writes it.
std::optional<NodeId> node_of_key(std::string_view key) {
  const std::string_view digits = key.substr(kNodePrefix.size());
  std::int32_t id = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), id);
  if (error != std::errc{} || id < 1 || node_row_key(NodeId(id)) != key) return std::nullopt;
  return NodeId(id);
}

}  // namespace

Result<void> ClusterView::apply_row(std::string_view key, std::optional<std::string_view> value,
                                    std::uint64_t revision) {
  if (const auto topic = topic_of_row(key)) return apply_topic(*topic, value, revision);
  if (key.starts_with(kNodePrefix)) return apply_node(key, value);
  if (key.starts_with(kGroupRowKeys)) return apply_group(key, value, revision);
  if (key == kArchiveKey) archive_row_ = value.value_or("");
  if (key == kRecoveryKey) recovery_row_ = value.value_or("");
  if (key == kBalancePausedKey) balance_paused_ = value.has_value();
  if (key.starts_with(kDefaultKeys)) return apply_default(key.substr(kDefaultKeys.size()), value);
  if (key == kLevelKey && value) return decode_level_row(*value).map([this](std::uint32_t level) { level_ = level; });
  if (key == kEpochFloorKey) {
    std::int64_t floor = 0;
    if (value) {
      const Result<std::int64_t> number = decode_number_row(*value);
      if (!number) return fail(fmt::format("row {}", key), number.error());
      if (*number > std::numeric_limits<std::int32_t>::max()) {
        return fail(Errc::malformed, fmt::format("row {}: {} does not fit a leader epoch", key, *number));
      }
      floor = *number;
    }
    epoch_floor_ = floor;
    epoch_floor_revision_ = value ? revision : 0;
  }
  return queues_.apply_row(key, value, revision);
}

Result<void> ClusterView::apply_topic(std::string_view name, std::optional<std::string_view> value,
                                      std::uint64_t revision) {
  if (!value) {
    forget_topic(name);
    return {};
  }
  Result<TopicInfo> topic = decode_topic_row(name, *value);
  if (!topic) return fail(std::move(topic.error()));
  topic->revision = revision;
  const auto other = names_by_id_.find(topic->id);
  if (other != names_by_id_.end() && other->second != name) {
    return fail(Errc::malformed,
                fmt::format("the row of topic {} has the id {} of topic {}", name, topic->id.hex(), other->second));
  }
  forget_topic(name);
  count_partitions(*topic, true);
  names_by_id_.emplace(topic->id, name);
  topics_.emplace(name, *std::move(topic));
  return {};
}

void ClusterView::forget_topic(std::string_view name) {
  ++topics_revision_;
  const auto at = topics_.find(name);
  if (at == topics_.end()) return;
  count_partitions(at->second, false);
  names_by_id_.erase(at->second.id);
  topics_.erase(at);
}

void ClusterView::count_partitions(const TopicInfo& topic, bool more) {
  for (const std::vector<PartitionPlacement>* placements : {&topic.partitions, &topic.growing}) {
    for (const PartitionPlacement& placement : *placements) {
      const auto at = partitions_by_group_.try_emplace(placement.group).first;
      CHECK(more || at->second > 0);
      at->second += more ? 1U : static_cast<std::size_t>(-1);
      if (at->second == 0) partitions_by_group_.erase(at);
    }
    if (!topic.internal) partition_count_ += more ? placements->size() : 0 - placements->size();
  }
}

Result<void> ClusterView::apply_node(std::string_view key, std::optional<std::string_view> value) {
  const std::optional<NodeId> id = node_of_key(key);
  if (!id) return fail(Errc::malformed, fmt::format("row {} names no node", key.substr(0, 100)));
  if (!value) {
    node_rows_.erase(*id);
    list_nodes();
    return {};
  }
  Result<NodeInfo> node = decode_node_row(*value);
  if (!node) return fail(fmt::format("row {}", key), std::move(node.error()));
  if (node->id != *id) return fail(Errc::malformed, fmt::format("row {} holds node {}", key, node->id.value));
  node_rows_.insert_or_assign(*id, *std::move(node));
  list_nodes();
  return {};
}

Result<void> ClusterView::apply_group(std::string_view key, std::optional<std::string_view> value,
                                      std::uint64_t revision) {
  RaftGroupId group;
  std::from_chars(key.data() + kGroupRowKeys.size(), key.data() + key.size(), group.value);
  if (group.value >= kMostGroups || group_row_key(group) != key)
    return fail(Errc::malformed, fmt::format("row {} names no group", key.substr(0, 100)));
  if (!value) {
    group_rows_.erase(group);
    return {};
  }
  Result<GroupRow> row = decode_group_row(*value);
  if (!row) return fail(fmt::format("row {}", key), std::move(row.error()));
  row->revision = revision;
  group_rows_.insert_or_assign(group, *std::move(row));
  // A start brings the rows in the order of their keys.
  while (groups_.try_emplace(group).second && group != kControllerGroup) --group.value;
  return {};
}

const GroupRow* ClusterView::group_row(RaftGroupId group) const {
  const auto at = group_rows_.find(group);
  return at == group_rows_.end() ? nullptr : &at->second;
}

Result<void> ClusterView::apply_default(std::string_view name, std::optional<std::string_view> value) {
  using Operation = TopicSettingChange::Operation;
  const TopicSettingChange change{std::string(name), value ? Operation::set : Operation::remove,
                                  std::optional<std::string>(value)};
  auto changed = change_topic_defaults(topic_defaults_, {&change, 1}, false);
  if (!changed) return fail(Errc::malformed, changed.error().message);
  topic_defaults_ = *std::move(changed);
  return {};
}

void ClusterView::set_down(NodeId node, bool down, SteadyTime now) {
  if (down && !is_down(node)) down_since_[node] = now;
  if (down ? down_.insert(node).second : down_.erase(node) > 0) list_nodes();
}

const NodeFaults& ClusterView::faults(NodeId node) const {
  static const NodeFaults none;
  const auto at = faults_.find(node);
  return at == faults_.end() ? none : at->second;
}

void ClusterView::list_nodes() {
  nodes_.clear();
  max_batch_bytes_ = UINT64_MAX;
  for (const auto& [id, node] : node_rows_) {
    if (node.state == NodeState::removed) continue;
    if (node.max_batch_bytes != 0) max_batch_bytes_ = std::min(max_batch_bytes_, node.max_batch_bytes);
    if (!node.joining() && !is_down(id)) nodes_.emplace(id, node);
  }
}

std::size_t ClusterView::member_count() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(node_rows_, [](const auto& row) { return row.second.state == NodeState::member; }));
}

bool ClusterView::is_cut_off() const {
  if (leadership(kControllerGroup).ready) return false;
  const std::size_t members = member_count();
  const std::vector<NodeId> voters = replicas(kControllerGroup, NodeId()).voters;
  if (voters.size() < kMostVoters) return members >= 2 && 2 * nodes_.size() <= members;
  return 2 * std::ranges::count_if(voters, [this](NodeId node) { return nodes_.contains(node); }) <= std::ssize(voters);
}

bool ClusterView::is_sidelined(NodeId node) const {
  return !faults(node).can_write() && leadership(kControllerGroup).ready && led_by(node).empty();
}

Error sidelined_error() {
  return {Errc::not_ready,
          "this node's disk is full or hangs, so its copy of the cluster's tables may be behind; ask another node"};
}

void ClusterView::set_leadership(RaftGroupId group, GroupLeadership leadership) { groups_[group] = leadership; }

const TopicInfo* ClusterView::find(std::string_view name) const {
  const auto at = topics_.find(name);
  return at == topics_.end() ? nullptr : &at->second;
}

const TopicInfo* ClusterView::find(const TopicId& id) const {
  const auto at = names_by_id_.find(id);
  return at == names_by_id_.end() ? nullptr : find(at->second);
}

GroupLeadership ClusterView::leadership(RaftGroupId group) const {
  const auto at = groups_.find(group);
  return at == groups_.end() ? GroupLeadership{} : at->second;
}

std::vector<RaftGroupId> ClusterView::led_by(NodeId node) const {
  std::vector<RaftGroupId> led;
  for (const auto& [group, leadership] : groups_)
    if (leadership.ready && leadership.leader == node) led.push_back(group);
  return led;
}

GroupReplicas ClusterView::replicas(RaftGroupId group, NodeId self) const {
  const auto at = replicas_.find(group);
  if (at != replicas_.end()) return at->second;
  const GroupRow* const row = group_row(group);
  return row != nullptr ? GroupReplicas{row->members, {}, row->members} : GroupReplicas{{self}, {self}, {self}};
}

GroupReplicas ClusterView::listed_replicas(RaftGroupId group, NodeId self) const {
  GroupReplicas listed = replicas(group, self);
  const GroupRow* const row = group_row(group);
  const auto is_spare = [&](NodeId node) { return !std::ranges::binary_search(listed.voters, node); };
  if (listed.all.size() > kMostVoters && listed.voters.size() >= kMostVoters) {
    std::erase_if(listed.all, [&](NodeId node) { return is_spare(node) && (row == nullptr || !row->names(node)); });
    std::erase_if(listed.in_sync, is_spare);
  }
  if (listed.voters.empty()) return listed;
  const NodeId first =
      row != nullptr && !is_spare(row->preferred) ? row->preferred : preferred_leader(group, listed.voters);
  std::ranges::rotate(listed.all, std::ranges::find(listed.all, first));
  return listed;
}

std::size_t ClusterView::partitions_in(RaftGroupId group) const {
  const auto at = partitions_by_group_.find(group);
  return at == partitions_by_group_.end() ? 0 : at->second;
}

}  // namespace sluice::broker
