// Notes when a queue last finished a job in a partition, so that the status finds a stall whatever its cause is.
// It is not replicated, and begins anew with each leader. Pure. Owner: QueueLeader.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "broker/core/queues/queue_state.h"

namespace sluice::broker {

class JobProgress {
 public:
  /// Call it soon after the tallies have changed.
  void follow(const QueueHead& queue, bool has_running_jobs, SteadyTime now) {
    const std::uint64_t done = queue.tally(JobEvent::done).count;
    const bool has_finished_one = done != done_ && done_ != UINT64_MAX;
    if (has_finished_one && works_since_)
      longest_work_ = std::max({longest_work_, std::chrono::ceil<Millis>(now - *works_since_), Millis(1)});
    if (has_finished_one || !has_running_jobs) works_since_ = now;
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
  /// The longest time for which jobs ran before one was done. 0 = this leader has not seen a job from start to end.
  Millis longest_work() const { return longest_work_; }

 private:
  std::uint64_t done_ = UINT64_MAX;  ///< so the first call counts as progress
  std::uint64_t failures_ = 0, earlier_failures_ = 0;
  SteadyTime last_done_{0}, first_failure_{0};
  std::optional<SteadyTime> works_since_;  ///< empty while the running jobs are those of an earlier leader
  Millis longest_work_{0};
};

}  // namespace sluice::broker
