// The program's threads add messages. See buffer.h.
#include "client/core/producer/buffer.h"

#include <fmt/format.h>

#include <bit>
#include <cstdlib>
#include <limits>

#include "protocol/base/utf8.h"

namespace sluice {

Result<void> ProducerBuffer::add(std::string_view name, const Message& message, std::uint64_t tag, Call call, Then next,
                                 OutgoingBatchPtr conditional) {
  const std::size_t bytes = conditional ? conditional->bytes() : OutgoingBatch::most_bytes(message);
  WaitingLock lock(mutex_);
  const std::int64_t timestamp_ms = time_of(message);
  Result<void> admitted = admit(lock, name, message, bytes, next);
  if (admitted) {
    Topic& topic = *last_topic_;
    ++counts_.sent;
    ++counts_.waiting;
    if (!knows_partition(topic, message))
      put_off(topic, message, timestamp_ms, tag, std::move(call), std::move(conditional));
    else if (conditional)
      put_conditional(topic, message, std::move(conditional), generation_, std::move(call));
    else
      put(topic, message, timestamp_ms, tag, generation_, std::move(call));
  }
  const bool queued = std::exchange(queued_, false);
  lock.unlock();
  if (!queued) return admitted;
  const auto runtime = context_.core->runtime;  // a callback may destroy the producer
  if (next == Then::wait && !options_.on_delivery)
    runtime->work_off();
  else
    runtime->rouse();
  return admitted;
}

/// On success, `last_topic_` is the message's topic.
Result<void> ProducerBuffer::admit(WaitingLock& lock, std::string_view name, const Message& message, std::size_t bytes,
                                   Then next) {
  constexpr std::size_t kMostMessage = std::size_t{64} << 20, kMostTopicName = 249;
  if (bytes > kMostMessage) {
    return make_error(ErrorCode::too_large,
                      fmt::format("a message for '{}' has {} bytes and {} are the most", name, bytes, kMostMessage));
  }
  if (lacks_room(bytes) && !closed_)
    if (auto made = make_room(lock, bytes, next); !made) return made;
  if (closed_)
    return make_error(ErrorCode::closed, "the producer was closed, or the last handle of its client is gone");
  if (message.partition < -1)
    return make_error(ErrorCode::invalid_argument,
                      fmt::format("{} is no partition: they begin at 0, and -1 is any", message.partition));
  if (last_topic_ && last_topic_->name == name) return {};
  if (name.empty() || name.size() > kMostTopicName) {
    return make_error(ErrorCode::invalid_argument, fmt::format("'{}' is no topic's name: it has 1 to {} characters",
                                                               name.substr(0, 64), kMostTopicName));
  }
  // The node would read nothing of a question with such a name, nor of the others that it is asked with.
  if (!is_utf8(name))
    return make_error(ErrorCode::invalid_argument,
                      fmt::format("'{}' is no topic's name: it is not UTF-8", to_utf8(name)));
  last_topic_ = &topic_of(name);
  return {};
}

Result<void> ProducerBuffer::make_room(WaitingLock& lock, std::size_t bytes, Then next) {
  Runtime& runtime = *context_.core->runtime;
  if (options_.when_full == WhenFull::drop_oldest) {
    while (lacks_room(bytes) && drop_oldest()) {
    }
  } else if (next != Then::never_block && options_.when_full == WhenFull::block && !runtime.here()) {
    runtime.rouse();  // this thread may have been the one to take the answers
    const auto deadline = std::chrono::steady_clock::now() + options_.delivery_timeout;
    while (lacks_room(bytes) && !closed_ && std::chrono::steady_clock::now() < deadline)
      lock.wait_until(has_room_, deadline);
  }
  if (!lacks_room(bytes) || closed_) return {};
  return make_error(ErrorCode::buffer_full,
                    fmt::format("{} bytes wait to be published and {} are the most", buffered_, options_.buffer_bytes),
                    true);
}

ProducerBuffer::Topic& ProducerBuffer::topic_of(std::string_view name) {
  std::unique_ptr<Topic>& topic = topics_[std::string(name)];
  if (!topic) {
    topic = std::make_unique<Topic>();
    topic->name = name;
  }
  return *topic;
}

/// Without acknowledgements, nobody learns which batch a node has refused for a timestamp. So messages only share a
/// batch if their distances from the clock have the same direction and order of magnitude.
std::int8_t ProducerBuffer::remoteness_of(const Message& message) const {
  constexpr std::int64_t kNearMs = 60'000;
  if (message.timestamp_ms < 0 || options_.acks != Acks::none) return 0;
  const std::int64_t ahead = (message.timestamp_ms - context_.core->runtime->wall_ms()) / kNearMs;
  const auto magnitude = static_cast<int>(std::bit_width(static_cast<std::uint64_t>(std::abs(ahead))));
  return static_cast<std::int8_t>(ahead < 0 ? -magnitude : magnitude);
}

void ProducerBuffer::put(Topic& topic, const Message& message, std::int64_t timestamp_ms, std::uint64_t tag,
                         std::uint64_t generation, Call call) {
  Partition& partition = *topic.partitions[static_cast<std::size_t>(choose(topic, message))];
  const std::int8_t remoteness = remoteness_of(message);
  const bool fits =
      !partition.waiting.empty() && partition.waiting.back()->is_open() &&
      partition.waiting.back()->remoteness == remoteness &&
      partition.waiting.back()->bytes() + OutgoingBatch::most_bytes(message) <= std::min(most_batch_, topic.most_batch);
  if (!fits) {
    const bool sticky = partition.index == topic.sticky;
    if (sticky) ++topic.begun;
    if (!partition.waiting.empty()) {
      if (sticky) move_on(topic);
      wake();  // a full one goes without waiting
    }
    OutgoingBatchPtr batch;
    if (spare_.empty()) {
      batch = std::make_shared<OutgoingBatch>();
    } else {
      batch = std::move(spare_.back());
      spare_.pop_back();
    }
    batch->number = ++last_number_;
    batch->generation = generation;
    batch->remoteness = remoteness;
    begun(generation);
    partition.waiting.push_back(std::move(batch));
  }
  OutgoingBatch& batch = *partition.waiting.back();
  const std::size_t before = batch.bytes();
  if (call) batch.calls.emplace_back(batch.count(), std::move(call));
  batch.add(message, timestamp_ms);
  if (options_.on_delivery) batch.tags.push_back(tag);
  buffered_ += batch.bytes() - before;
  partition.added = true;
  if (partition.paced && batch.bytes() >= kPacedBytes) {
    partition.paced = false;
    wake();
  }
  list(partition);
}

void ProducerBuffer::put_conditional(Topic& topic, const Message& first, OutgoingBatchPtr batch,
                                     std::uint64_t generation, Call call) {
  Partition& partition = *topic.partitions[static_cast<std::size_t>(choose(topic, first))];
  if (batch->condition && batch->condition->follows_key)
    batch->condition->most_partitions = static_cast<std::uint32_t>(topic.count);
  const auto count = static_cast<std::size_t>(batch->count());
  counts_.sent += count - 1;  // add() has counted the first
  counts_.waiting += count - 1;
  buffered_ += batch->bytes();
  begun(generation);
  batch->number = ++last_number_;
  batch->generation = generation;
  batch->calls.emplace_back(0, std::move(call));
  if (options_.on_delivery) batch->tags.resize(count);
  partition.waiting.push_back(std::move(batch));
  partition.added = true;
  list(partition);
  wake();  // it ends the linger of the batch before it
}

void ProducerBuffer::list(Partition& partition) {
  if (partition.listed) return;
  partition.listed = true;
  listed_.push_back(&partition);
  wake();
}

void ProducerBuffer::wake() {
  if (std::exchange(woken_, true)) return;
  queued_ = true;
  context_.queue_turn();
}

bool ProducerBuffer::drop_oldest() {
  Partition* oldest = nullptr;
  Topic* unplaced = nullptr;
  std::uint64_t number = std::numeric_limits<std::uint64_t>::max();
  for (auto& [name, topic] : topics_) {
    for (auto& partition : topic->partitions)
      if (!partition->waiting.empty() && partition->waiting.front()->number < number) {
        oldest = partition.get();
        number = oldest->waiting.front()->number;
      }
    if (!topic->unplaced.empty() && topic->unplaced.front()->number < number) {
      unplaced = topic.get();
      number = unplaced->unplaced.front()->number;
    }
  }
  if (unplaced) {
    auto held = std::move(unplaced->unplaced.front());
    unplaced->unplaced.pop_front();
    buffered_ -= OutgoingBatch::most_bytes(held->message);
    held->charged = false;
    ++counts_.dropped;
    news_.dropped_unplaced.emplace_back(unplaced, std::move(held));
    wake();
    return true;
  }
  if (!oldest) return false;
  OutgoingBatchPtr batch = std::move(oldest->waiting.front());
  oldest->waiting.pop_front();
  buffered_ -= batch->bytes();
  batch->charged = false;
  counts_.dropped += static_cast<std::uint64_t>(batch->count());
  news_.dropped.emplace_back(oldest, std::move(batch));
  wake();
  return true;
}

bool ProducerBuffer::close() {
  const MutexLock lock(mutex_);
  has_room_.notify_all();
  return !std::exchange(closed_, true);
}

std::uint64_t ProducerBuffer::begin_flush() {
  const MutexLock lock(mutex_);
  ++flushing_;
  return generation_++;
}

void ProducerBuffer::end_flush() {
  const MutexLock lock(mutex_);
  --flushing_;
}

bool ProducerBuffer::is_settled(std::uint64_t generation) const {
  const MutexLock lock(mutex_);
  return pending_.empty() || pending_.begin()->first > generation;
}

ProducerStatistics ProducerBuffer::statistics() const {
  const MutexLock lock(mutex_);
  ProducerStatistics counts = counts_;
  counts.buffered_bytes = buffered_;
  return counts;
}

}  // namespace sluice
