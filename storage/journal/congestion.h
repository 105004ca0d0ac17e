// Notices a *congested* disk: the journal's writes wait in its queue, because it is at its limit of bytes or operations.
// A disk whose syncs are always slow is not congested. A loop that waits for a core looks the same, so this is
// only a hint for batching, and no status. Pure. Owner: JournalWriter.
#pragma once

#include <algorithm>

#include "protocol/base/clock.h"

namespace sluice::storage {

class Congestion {
 public:
  void wrote(Nanos took) {
    quickest_ = std::min(quickest_, took);
    const Nanos limit = 2 * quickest_ + kHarmlessWait;
    // The cap keeps a few stalls from counting as congestion.
    const Nanos counted = std::min(took, 4 * limit);
    mean_ += (counted - mean_) / kWritesAMean;
    holds_ = mean_ > (holds_ ? limit * 3 / 4 : limit);
    if (mean_ > limit + kHarmlessWait)
      severe_for_ = std::min(severe_for_ + counted, kLastingAfter);
    else if (!holds_ || !lasts())
      severe_for_ = {};
  }
  bool holds() const { return holds_; }
  /// Whether it is the load's own, and not that of a checkpoint.
  bool lasts() const { return severe_for_ == kLastingAfter; }

 private:
  static constexpr Nanos kHarmlessWait = std::chrono::milliseconds(1), kLastingAfter = std::chrono::milliseconds(400);
  static constexpr int kWritesAMean = 64;

  Nanos quickest_ = std::chrono::minutes(1), mean_{0}, severe_for_{0};
  bool holds_ = false;
};

}  // namespace sluice::storage
