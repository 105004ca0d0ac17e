// The producer's choice of a partition, and the messages that wait until a topic's partitions are known (producer.h).
#include <fmt/core.h>

#include <algorithm>

#include "client/core/producer/producer.h"

namespace sluice {

Error Producer::Impl::no_partition(const std::string& topic, std::size_t partitions, std::int32_t index) {
  return make_error(ErrorCode::unknown_topic,
                    fmt::format("'{}' has {} partitions, and none with index {}", topic, partitions, index));
}

void Producer::Impl::cluster_changed() {
  std::vector<Topic*> placed;
  {
    const std::lock_guard lock(mutex_);
    for (auto& [name, topic] : topics_)
      if (!topic->partitions.empty()) placed.push_back(topic.get());
  }
  for (Topic* topic : placed) follow(*topic);
  pump();
}

/// Topics grow, are deleted, and are made anew with fewer partitions: messages go by what there is now.
void Producer::Impl::follow(Topic& topic) {
  const Cluster& cluster = core_->cluster;
  const TopicLayout* layout = cluster.known_topic(topic.name);
  if (layout) {
    topic.gone.reset();
    topic.look = 0;
  } else if (topic.look == 0) {
    topic.look = cluster.next_look();  // it may have been created again after the last look
  } else if (const auto refusal = cluster.refusal(topic.name, options_.create_topics);
             refusal && refusal->look >= topic.look) {
    topic.gone = refusal->error;
  }
  const std::lock_guard lock(mutex_);
  if (!layout)
    topic.count = 0;
  else if (topic.unplaced.empty())  // else place() does, so that nothing overtakes them
    adopt(topic, *layout);
}

void Producer::Impl::adopt(Topic& topic, const TopicLayout& layout) {
  const std::size_t partitions = layout.partitions.size();
  topic.most_batch = layout.most_batch;
  for (std::size_t index = topic.partitions.size(); index < partitions; ++index) {
    auto partition = std::make_unique<Partition>();
    partition->topic = &topic;
    partition->index = static_cast<std::int32_t>(index);
    topic.partitions.push_back(std::move(partition));
  }
  topic.count = static_cast<std::int32_t>(partitions);
  // Messages without a key fill some batches and then go to the next partition. The first partition is random, so that
  // processes with few messages do not all use the same one.
  if (partitions != 0 && (topic.sticky < 0 || topic.sticky >= topic.count))
    topic.sticky = static_cast<std::int32_t>(core_->runtime->random().below(partitions));
  topic.unserved = layout.unserved;
  if (topic.is_stuck()) topic.move_on();
  if (std::ssize(topic.unserved) < topic.count) move_unbound(topic);
}

/// Batches that any partition may take leave those without a leader. A batch that was sent stays, because it could
/// otherwise be appended twice.
void Producer::Impl::move_unbound(Topic& topic) {
  Partition& target = *topic.partitions[static_cast<std::size_t>(topic.sticky)];
  for (const std::int32_t index : topic.unserved)
    std::erase_if(topic.partitions[static_cast<std::size_t>(index)]->waiting, [&](const OutgoingBatchPtr& batch) {
      if (batch->bound) return false;
      target.waiting.insert(std::ranges::upper_bound(target.waiting, batch->number, {}, &OutgoingBatch::number), batch);
      list(target);
      return true;
    });
}

bool Producer::Impl::Topic::is_stuck() const {
  return std::ssize(unserved) < count && std::ranges::binary_search(unserved, sticky);
}

void Producer::Impl::Topic::move_on() {
  do {
    sticky = (sticky + 1) % count;
  } while (is_stuck());
  begun = 0;
}

/// Fails messages for a topic that does not exist. Messages that came after the node was asked stay, because the topic
/// may have been created since. Returns whether messages are left.
bool Producer::Impl::refuse_unplaced(Topic& topic) {
  const auto refusal = core_->cluster.refusal(topic.name, options_.create_topics);
  const std::uint64_t next = core_->cluster.next_look();
  std::deque<std::unique_ptr<Unplaced>> refused;
  {
    const std::lock_guard lock(mutex_);
    for (auto& one : std::exchange(topic.unplaced, {})) {
      if (one->look == 0) one->look = next;
      (refusal && one->look <= refusal->look ? refused : topic.unplaced).push_back(std::move(one));
    }
  }
  if (!refused.empty()) fail(topic, std::move(refused), refusal->error);
  const std::lock_guard lock(mutex_);
  return !topic.unplaced.empty();
}

/// Once the partitions of a topic are known, what waited for that goes into them. A message for one that is not there
/// waits for a layout that was asked for since: the topic may have grown just now.
void Producer::Impl::place(Topic& topic) {
  if (abandoned_) return fail_unplaced(topic, make_error(ErrorCode::closed, "the producer was closed"));
  if (!refuse_unplaced(topic)) return;
  const TopicLayout* layout = core_->cluster.topic(topic.name, options_.create_topics);
  const SteadyTime now = core_->runtime->clock().steady();
  const bool known = layout && !layout->partitions.empty();
  const ConnectionPtr any = known ? core_->cluster.connection(NodeId(0)) : nullptr;
  std::uint64_t look = 0;  ///< the look that messages wait for
  std::deque<std::unique_ptr<Unplaced>> late;
  {
    const std::lock_guard lock(mutex_);
    if (any) most_batch_ = std::min(options_.batch_bytes, any->max_frame_bytes() - kFrameSlack);
    if (known) adopt(topic, *layout);
    for (auto& one : std::exchange(topic.unplaced, {})) {
      if (known && topic.has(one->message.partition)) {
        buffered_ -= OutgoingBatch::most_bytes(one->message);
        if (one->conditional)
          put_conditional(topic, one->message, std::move(one->conditional), one->generation, std::move(one->call));
        else
          put(topic, one->message, one->timestamp_ms, one->tag, one->generation, std::move(one->call));
        ended(one->generation);
        continue;
      }
      if (one->at == SteadyTime(0)) one->at = now;
      const bool not_there = known && one->look != 0 && core_->cluster.looks() >= one->look;
      if (known && !not_there) look = std::max(look, one->look);
      (not_there || now - one->at >= options_.delivery_timeout ? late : topic.unplaced).push_back(std::move(one));
    }
    if (!topic.unplaced.empty()) wake_at(topic.unplaced.front()->at + options_.delivery_timeout);
  }
  if (look != 0) core_->cluster.look(look);
  while (!late.empty()) {
    std::deque<std::unique_ptr<Unplaced>> one;
    one.push_back(std::move(late.front()));
    late.pop_front();
    const Error error = known
                            ? no_partition(topic.name, layout->partitions.size(), one.front()->message.partition)
                            : make_error(ErrorCode::timed_out,
                                         fmt::format("the layout of '{}' could not be had in time", topic.name), true);
    fail(topic, std::move(one), error);
  }
}

}  // namespace sluice
