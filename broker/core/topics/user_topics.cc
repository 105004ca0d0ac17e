#include "broker/core/topics/user_topics.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/access/auth_view.h"

namespace sluice::broker {
namespace {

constexpr Operations kGrowingOperations = operation_bits(Operation::write, Operation::create, Operation::alter);

bool creates_every_topic(const Access& rights) {
  return rights.allows({Resource::cluster, Operation::create}, kClusterName);
}

bool lets_topics_grow(const Rule& rule) {
  return rule.resource == Resource::topic && !rule.deny &&
         (rule.operation == Operation::all || (operation_bits(rule.operation) & kGrowingOperations) != 0);
}

}  // namespace

bool counts_for_user(const Access& rights, std::string_view topic) {
  return creates_every_topic(rights) || (rights.operations(Resource::topic, topic) & kGrowingOperations) != 0;
}

std::vector<const TopicInfo*> topics_of_user(const Access& rights, const ClusterView& view) {
  std::vector<const TopicInfo*> topics;
  const auto add = [&](std::string_view name, bool is_prefix) {
    for (auto at = view.topics().lower_bound(name);
         at != view.topics().end() && (is_prefix ? at->first.starts_with(name) : at->first == name); ++at)
      if (!at->second.internal && counts_for_user(rights, at->first)) topics.push_back(&at->second);
  };
  if (creates_every_topic(rights)) add("", true);
  for (const auto& set : rights.rule_sets())
    for (const Rule& rule : set->rules())
      if (lets_topics_grow(rule)) rule.name == kEveryName ? add("", true) : add(rule.name, rule.prefixed);
  std::ranges::sort(topics, {}, &TopicInfo::name);
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
  return topics;
}

std::size_t partition_sum(const std::vector<const TopicInfo*>& topics) {
  std::size_t count = 0;
  for (const TopicInfo* const topic : topics) count += topic->partitions.size() + topic->growing.size();
  return count;
}

Result<void> UserQueues::has_room_for(std::size_t more_names, std::size_t more_partitions) const {
  if ((more_names == 0 || names + more_names <= limit) &&
      (more_partitions == 0 || partitions + more_partitions <= limit))
    return {};
  return fail(Errc::limit_reached,
              fmt::format("user '{}' has {} queues with {} partitions, and may have {} of each (`sluice auth limit`)",
                          user, names, partitions, limit),
              {base::Cause::user_limit});
}

bool queue_counts_for_user(const Access& rights, std::string_view queue) {
  return (rights.operations(Resource::group, queue) & operation_bits(Operation::read, Operation::alter_configs)) != 0;
}

UserQueues queues_of_user(const AuthView& auth, std::string_view holder, const ClusterView& view) {
  const std::string_view user = user_of_holder(holder);
  const auto limit = user.empty() ? std::nullopt : auth.limits_of(user).partitions;
  if (!limit) return {};
  UserQueues held{std::string(user), static_cast<std::size_t>(*limit)};
  const Access& rights = auth.access_of(holder);
  for (const auto& [queue, row] : view.queues().rows()) {
    if (!queue_counts_for_user(rights, queue)) continue;
    ++held.names;
    for (const auto& [name, tie] : view.queues().ties_of(queue))
      if (const TopicInfo* const topic = view.find(tie.topic))
        held.partitions += topic->partitions.size() + topic->growing.size();
  }
  return held;
}

}  // namespace sluice::broker
