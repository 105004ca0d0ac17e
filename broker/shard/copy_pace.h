// Slows down the copies that other nodes take from a shard, while producers write to that shard.
//
// A copy at full speed fills the disk's queue and the core, so producers would wait behind it. But a copy also has to
// outrun the producers. So it gets a fixed rate, and on top of that a multiple of what they write.
// Pure: the caller tells it how much the journal has written. Owner: Copies.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/base/clock.h"

namespace sluice::broker {

/// The terms of one answer.
struct CopyStep {
  static constexpr Nanos kLongestPause = std::chrono::seconds(10);

  std::size_t most_bytes = 0;
  std::uint64_t earned_bytes = 0;  ///< these cause no pause
  std::uint64_t bytes_per_s = 0;   ///< 0: no limit
  /// The least time from the question of an answer with `bytes` to the next question.
  Nanos pause_after(std::size_t bytes) const;
};

class CopyPace {
 public:
  /// Reading and encrypting this much delays a producer by less than its own write.
  static constexpr std::size_t kLeastStep = 128U << 10;
  /// Two nodes that copy at once are still twice as fast as the producers.
  static constexpr std::uint64_t kTimesProduced = 4;

  explicit CopyPace(std::uint64_t bytes_per_s) : bytes_per_s_(bytes_per_s) {}

  /// `journal_bytes` counts everything that the journal has written since the start.
  CopyStep next(std::size_t asked_bytes, bool producers_write, std::uint64_t journal_bytes);

 private:
  const std::uint64_t bytes_per_s_;
  std::uint64_t journal_bytes_ = 0;  ///< at the last step
};

}  // namespace sluice::broker
