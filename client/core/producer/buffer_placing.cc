// The choice of a partition, and the messages that wait until a topic's partitions are known. See buffer.h.
#include <algorithm>

#include "client/core/producer/buffer.h"
#include "protocol/base/partitioner.h"

namespace sluice {

std::int32_t ProducerBuffer::choose(Topic& topic, const Message& message) {
  constexpr std::uint32_t kBatchesInARow = 16;  // of messages without a key, for one partition
  if (message.partition >= 0) return message.partition;
  if (message.key) return partition_of_key(*message.key, topic.count);
  const Partition& partition = *topic.partitions[static_cast<std::size_t>(topic.sticky)];
  if (topic.begun >= kBatchesInARow && partition.waiting.empty()) move_on(topic);
  return topic.sticky;
}

/// Whether `sticky` has no leader, while another partition has one.
bool ProducerBuffer::is_stuck(const Topic& topic) const {
  return std::ssize(topic.unserved) < topic.count && std::ranges::binary_search(topic.unserved, topic.sticky);
}

/// Takes the next partition for messages without a key.
void ProducerBuffer::move_on(Topic& topic) {
  do {
    topic.sticky = (topic.sticky + 1) % topic.count;
  } while (is_stuck(topic));
  topic.begun = 0;
}

std::vector<ProducerBuffer::Topic*> ProducerBuffer::placed_topics() const {
  std::vector<Topic*> placed;
  const MutexLock lock(mutex_);
  for (const auto& [name, topic] : topics_)
    if (!topic->partitions.empty()) placed.push_back(topic.get());
  return placed;
}

std::vector<const SendWindow*> ProducerBuffer::windows() const {
  std::vector<const SendWindow*> all;
  const MutexLock lock(mutex_);
  for (const auto& [name, topic] : topics_)
    for (const auto& partition : topic->partitions) all.push_back(&partition->window);
  return all;
}

void ProducerBuffer::follow(Topic& topic, const TopicLayout* layout) {
  const MutexLock lock(mutex_);
  if (!layout)
    topic.count = 0;
  else if (topic.unplaced.empty())  // otherwise sort_unplaced() does it, so that no message overtakes these
    adopt(topic, *layout);
}

void ProducerBuffer::limit_batches(std::size_t bytes) {
  const MutexLock lock(mutex_);
  most_batch_ = std::min(options_.batch_bytes, bytes);
}

void ProducerBuffer::adopt(Topic& topic, const TopicLayout& layout) {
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
    topic.sticky = static_cast<std::int32_t>(context_.core->runtime->random().below(partitions));
  topic.unserved = layout.unserved;
  if (is_stuck(topic)) move_on(topic);
  if (std::ssize(topic.unserved) < topic.count) move_unbound(topic);
}

/// Batches that any partition may take leave those without a leader. A batch that was sent stays, because it could
/// otherwise be appended twice.
void ProducerBuffer::move_unbound(Topic& topic) {
  Partition& target = *topic.partitions[static_cast<std::size_t>(topic.sticky)];
  for (const std::int32_t index : topic.unserved)
    std::erase_if(topic.partitions[static_cast<std::size_t>(index)]->waiting,
                  [&](const OutgoingBatchPtr& batch) REQUIRES(mutex_) {
                    if (batch->bound) return false;
                    target.waiting.insert(
                        std::ranges::upper_bound(target.waiting, batch->number, {}, &OutgoingBatch::number), batch);
                    list(target);
                    return true;
                  });
}

void ProducerBuffer::put_off(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag,
                             Call call, OutgoingBatchPtr conditional) {
  auto held = std::make_unique<Unplaced>();
  std::size_t size = (message.key ? message.key->size() : 0) + (message.value ? message.value->size() : 0);
  for (const Header& header : message.headers) size += header.key.size() + (header.value ? header.value->size() : 0);
  held->bytes.reserve(size);  // views into it stay
  const auto keep = [&](std::string_view bytes) {
    const std::size_t at = held->bytes.size();
    held->bytes += bytes;
    return std::string_view(held->bytes).substr(at);
  };
  if (message.key) held->message.key = keep(*message.key);
  if (message.value) held->message.value = keep(*message.value);
  for (const Header& header : message.headers)
    held->headers.push_back({keep(header.key), header.value ? std::optional(keep(*header.value)) : std::nullopt});
  held->message.headers = held->headers;
  held->message.partition = message.partition;
  held->message.due_ms = message.due_ms;
  held->message.timestamp_ms = message.timestamp_ms;
  held->timestamp_ms = timestamp_ms;
  held->tag = tag;
  held->call = std::move(call);
  held->conditional = std::move(conditional);
  held->generation = generation_;
  held->number = ++last_number_;
  buffered_ += OutgoingBatch::most_bytes(held->message);
  begun(generation_);
  topic.unplaced.push_back(std::move(held));
  wake();
}

bool ProducerBuffer::has_unplaced(const Topic& topic) const {
  const MutexLock lock(mutex_);
  return !topic.unplaced.empty();
}

std::vector<ProducerBuffer::UnplacedPtr> ProducerBuffer::sort_unplaced(Topic& topic, const TopicLayout* layout,
                                                                       UniqueFunction<bool(Unplaced&)> leaves) {
  std::vector<UnplacedPtr> leaving;
  const MutexLock lock(mutex_);
  if (layout) adopt(topic, *layout);
  for (UnplacedPtr& one : std::exchange(topic.unplaced, {})) {
    if (layout && knows_partition(topic, one->message)) {
      buffered_ -= OutgoingBatch::most_bytes(one->message);
      if (one->conditional)
        put_conditional(topic, one->message, std::move(one->conditional), one->generation, std::move(one->call));
      else
        put(topic, one->message, one->timestamp_ms, one->tag, one->generation, std::move(one->call));
      ended(one->generation);
    } else if (leaves(*one)) {
      leaving.push_back(std::move(one));
    } else {
      topic.unplaced.push_back(std::move(one));
    }
  }
  return leaving;
}

}  // namespace sluice
