#include "broker/service/console/queue_survey.h"

#include <algorithm>
#include <map>

#include "broker/core/queues/led_queues.pb.h"
#include "broker/core/queues/queue_plan.h"
#include "broker/core/queues/queue_view.h"
#include "broker/core/stored_values.h"
#include "broker/service/work/work_service.h"

namespace sluice::broker {

std::set<RaftGroupId> list_queues(const ServiceContext& context, Figures& into) {
  std::set<RaftGroupId> groups;
  for (const auto& [name, definition] : context.view.queues().rows()) {
    if (!definition.exists()) continue;
    QueueFigures& queue = into.queues.emplace_back(name, definition.id, definition.rules);
    for (const TopicInfo* const topic : attached_topics(context.view, name)) {
      queue.topics.push_back({topic->name, {.partitions = static_cast<std::uint32_t>(topic->partitions.size())}});
      for (const PartitionPlacement& partition : topic->partitions) groups.insert(partition.group);
    }
    // A topic leaves the sums before its tie is removed.
    queue.left_topics = definition.left_topics;
    for (const auto& [topic, tie] : context.view.queues().ties_of(name))
      if (tie.phase == QueueTie::Phase::detaching || tied_topic(context.view, tie) == nullptr) ++queue.left_topics;
    queue.muted = definition.muted;
    queue.recreated = recreated_topics(context.view, definition);
    queue.is_reported_here = !queue.topics.empty();
  }
  return groups;
}

pb::ConsoleAnswer led_queues_answer(ServiceContext& context, RaftGroupId group) {
  pb::ConsoleAnswer answer;
  pb::LedQueues led;
  if (!context.service<WorkService>().add_figures(group, std::nullopt, led)) return answer;
  for (pb::LedQueue& one : *led.mutable_partitions()) {
    if (one.has_last_dead()) one.mutable_last_dead()->clear_reason();
    if (one.has_last_retried()) one.mutable_last_retried()->clear_reason();
  }
  answer.set_queues(led.SerializeAsString());
  answer.set_leader(context.options.node.value);
  return answer;
}

void add_led_queues(const ServiceContext& context, const pb::ConsoleAnswer& answer, CountedWorkers& counted,
                    Figures& into) {
  pb::LedQueues led;
  if (!led.ParseFromString(answer.queues())) return;
  std::map<std::uint64_t, const pb::LedWorker*> runners;
  for (const pb::LedWorker& worker : led.workers()) runners[worker.id()] = &worker;
  std::map<std::uint64_t, QueueFigures*> by_id;
  for (const pb::LedQueue& one : led.partitions()) {
    const auto queue = std::ranges::lower_bound(into.queues, one.name(), {}, &QueueFigures::name);
    const TopicInfo* const named = context.view.find(load_topic_id(one.topic_id()).value_or(TopicId()));
    if (queue == into.queues.end() || queue->id.value != one.id() || named == nullptr) continue;
    const auto topic = std::ranges::lower_bound(queue->topics, named->name, {}, &QueueFigures::Topic::name);
    if (topic == queue->topics.end() || topic->name != named->name) continue;
    if (static_cast<std::uint32_t>(one.partition()) >= topic->jobs.partitions) continue;
    topic->jobs.add(JobSums::of_partition(topic->name, one, runners[one.longest_running().worker()]));
    const std::pair place(topic - queue->topics.begin(), one.partition());
    if (place <= queue->first_answered.value_or(place)) {
      queue->first_answered = place;
      queue->is_reported_here = NodeId(answer.leader()) == context.options.node;
    }
    by_id[one.id()] = &*queue;
  }
  for (const pb::LedWorker& worker : led.workers())
    if (QueueFigures* const queue = by_id[worker.queue()];
        queue != nullptr && counted.emplace(worker.queue(), worker.id()).second)
      ++queue->workers;
}

}  // namespace sluice::broker
