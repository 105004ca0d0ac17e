// The limits of transactions, and their settings.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "protocol/base/clock.h"

namespace sluice::broker {

struct TransactionOptions {
  Millis most_timeout = std::chrono::hours(1);
  Millis id_expiry = std::chrono::days(7);
  std::size_t most_ids = 500'000;                     ///< of the cluster; each coordinator has an equal share
  Millis evictable_after = std::chrono::hours(1);     ///< at the limit, an id that was idle for so long makes room
  Millis reconnect_within = std::chrono::seconds(5);  ///< for a writer that has attached its connection
  std::int16_t first_epoch = 0;                       ///< of a new producer id; simulators begin near the last one
};

}  // namespace sluice::broker
