#include "broker/shard/copy_pace.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {

Nanos CopyStep::pause_after(std::size_t bytes) const {
  if (bytes_per_s == 0 || bytes <= earned_bytes) return Nanos(0);
  return std::min(Nanos((bytes - earned_bytes) * 1'000'000'000 / bytes_per_s), kLongestPause);
}

CopyStep CopyPace::next(std::size_t asked_bytes, bool producers_write, std::uint64_t journal_bytes) {
  const std::uint64_t earned = kTimesProduced * (journal_bytes - std::exchange(journal_bytes_, journal_bytes));
  if (!producers_write || bytes_per_s_ == 0) return {.most_bytes = asked_bytes};
  return {std::min<std::uint64_t>(asked_bytes, std::max<std::uint64_t>(kLeastStep, earned)), earned, bytes_per_s_};
}

}  // namespace sluice::broker
