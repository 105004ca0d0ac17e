#include "broker/core/topics/user_topics.h"

#include <algorithm>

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

}  // namespace sluice::broker
