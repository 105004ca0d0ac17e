// Keeps the retries of a route below a fifth of its calls, plus ten a second. Otherwise retries would triple the load of a
// service that is failing already. It counts over the last five to ten seconds. Pure. Owner: the route's target.
#pragma once

#include <cstdint>
#include <utility>

#include "protocol/base/clock.h"

namespace sluice::gateway {

class RetryBudget {
 public:
  void count_call(SteadyTime now) {
    move_on(now);
    ++present_.calls;
  }
  /// Returns false if no retry is left.
  bool take_retry(SteadyTime now) {
    move_on(now);
    const std::int64_t for_time = (now - start_ + kSpan) / Millis(100);
    if (present_.retries + last_.retries >= (present_.calls + last_.calls) / 5 + for_time) return false;
    ++present_.retries;
    return true;
  }

 private:
  static constexpr Nanos kSpan = std::chrono::seconds(5);
  struct Counts {
    std::int64_t calls, retries;
  };

  void move_on(SteadyTime now) {
    if (now - start_ < kSpan) return;
    last_ = now - start_ < 2 * kSpan ? present_ : Counts{};
    present_ = {};
    start_ = now;
  }

  SteadyTime start_{0};
  Counts present_{}, last_{};
};

}  // namespace sluice::gateway
