// The times around the next start of a copy that has ended by itself. Pure. Owner: ProgramCopy.
#pragma once

#include <algorithm>
#include <chrono>

namespace sluice::agent {

class RestartPauses {
 public:
  using Span = std::chrono::milliseconds;

  void ended_after(Span run) {
    const bool is_first = pause_ == Span(0) || run >= kGoodRun;
    pause_ = is_first ? kFirstPause : std::min(2 * pause_, kLongestPause);
    trial_ = is_first ? Span(0) : std::min(run + kFirstPause, kLongestTrial);
  }
  /// The time until the next start.
  Span pause() const { return pause_; }
  /// The next run has to last so long before it is up. Otherwise each start of a crash loop would get calls, and would
  /// end the alert.
  Span trial() const { return trial_; }

 private:
  static constexpr Span kFirstPause{1'000}, kLongestPause{30'000}, kGoodRun{60'000}, kLongestTrial{10'000};

  Span pause_{0}, trial_{0};
};

}  // namespace sluice::agent
