// SyncWatch says whether a journal is too slow for a member of a cluster. It is so when it has owed the same sync for
// a second, and for some seconds after that. Only the time between close looks counts, because a process that stood still
// has not seen its completions yet. Pure. Owner: Shard.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "protocol/base/clock.h"

namespace sluice::broker {

class SyncWatch {
 public:
  /// `oldest_write` is any number that changes when the journal makes progress; 0: it owes nothing.
  bool is_slow(std::uint64_t oldest_write, SteadyTime now) {
    const Nanos passed = std::min<Nanos>(now - std::exchange(looked_, now), kLongestStep);
    owed_for_ = oldest_write != 0 && oldest_write == write_ ? owed_for_ + passed : Nanos(0);
    write_ = oldest_write;
    if (owed_for_ >= kSlowFrom) slow_until_ = now + kSlowFor;
    return now < slow_until_;
  }

 private:
  static constexpr Millis kSlowFrom{1'000}, kSlowFor{3'000}, kLongestStep{250};

  std::uint64_t write_ = 0;
  Nanos owed_for_{0};
  SteadyTime looked_{0}, slow_until_{0};
};

}  // namespace sluice::broker
