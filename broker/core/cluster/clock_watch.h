// ClockWatch says whether the wall clock may decide what is old. It compares the wall clock with the clock that
// also counts the time asleep. The two differ only after somebody sets the wall clock. Then the wall clock may
// be wrong, or may have been wrong before. It counts again once both clocks have agreed for kClocksAgreeFor.
//
// Pure. Owner: Shard, which looks once a second.
#pragma once

#include <optional>
#include <utility>

#include "protocol/base/clock.h"

namespace sluice::broker {

inline constexpr Nanos kClocksAgreeFor = std::chrono::seconds(10);
inline constexpr Nanos kNotableStep = std::chrono::seconds(10);  ///< of the wall clock, between two looks

class ClockWatch {
 public:
  explicit ClockWatch(Nanos agree_for = kClocksAgreeFor) : agree_for_(agree_for) {}

  /// Returns how far the wall clock was set since the last look, if that is notable.
  std::optional<Nanos> look(WallTime wall, SteadyTime since_boot) {
    const Nanos apart = Nanos(wall) - since_boot;
    const Nanos step = apart - std::exchange(apart_, apart);
    const bool first = !std::exchange(looked_, true);
    const bool notable = step >= kNotableStep || step <= -kNotableStep;
    if (first || notable) agreed_since_ = since_boot;
    trusted_ = since_boot - agreed_since_ >= agree_for_;
    return notable && !first ? std::optional(step) : std::nullopt;
  }
  /// The result of the last look.
  bool trusted() const { return trusted_; }

 private:
  Nanos agree_for_;
  Nanos apart_{0};
  SteadyTime agreed_since_{0};
  bool looked_ = false;
  bool trusted_ = false;
};

}  // namespace sluice::broker
