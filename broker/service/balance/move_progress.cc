#include "broker/service/balance/move_progress.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {

bool MoveProgress::advances(const Sample& sample) {
  // A restart of the receiver begins a copy again, and must not cost the move its target.
  constexpr std::uint64_t kMostFruitlessCopies = 3;
  const Sample last = std::exchange(last_, sample);
  // The reports of two nodes differ in age, so the replica may seem to be ahead.
  if (!sample.in_sync && sample.applied != last.applied && sample.applied < sample.applied_by_voters &&
      sample.applied_by_voters - sample.applied < least_lag_) {
    least_lag_ = sample.applied_by_voters - sample.applied;
    most_steps_ = ended_copies_ = 0;
    return true;
  }
  if (sample.steps < last.steps) ++ended_copies_;
  const bool comes_further = sample.steps > most_steps_;
  most_steps_ = std::max(most_steps_, sample.steps);
  return comes_further || (ended_copies_ < kMostFruitlessCopies && sample.steps_of_shard != last.steps_of_shard);
}

}  // namespace sluice::broker
