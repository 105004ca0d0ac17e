#include "broker/group/capture.h"

#include <utility>

#include "broker/core/queues/queue_snapshot.h"

namespace sluice::broker {

void Capture::add_partitions(Partitions& partitions, std::vector<PartitionId> deleting, const ProducerExpiry& expiry) {
  partitions_ = &partitions;
  expiry_ = expiry;
  deleting_ = std::move(deleting);
  ids_.reserve(partitions.size());
  for (const auto& [id, partition] : partitions) {
    ids_.push_back(id);
    if (partition->latest) latest_.push_back({id, std::make_unique<LatestSnapshot>(partition->latest)});
  }
}

void Capture::add_queue(std::shared_ptr<QueueState> queue) {
  queues_.push_back(std::make_shared<QueueSnapshot>(std::move(queue), kept_bytes_));
}

Capture::Taken Capture::take(Partition& partition) {
  partition.captured = number_;
  Taken taken{partition.state.id(), std::make_unique<PartitionSnapshot>(partition.state, expiry_, kept_bytes_),
              std::nullopt};
  if (partition.memory) {
    const Offset reserved = partition.state.reserved_end();
    taken.log = storage::LogState{reserved, reserved, {}};
  } else {
    partition.log->mark();
    if (partition.log->has_garbage()) with_garbage_.push_back(taken.id);
  }
  return taken;
}

void Capture::take_early(Partition& partition) {
  early_.push_back(take(partition));
  early_bytes_ += early_.back().state->memory_bytes();
}

void Capture::before_delete(Partition& partition) {
  if (std::exchange(partition.captured, number_) != number_) deleting_.push_back(partition.state.id());
}

void Capture::before_write(const WriteTableCommand& write) {
  for (auto& table : tables_)
    if (table->name() == write.table) table->before(write);
}

std::size_t Capture::early_bytes() const {
  std::size_t bytes = early_bytes_ + kept_bytes_;
  for (const auto& table : tables_) bytes += table->kept_bytes();
  for (const Latest& latest : latest_) bytes += latest.records->kept_bytes();
  return bytes;
}

std::optional<Capture::Taken> Capture::next() {
  if (!early_.empty()) {
    Taken taken = std::move(early_.front());
    early_.pop_front();
    early_bytes_ -= taken.state->memory_bytes();
    return taken;
  }
  while (next_ < ids_.size()) {
    const auto found = partitions_->find(ids_[next_++]);
    if (found == partitions_->end() || found->second->captured == number_) continue;
    return take(*found.value());
  }
  return std::nullopt;
}

}  // namespace sluice::broker
