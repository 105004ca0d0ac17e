// The time of a shard's leases. A loop that stands still hears no renewals, so a pause counts only up to kLongestStep. A
// leader with leases looks more often than that. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>

#include "protocol/base/clock.h"

namespace sluice::broker {

class LeaseClock {
 public:
  static constexpr Nanos kLongestStep = std::chrono::seconds(2);

  Nanos now(SteadyTime steady) { return now_ += std::min(steady - std::exchange(looked_, steady), kLongestStep); }

 private:
  SteadyTime looked_{0};
  Nanos now_{0};
};

}  // namespace sluice::broker
