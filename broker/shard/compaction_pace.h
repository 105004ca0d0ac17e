// Slows compaction down while any shard of the node writes, because a pass at full speed keeps the disk's queue full.
// A pass also has to outrun the producers. So it reads at a fixed rate, and on top of that a multiple of what they write.
// Pure. Owner: Compactor.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <utility>

#include "protocol/base/clock.h"

namespace sluice::broker {

/// The bytes of the journals and runs of all shards. Any thread may use it.
using WrittenTotal = std::atomic<std::uint64_t>;

class CompactionPace {
 public:
  static constexpr std::uint64_t kStepBytes = 256U << 10, kTimesWritten = 4;
  static constexpr Nanos kRestAStep = std::chrono::milliseconds(2), kQuietAfter = std::chrono::milliseconds(100);

  /// The time until the next slice. The totals are those of the shard's reads, and of the node's durable writes.
  Nanos rest(std::uint64_t read_bytes, std::uint64_t written_bytes, SteadyTime now) {
    constexpr std::uint64_t kMostEarned = 64U << 20;
    if (const std::uint64_t more = written_bytes - std::exchange(written_bytes_, written_bytes); more > 0) {
      earned_bytes_ = std::min(earned_bytes_ + kTimesWritten * more, kMostEarned);
      quiet_from_ = now + kQuietAfter;
    }
    // Consumers' reads count too, so a rest has a limit, and a slice follows each one.
    if (rests_ && now < rest_ends_) return rest_ends_ - now;
    if (std::exchange(rests_, false) || read_bytes - read_bytes_ < kStepBytes * 3 / 4) return {};
    read_bytes_ = read_bytes;
    rests_ = earned_bytes_ < kStepBytes && now < quiet_from_;
    if (earned_bytes_ >= kStepBytes) earned_bytes_ -= kStepBytes;
    rest_ends_ = now + kRestAStep;
    return rests_ ? kRestAStep : Nanos(0);
  }

 private:
  std::uint64_t read_bytes_ = 0, written_bytes_ = 0, earned_bytes_ = 0;
  SteadyTime quiet_from_{0}, rest_ends_{0};
  bool rests_ = false;
};

}  // namespace sluice::broker
