#include "broker/core/queues/job_index.h"

#include <algorithm>

namespace sluice::broker {

JobIndex::JobIndex(JobMemory& of_group, QueueId queue)
    : memory(of_group), queue_(memory.queues.try_emplace(queue).first) {
  ++queue_->second.partitions;
}

JobIndex::~JobIndex() {
  memory.used_bytes -= used_bytes_;
  memory.blocked_bytes -= blocked_bytes_;
  queue_->second.used_bytes -= used_bytes_;
  if (--queue_->second.partitions == 0) memory.queues.erase(queue_);
}

std::size_t JobIndex::reserved_bytes() const {
  const std::size_t part = memory.reserve_bytes() / memory.queues.size();
  return std::min(part - std::min(part, queue_->second.used_bytes),
                  memory.share_bytes - std::min(memory.share_bytes, memory.used_bytes));
}

std::size_t JobIndex::limit_bytes() const {
  const std::size_t reserved = reserved_bytes();
  return std::max(memory.common_bytes(), reserved == 0 ? 0 : memory.used_bytes + reserved);
}

void JobIndex::change(Offset from, const JobRange& range, bool adds) {
  const auto sum = [adds](auto& total, auto amount) { adds ? total += amount : total -= amount; };
  const auto list = [adds]<class Entry>(std::set<Entry>& order, const std::type_identity_t<Entry>& entry) {
    adds ? void(order.insert(order.end(), entry)) : void(order.erase(entry));
  };
  const OpenJob& job = range.job;
  const std::uint64_t jobs = size_of({from, range.to});
  const std::size_t bytes = memory_of(job);
  sum(counts[static_cast<std::size_t>(job.state)], jobs);
  sum(used_bytes_, bytes);
  sum(memory.used_bytes, bytes);
  sum(queue_->second.used_bytes, bytes);
  if (job.is_spooled()) list(places, {job.place, from});
  if (job.is_spooled() && job.state == JobState::ready) sum(spooled_ready_jobs, jobs);
  if (job.state == JobState::blocked) {
    sum(blocked_bytes_, bytes);
    sum(memory.blocked_bytes, bytes);
    return list(blocked, {job.key, job.line, from});
  }
  if (job.line != 0) {
    const auto ahead = unblocked.try_emplace(job.key).first;
    sum(ahead->second, 1U);
    if (ahead->second == 0) unblocked.erase(ahead);
  }
  if (job.state == JobState::running) {
    list(lease_ends, {job.lease_ends, from});
    list(leased, {job.lease->worker, from});
  } else if (job.state == JobState::ready) {
    sum(job.was_due ? due_jobs : fresh_jobs, jobs);
    job.was_due ? list(due, {job.time_ms, from}) : list(fresh, from);
  } else if (job.state == JobState::waiting) {
    if (job.line == 0) sum(delayed_jobs, jobs);
    list(job.line == 0 ? delayed : retrying, {job.time_ms, from});
  } else {
    list(dead, {job.time_ms, from});
  }
}

}  // namespace sluice::broker
