// Notes when a queue last finished a job in a partition, so that the status finds a stall whatever its cause is.
//
// A stall that lasts is stored for the next leader, as the reason in the note of the expired jobs. Earlier releases keep that
// note, but never read it. It has five varints, and holds while the first one is the number of done jobs:
//
//   done jobs | failures before the stall | the wall time of its start | of its first failure, or 0 | longest_work() in ms
//
// Pure. Owner: QueueLeader.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "broker/core/queues/queue_state.h"

namespace sluice::broker {

class JobProgress {
 public:
  /// A new leader goes on with the stored stall, if there is one. Call it before follow().
  void resume(const QueueHead& queue, SteadyTime now, WallTime wall);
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
    stored_ = Stall::none;
  }

  /// The time from which the present stall is worth storing; nullopt: there is nothing new to store.
  std::optional<SteadyTime> stores_at(bool has_jobs) const;
  /// Returns the reason for the note.
  JobReason store(SteadyTime now, WallTime wall);

  std::uint64_t failures_in_a_row() const { return failures_ - earlier_failures_; }
  Millis idle_for(SteadyTime now) const { return std::chrono::floor<Millis>(now - last_done_); }
  Millis failing_for(SteadyTime now) const { return std::chrono::floor<Millis>(now - first_failure_); }
  /// The longest time for which jobs ran before one was done. 0 = no job was seen from start to end.
  Millis longest_work() const { return longest_work_; }

 private:
  enum class Stall : std::uint8_t { none, quiet, failing };
  Stall stall() const { return failures_in_a_row() == 0 ? Stall::quiet : Stall::failing; }

  std::uint64_t done_ = UINT64_MAX;  ///< so the first call counts as progress
  std::uint64_t failures_ = 0, earlier_failures_ = 0;
  SteadyTime last_done_{0}, first_failure_{0};
  std::optional<SteadyTime> works_since_;  ///< empty while the running jobs are those of an earlier leader
  Millis longest_work_{0};
  Stall stored_ = Stall::none;
};

}  // namespace sluice::broker
