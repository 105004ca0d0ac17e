// Chooses the compressed batches of a connection whose records the broker checks. Unpacking all would multiply the CPU of a
// fast producer. A faulty encoder spoils most of its batches, so a sample finds it, and a slow producer is checked whole.
// Pure: the caller passes the time. Owner: KafkaSession.
#pragma once

#include <algorithm>
#include <cstddef>

#include "protocol/base/clock.h"

namespace sluice::broker {

class UnpackBudget {
 public:
  /// Returns the most bytes that the check of this batch may unpack; 0: it is not checked.
  std::size_t take(std::size_t batch_bytes, SteadyTime now) {
    if (paid_until_ > now + kBurst) return 0;
    const std::size_t bytes = std::max(batch_bytes, kLeastBytes);
    paid_until_ = std::max(paid_until_, now) + static_cast<Nanos::rep>(bytes) * kByteCosts;
    if (now < next_full_check_) return std::min(bytes * kMostRatio, kMostUnpackedBytes);
    next_full_check_ = now + std::chrono::seconds(1);  // a small batch may unpack to very much
    return kMostUnpackedBytes;
  }

 private:
  static constexpr Nanos kByteCosts{4'000}, kBurst = std::chrono::seconds(4);  // 250 KB a second, and 1 MB at once
  static constexpr std::size_t kLeastBytes = 1U << 10, kMostRatio = 32, kMostUnpackedBytes = 8U << 20;

  SteadyTime paid_until_{0}, next_full_check_{0};
};

}  // namespace sluice::broker
