// Notes when a queue last finished a job in a partition, so that the status finds a stall whatever its cause is.
// It is not replicated, and begins anew with each leader. Pure. Owner: QueueLeader.
#pragma once

#include <cstdint>

#include "broker/core/queues/queue_state.h"

namespace sluice::broker {

class JobProgress {
 public:
  /// Call it soon after the tallies have changed.
  void follow(const QueueHead& queue, SteadyTime now) {
    const std::uint64_t done = queue.tally(JobEvent::done).count;
    if (failures_in_a_row() == 0) first_failure_ = now;
    failures_ = queue.tally(JobEvent::retried).count + queue.tally(JobEvent::dead).count;
    if (done == done_) return;
    done_ = done;
    earlier_failures_ = failures_;
    last_done_ = first_failure_ = now;
  }

  std::uint64_t failures_in_a_row() const { return failures_ - earlier_failures_; }
  Millis idle_for(SteadyTime now) const { return std::chrono::floor<Millis>(now - last_done_); }
  Millis failing_for(SteadyTime now) const { return std::chrono::floor<Millis>(now - first_failure_); }

 private:
  std::uint64_t done_ = UINT64_MAX;  ///< so the first call counts as progress
  std::uint64_t failures_ = 0, earlier_failures_ = 0;
  SteadyTime last_done_{0}, first_failure_{0};
};

}  // namespace sluice::broker
