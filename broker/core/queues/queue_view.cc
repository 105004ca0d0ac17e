#include "broker/core/queues/queue_view.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/queues/queue_rows.h"

namespace sluice::broker {

Result<void> QueueView::apply_row(std::string_view key, std::optional<std::string_view> value, std::uint64_t revision) {
  if (const auto tie = tie_of_row(key)) return apply_tie(std::string(tie->queue), std::string(tie->topic), value);
  const auto name = queue_of_row(key);
  if (!name) return {};
  if (!value) {
    rows_.erase(std::string(*name));
    return {};
  }
  auto queue = decode_queue_row(*name, *value);
  if (!queue) return fail(std::move(queue.error()));
  queue->revision = revision;
  newest_revision_ = std::max(newest_revision_, revision);
  rows_.insert_or_assign(std::string(*name), *std::move(queue));
  return {};
}

Result<void> QueueView::apply_tie(const std::string& queue, const std::string& topic,
                                  std::optional<std::string_view> value) {
  if (value)
    return decode_tie_row(*value).map([&](const QueueTie& tie) {
      ties_[queue].insert_or_assign(topic, tie);
      by_topic_[topic].insert(queue);
    });
  ties_[queue].erase(topic);
  by_topic_[topic].erase(queue);
  if (ties_[queue].empty()) ties_.erase(queue);
  if (by_topic_[topic].empty()) by_topic_.erase(topic);
  return {};
}

const QueueDefinition* QueueView::find(std::string_view name) const {
  const auto at = rows_.find(name);
  return at != rows_.end() && at->second.exists() ? &at->second : nullptr;
}

const QueueView::Ties& QueueView::ties_of(std::string_view queue) const {
  static const Ties none;
  const auto at = ties_.find(queue);
  return at == ties_.end() ? none : at->second;
}

const QueueView::Names& QueueView::queues_of(std::string_view topic) const {
  static const Names none;
  const auto at = by_topic_.find(topic);
  return at == by_topic_.end() ? none : at->second;
}

const TopicInfo* attached_topic(const ClusterView& view, std::string_view queue, std::string_view topic) {
  const QueueView::Ties& ties = view.queues().ties_of(queue);
  const auto tie = ties.find(topic);
  if (tie == ties.end() || tie->second.phase != QueueTie::Phase::attached || view.queues().find(queue) == nullptr)
    return nullptr;
  const TopicInfo* const found = view.find(topic);
  return found != nullptr && found->id == tie->second.topic && found->phase == TopicPhase::live ? found : nullptr;
}

std::vector<const TopicInfo*> attached_topics(const ClusterView& view, std::string_view queue) {
  std::vector<const TopicInfo*> topics;
  for (const auto& [name, tie] : view.queues().ties_of(queue))
    if (const TopicInfo* const topic = attached_topic(view, queue, name)) topics.push_back(topic);
  return topics;
}

std::vector<std::string> recreated_topics(const ClusterView& view, const QueueDefinition& queue) {
  std::vector<std::string> names;
  for (const std::string& name : queue.deleted_topics)
    if (const TopicInfo* const topic = view.find(name); topic != nullptr && topic->phase == TopicPhase::live)
      names.push_back(name);
  return names;
}

std::size_t queue_partition_count(const ClusterView& view) {
  std::size_t have = 0;
  for (const auto& [name, queues] : view.queues().by_topic())
    if (const TopicInfo* const topic = view.find(name))
      have += queues.size() * (topic->partitions.size() + topic->growing.size());
  return have;
}

Result<void> check_queue_partitions(std::size_t count, std::size_t most) {
  if (count <= most) return {};
  return fail(Errc::limit_reached,
              fmt::format("all queues together would have {} partitions, and may have {}: delete queues that nobody "
                          "needs, or raise topics.max_partitions",
                          count, most));
}

}  // namespace sluice::broker
