// See recovery.h. A queue's rows, its claim and its partitions are in several groups, which have lost different tails.
// The rows decide.
#include <fmt/format.h>

#include <set>
#include <utility>

#include "broker/app/recover/recovery.h"
#include "broker/core/queues/queue_rows.h"
#include "broker/group/queue_machine.h"

namespace sluice::broker {

Result<void> Recovery::mend_queues() {
  Result<void> done;
  for (const RaftGroupId group : all_groups(single_))
    if (done) done = detach_unknown_queues(group);
  for (const auto& [name, queue] : view_.queues().rows()) {
    single_.add_need(kNeedsQueues);
    if (done && queue.exists()) done = mend_queue(queue);
  }
  return done;
}

/// Nobody could see or delete such a queue, and it would hold its records forever.
Result<void> Recovery::detach_unknown_queues(RaftGroupId group) {
  std::vector<DetachQueueCommand> unknown;
  std::set<std::string> names;
  for (const auto& [index, state] : replica(group).queues().all()) {
    const QueueDefinition* const queue = view_.queues().find(state->name);
    const TopicInfo* const topic = view_.find(state->partition.topic);
    if (queue != nullptr && queue->id == state->id && topic != nullptr &&
        view_.queues().ties_of(queue->name).contains(topic->name))
      continue;
    unknown.push_back({state->partition, state->id});
    names.insert(state->name);
  }
  for (const std::string& name : names)
    mended_.push_back(fmt::format("Queue {:?} leaves partitions of group {} that its definition on this node lacks.",
                                  name, group.value));
  for (const DetachQueueCommand& command : unknown)
    if (auto done = submit(group, command); !done) return done;
  return {};
}

/// The next start does what these rows say.
Result<void> Recovery::mend_queue(QueueDefinition queue) {
  for (const TopicInfo* const topic : attached_topics(view_, queue.name)) {
    std::size_t missing = 0;
    for (PartitionIndex index(0); const PartitionPlacement& placed : topic->partitions) {
      const QueueState* const state = replica(placed.group).queues().find({topic->id, index}, queue.id);
      missing += state == nullptr ? 1 : 0;
      if (state != nullptr && state->rules != queue.rules) queue.phase = QueuePhase::altering;
      index = index.next();
    }
    if (missing == 0) continue;
    mended_.push_back(fmt::format("Queue {:?} begins again at the start of {} of the partitions of topic {}.",
                                  queue.name, missing, topic->name));
    if (auto done = write_rows({{tie_row_key({queue.name, topic->name}),
                                 encode_tie_row({topic->id, QueueTie::Phase::attaching, true}),
                                 {}}});
        !done)
      return done;
  }
  if (queue.phase != QueuePhase::altering) return {};
  return write_rows({{queue_row_key(queue.name), encode_queue_row(queue), {}}});
}

}  // namespace sluice::broker
