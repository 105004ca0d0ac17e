// The times and sizes of the balancer. Simulators make them small. A plain value.
#pragma once

#include <chrono>
#include <cstdint>

#include "protocol/base/clock.h"

namespace sluice::broker {

struct BalanceOptions {
  Millis replace_after = std::chrono::minutes(15);  ///< 0 = dead nodes keep their replicas
  /// Balancing waits for so long after a restart, and loads are averaged over it. A group rests for so long after a new
  /// preferred leader, and for six times as long after a move.
  Millis calm = std::chrono::minutes(10);
  Millis stuck_after = std::chrono::minutes(5);  ///< without progress of a move
  Millis report_every = std::chrono::seconds(10);
  /// A group counts as at least so large and so busy, so that an idle cluster spreads, too.
  std::uint64_t least_bytes = 64U << 20, least_load = 100'000;
};

}  // namespace sluice::broker
