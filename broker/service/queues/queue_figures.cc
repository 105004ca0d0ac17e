#include "broker/service/queues/queue_figures.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "broker/core/queues/queue_settings.h"
#include "broker/core/stored_values.h"
#include "broker/service/queues/queue_questions.h"
#include "broker/service/work/work_service.h"

namespace sluice::broker {
namespace {

constexpr Millis kQueueFiguresWithin{2'000};

/// The questions under way keep it alive.
class QueueCensus : public std::enable_shared_from_this<QueueCensus> {
 public:
  struct Queue {
    QueueSummary summary;
    std::set<TopicId> topics = {};
    std::map<std::uint64_t, pb::LedWorker> workers = {};
  };
  std::map<QueueId, Queue> queues;
  std::map<RaftGroupId, Error> errors;
  std::map<PartitionId, pb::LedQueue> partitions;  ///< only if one queue was asked for

  void add(const QueueDefinition& queue, const std::vector<const TopicInfo*>& topics) {
    Queue& added = queues[queue.id] = {{queue.name, {}, queue.rules.paused, queue.rules.keep, queue.made_by}};
    for (const TopicInfo* const topic : topics) {
      added.summary.topics.push_back(topic->name);
      added.topics.insert(topic->id);
      for (const PartitionPlacement& placed : topic->partitions) unanswered_[placed.group].insert(queue.id);
    }
  }

  void ask(ServiceContext& context, UniqueFunction<void(QueueCensus&)> done) {
    if (unanswered_.empty()) return done(*this);
    done_ = std::move(done);
    for (const auto& asked : unanswered_) {
      pb::QueueQuestion question;
      question.set_group(asked.first.value);
      question.set_figures(queues.size() == 1 ? queues.begin()->first.value : 0);
      ask_about_queue(context, question, kQueueFiguresWithin,
                      [self = shared_from_this(), group = asked.first](const Result<pb::Answer>& answer) {
                        self->take(group, answer);
                      });
    }
  }

 private:
  void take(RaftGroupId group, const Result<pb::Answer>& answer) {
    if (pb::LedQueues led; answer && led.ParseFromString(answer->queue())) {
      for (const pb::LedQueue& partition : led.partitions()) count(partition);
      for (const pb::LedWorker& worker : led.workers()) count(worker);
    } else {
      errors[group] = answer ? Error{Errc::malformed, "the leader's answer can't be read"} : answer.error();
      for (const QueueId id : unanswered_.at(group)) queues.at(id).summary.incomplete = true;
    }
    unanswered_.erase(group);
    if (unanswered_.empty()) std::exchange(done_, nullptr)(*this);
  }

  void count(const pb::LedQueue& led) {
    const auto queue = queues.find(QueueId(led.id()));
    const auto topic = load_topic_id(led.topic_id());
    if (queue == queues.end() || !topic || !queue->second.topics.contains(*topic)) return;
    QueueSummary& sum = queue->second.summary;
    sum.ready += led.ready();
    sum.has_gaps |= led.has_gaps();
    sum.running += led.running();
    sum.waiting += led.waiting();
    sum.blocked += led.blocked();
    sum.dead += led.dead();
    sum.lost += led.lost_total();
    sum.oldest_ready_ms = std::max(sum.oldest_ready_ms, led.oldest_ready_ms());
    if (queues.size() == 1) partitions[{*topic, PartitionIndex(led.partition())}] = led;
  }

  void count(const pb::LedWorker& led) {
    const auto queue = queues.find(QueueId(led.queue()));
    if (queue == queues.end()) return;
    const auto [worker, is_new] = queue->second.workers.try_emplace(led.id(), led);
    if (!is_new) worker->second.set_running(worker->second.running() + led.running());
    queue->second.summary.workers = queue->second.workers.size();
  }

  std::map<RaftGroupId, std::set<QueueId>> unanswered_;
  UniqueFunction<void(QueueCensus&)> done_;
};

/// A worker's reason may quote its record.
void drop_reasons(pb::LedQueue& led) {
  if (led.has_longest_running()) led.mutable_longest_running()->clear_reason();
  if (led.has_blocker()) led.mutable_blocker()->clear_reason();
  if (led.has_last_retried()) led.mutable_last_retried()->clear_reason();
  if (led.has_last_dead()) led.mutable_last_dead()->clear_reason();
}

}  // namespace

void list_queue_figures(ServiceContext& context, const QueueRights& rights, std::string_view topic,
                        UniqueFunction<void(std::vector<QueueSummary>)> done) {
  const auto census = std::make_shared<QueueCensus>();
  for (const auto& [name, queue] : context.view.queues().rows()) {
    if (!queue.exists() || !rights.may_list(name)) continue;
    std::vector<const TopicInfo*> topics = rights.topics_of(name, Operation::describe);
    std::erase_if(topics, [&](const TopicInfo* one) { return !topic.empty() && one->name != topic; });
    if (topic.empty() || !topics.empty()) census->add(queue, topics);
  }
  census->ask(context, [done = std::move(done)](QueueCensus& counted) mutable {
    std::vector<QueueSummary> listed;
    for (auto& [id, queue] : counted.queues) listed.push_back(std::move(queue.summary));
    std::ranges::sort(listed, {}, &QueueSummary::name);
    done(std::move(listed));
  });
}

void describe_queue_figures(ServiceContext& context, const QueueRights& rights, const QueueDefinition& queue,
                            UniqueFunction<void(DescribedQueue)> done) {
  const std::vector<const TopicInfo*> topics = rights.topics_of(queue.name, Operation::describe);
  DescribedQueue described{
      queue,
      {},
      describe_queue_settings(context.view.queues(), queue.name, WorkerKind::native, context.options.queues.lease)};
  for (std::string& name : recreated_topics(context.view, queue))
    if (rights.may_describe(name)) described.recreated.push_back(std::move(name));
  std::vector<std::pair<RaftGroupId, bool>> places;  // of each partition: its group, and whether the caller may peek
  for (const TopicInfo* const topic : topics)
    for (PartitionIndex index(0); const PartitionPlacement& placed : topic->partitions) {
      described.partitions.push_back({topic->name, {topic->id, index}, context.view.leadership(placed.group).leader});
      places.emplace_back(placed.group, rights.may_peek(queue.name, topic->name));
      index = index.next();
    }
  const auto census = std::make_shared<QueueCensus>();
  census->add(queue, topics);
  census->ask(context, [described = std::move(described), places = std::move(places),
                        done = std::move(done)](QueueCensus& counted) mutable {
    QueueCensus::Queue& one = counted.queues.begin()->second;
    described.summary = std::move(one.summary);
    for (auto& [id, worker] : one.workers) described.workers.push_back(std::move(worker));
    for (std::size_t nth = 0; nth < places.size(); ++nth) {
      DescribedQueue::Part& part = described.partitions[nth];
      const auto& [group, may_peek] = places[nth];
      if (const auto led = counted.partitions.find(part.id); led != counted.partitions.end()) {
        part.figures = std::move(led->second);
        if (!may_peek) drop_reasons(part.figures);
        continue;
      }
      const auto error = counted.errors.find(group);
      part.error = error != counted.errors.end()
                       ? error->second
                       : Error{Errc::not_ready, "the partition's leader does not serve the queue; retry"};
      described.summary.incomplete = true;
    }
    done(std::move(described));
  });
}

pb::Answer answer_queue_figures(ServiceContext& context, RaftGroupId group, QueueId queue) {
  pb::LedQueues led;
  const bool of_all = queue == QueueId();
  if (auto added = context.service<WorkService>().add_figures(group, of_all ? std::nullopt : std::optional(queue), led);
      !added)
    return refusing_answer(added.error());
  if (of_all) {
    for (pb::LedQueue& partition : *led.mutable_partitions()) {
      partition.clear_name();
      drop_reasons(partition);
    }
    for (pb::LedWorker& worker : *led.mutable_workers()) {
      const pb::LedWorker whole = std::exchange(worker, {});
      worker.set_queue(whole.queue());
      worker.set_id(whole.id());
    }
  }
  pb::Answer answer;
  answer.set_queue(led.SerializeAsString());
  return answer;
}

}  // namespace sluice::broker
