// Derives an election timeout from the stalls of one shard: its pauses, and the times in which it was cut off as a leader.
// Rare stalls change nothing, because a longer timeout slows every failover.
// Invariant: it keeps a bounded number of stalls. Pure. Owner: Elections.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>

#include "protocol/base/clock.h"

namespace sluice::broker {

class Stalls {
 public:
  static constexpr Nanos kRememberedFor = std::chrono::minutes(3);

  /// `usual` is the election timeout of the settings.
  explicit Stalls(Millis usual) : usual_(usual) {}
  Millis longest_timeout() const { return 8 * usual_; }

  /// A stall that no timeout could outlast is an outage, and does not count.
  void add(Millis length, SteadyTime now) {
    if (length < usual_ || length > longest_timeout()) return;
    recent_.push_back({now, length});
    while (recent_.size() > kMany || now - recent_.front().ended > kRememberedFor) recent_.pop_front();
    const bool is_burst = recent_.size() >= kBurst && now - recent_[recent_.size() - kBurst].ended <= kBurstWithin;
    if (is_burst || recent_.size() == kMany || now < frequent_until_) frequent_until_ = now + kRememberedFor;
  }

  /// Returns 0 unless the stalls are frequent.
  Millis needed_timeout(SteadyTime now) const {
    if (now >= frequent_until_) return Millis(0);
    return std::min(std::ranges::max(recent_, {}, &Stall::length).length * 3 / 2, longest_timeout());
  }

 private:
  static constexpr std::size_t kBurst = 5, kMany = 12;
  static constexpr Nanos kBurstWithin = std::chrono::seconds(20);
  struct Stall {
    SteadyTime ended;
    Millis length;
  };

  Millis usual_;
  std::deque<Stall> recent_;
  SteadyTime frequent_until_{0};
};

}  // namespace sluice::broker
