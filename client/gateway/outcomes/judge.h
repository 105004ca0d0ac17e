// Decides whether a route or a webhook fails, from its results at all gateways since the first suspicious ones.
// Invariant: only a success makes it sound again, so silence ends nothing. Pure. Owner: Outcomes.
#pragma once

#include <deque>

#include "client/gateway/definitions/kept_problems.h"
#include "protocol/base/clock.h"

namespace sluice::gateway {

class Judge {
 public:
  enum class Kind : std::uint8_t { route, webhook };
  enum class Finding : std::uint8_t { undecided, failing, sound };

  /// Whether these results need a judge.
  static bool is_suspicious(const Results& results);

  void take(const Results& results, SteadyTime now);
  /// The failures so far have another cause. One of each kind stays, so the judge still awaits a success.
  void excuse(SteadyTime now);
  Nanos calm_for(SteadyTime now) const { return now - last_failure_; }
  Finding finding(Kind kind, SteadyTime now) const;

 private:
  struct Sample {
    SteadyTime at{0};
    std::uint64_t calls = 0, failed = 0;
  };

  std::deque<Sample> window_;             ///< the last 10 seconds, or the last 20 calls if those are more
  std::uint64_t calls_ = 0, failed_ = 0;  ///< in the window
  std::uint64_t good_in_a_row_ = 0, failed_in_a_row_ = 0, missed_in_a_row_ = 0;
  SteadyTime first_failure_{0}, last_failure_{0}, first_miss_{0};
};

}  // namespace sluice::gateway
