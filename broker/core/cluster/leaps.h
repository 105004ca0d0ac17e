// Says how far a recovery raises its counters: terms, leader epochs and revisions. An old copy knows nothing of the
// recoveries since its time. So each recovery raises the counters to the *mark*, which is the wall clock in seconds since 2001.
// A counter rises by less than one a second on average, so it stays below the mark of any later recovery.
// Leader epochs have 31 bits, which last until 2069. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "broker/core/partition/epoch_history.h"
#include "protocol/base/clock.h"
#include "protocol/platform/recovered_epochs.h"

namespace sluice::broker {

class Leaps {
 public:
  Leaps() = default;
  /// `age` is that of the newest entry.
  Leaps(WallTime now, Millis age) : mark_(mark_at(now)), least_(age / std::chrono::seconds(1) + 1) {}

  /// Returns the amount to add to a counter of this value.
  std::uint64_t from(std::uint64_t counter) {
    const auto value = static_cast<std::int64_t>(counter);
    const std::int64_t raised = std::max({value + least_, mark_, std::int64_t{kLeastRecoveredEpoch}});
    // Some clock was wrong, so only a wide margin helps.
    if (raised > mark_ + kLongestWaitS) return static_cast<std::uint64_t>(raised - value + kLeastEpochLeap);
    highest_ = std::max(highest_, raised);
    return static_cast<std::uint64_t>(raised - value);
  }
  /// The recovery must last so long, so that the next one has a higher mark than its counters.
  std::chrono::seconds least_duration() const { return std::chrono::seconds(highest_ == 0 ? 0 : highest_ + 1 - mark_); }

 private:
  static constexpr std::int64_t kLongestWaitS = 30;
  static std::int64_t mark_at(WallTime now) { return now / std::chrono::seconds(1) - 1'000'000'000; }

  std::int64_t mark_ = 0, least_ = 1, highest_ = 0;
};

}  // namespace sluice::broker
