// The loop takes batches out of the buffer, and counts their outcomes. See buffer.h.
#include "client/core/producer/buffer.h"

namespace sluice {

ProducerBuffer::News ProducerBuffer::begin_turn(std::vector<Partition*>& busy) {
  const MutexLock lock(mutex_);
  woken_ = false;
  hand_over_listed(busy);
  for (auto& [name, topic] : topics_)
    if (!topic->unplaced.empty()) news_.to_place.push_back(topic.get());
  return std::exchange(news_, {});
}

void ProducerBuffer::add_listed(std::vector<Partition*>& busy) {
  const MutexLock lock(mutex_);
  hand_over_listed(busy);
}

void ProducerBuffer::hand_over_listed(std::vector<Partition*>& busy) {
  busy.insert(busy.end(), listed_.begin(), listed_.end());
  listed_.clear();
  for (Partition* partition : busy) partition->added = partition->paced = false;
}

void ProducerBuffer::end_turn(std::vector<Partition*>& busy) {
  const MutexLock lock(mutex_);
  std::erase_if(busy, [this](Partition* partition) REQUIRES(mutex_) {
    if (!partition->window.in_flight.empty()) return false;
    partition->listed = !partition->waiting.empty();
    // The message came after the turn had looked at its partition, and no answer will bring the loop back.
    if (partition->listed && partition->added && !partition->paced) wake();
    return !partition->listed;
  });
}

void ProducerBuffer::ask_for_turn() {
  const MutexLock lock(mutex_);
  wake();
}

bool ProducerBuffer::has_waiting(const Partition& partition) const {
  const MutexLock lock(mutex_);
  return !partition.waiting.empty();
}

OutgoingBatchPtr ProducerBuffer::take_due(Partition& partition, SteadyTime now, const Connection& connection,
                                          std::size_t parcel_bytes) {
  constexpr std::size_t kMostUnsent = std::size_t{1} << 20;  // of a connection, without acknowledgements
  const bool answers = options_.acks != Acks::none;
  const SendWindow& window = partition.window;
  const MutexLock lock(mutex_);
  if (partition.waiting.empty()) return nullptr;
  OutgoingBatch& front = *partition.waiting.front();
  if (!window.in_flight.empty() && (front.condition || window.in_flight.back()->condition)) return nullptr;
  const bool full = partition.waiting.size() > 1 || !front.is_open() || front.bytes() >= options_.batch_bytes;
  if (!full && answers && !window.in_flight.empty()) return nullptr;
  if (!full && flushing_ == 0) {
    if (front.first_at == SteadyTime(0)) front.first_at = now;
    const SteadyTime due = front.first_at + options_.linger;
    partition.paced = now >= due && !answers && now < window.paced_until && front.bytes() < kPacedBytes;
    if (now < due || partition.paced) {
      context_.wake_at(partition.paced ? window.paced_until : due);
      return nullptr;
    }
  }
  if (answers ? !connection.may_publish(parcel_bytes + front.bytes())
              : parcel_bytes + connection.unsent() > kMostUnsent)
    return nullptr;
  OutgoingBatchPtr batch = std::move(partition.waiting.front());
  partition.waiting.pop_front();
  return batch;
}

std::vector<OutgoingBatchPtr> ProducerBuffer::take_late(Partition& partition, SteadyTime now, bool all) {
  std::vector<OutgoingBatchPtr> late;
  const MutexLock lock(mutex_);
  for (const OutgoingBatchPtr& batch : partition.waiting)
    if (batch->first_at == SteadyTime(0)) batch->first_at = now;
  while (!partition.waiting.empty() && (all || partition.waiting.front()->has_waited(options_.delivery_timeout, now))) {
    late.push_back(std::move(partition.waiting.front()));
    partition.waiting.pop_front();
  }
  if (!partition.waiting.empty()) context_.wake_at(partition.waiting.front()->first_at + options_.delivery_timeout);
  return late;
}

void ProducerBuffer::put_back(Partition& partition, const std::deque<OutgoingBatchPtr>& batches) {
  const MutexLock lock(mutex_);
  partition.waiting.insert(partition.waiting.begin(), batches.begin(), batches.end());
  list(partition);
}

void ProducerBuffer::count_division(const OutgoingBatch& whole, const OutgoingBatch::Parts& parts) {
  const MutexLock lock(mutex_);
  buffered_ = buffered_ - whole.bytes() + parts[0]->bytes() + parts[1]->bytes();
  begun(whole.generation);
}

void ProducerBuffer::count_sent(std::size_t batches) {
  const MutexLock lock(mutex_);
  counts_.batches += batches;
}

void ProducerBuffer::count_retries(std::size_t batches) {
  const MutexLock lock(mutex_);
  counts_.retries += batches;
}

void ProducerBuffer::count_outcome(const OutgoingBatch& batch, bool failed) {
  {
    const auto count = static_cast<std::uint64_t>(batch.count());
    const MutexLock lock(mutex_);
    (failed ? counts_.failed : counts_.delivered) += count;
    counts_.waiting -= count;
    if (batch.charged) buffered_ -= batch.bytes();
    ended(batch.generation);
  }
  has_room_.notify_all();
}

void ProducerBuffer::count_failures(std::span<const UnplacedPtr> messages) {
  {
    const MutexLock lock(mutex_);
    counts_.failed += messages.size();
    counts_.waiting -= messages.size();
    for (const UnplacedPtr& one : messages) {
      if (one->charged) buffered_ -= OutgoingBatch::most_bytes(one->message);
      ended(one->generation);
    }
  }
  has_room_.notify_all();
}

void ProducerBuffer::ended(std::uint64_t generation) {
  const auto found = pending_.find(generation);
  if (--found->second == 0) pending_.erase(found);
}

void ProducerBuffer::keep_spare(OutgoingBatchPtr batch) {
  batch->reuse();
  const MutexLock lock(mutex_);
  if (spare_.size() < kMostSpare) spare_.push_back(std::move(batch));
}

}  // namespace sluice
