#include "client/agent/supervisor/scaler.h"

#include <algorithm>
#include <utility>

namespace sluice::agent {

void Scaler::look(const Result<Backlog>& answer, Time now) {
  if (answer)
    approach(needed_for(*answer), now);
  else if (answer.error().code == ErrorCode::unknown_group)
    approach(1, now);  // the first worker creates its queue
  else
    too_many_since_.reset();
}

std::chrono::milliseconds Scaler::interval() const {
  // Without a copy, a new job waits for the next look.
  return std::min({std::chrono::milliseconds(copies_ == 0 ? 1'000 : 2'000), rules_.up_every, rules_.down_every});
}

std::uint64_t Scaler::needed_for(const Backlog& backlog) {
  const std::uint64_t shares = backlog.backlog / rules_.per_copy + (backlog.backlog % rules_.per_copy != 0 ? 1 : 0);
  if (!backlog.is_queue) return std::max<std::uint64_t>(1, std::min<std::uint64_t>(shares, backlog.partitions));
  // A worker that keeps up has no backlog at most looks.
  const bool is_busy = std::exchange(jobs_done_, backlog.done) != backlog.done && copies_ != 0;
  const bool awaits_topics = backlog.partitions == 0;  // a worker names them
  return std::max<std::uint64_t>(shares, is_busy || awaits_topics ? 1 : 0);
}

void Scaler::approach(std::uint64_t needed, Time now) {
  const int goal = static_cast<int>(std::clamp<std::uint64_t>(needed, rules_.least, rules_.most));
  if (goal > copies_ && (copies_ == 0 || now >= may_grow_at_)) {
    copies_ = std::clamp(2 * copies_, 1, goal);
    may_grow_at_ = now + rules_.up_every;
  }
  if (goal < copies_ && !too_many_since_) too_many_since_ = now;
  if (goal < copies_ && now - *too_many_since_ >= rules_.down_every) {
    --copies_;
    too_many_since_ = now;
  }
  if (goal >= copies_) too_many_since_.reset();
}

}  // namespace sluice::agent
