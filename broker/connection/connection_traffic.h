// The counters of one connection, and their rates. The connection only adds to `total`. The sweep of its server takes the
// samples, so a rate covers the last 4 to 10 seconds. Pure. Owner: Connection.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "protocol/base/clock.h"

namespace sluice::broker {

class ConnectionTraffic {
 public:
  struct Counts {
    std::uint64_t received_bytes = 0, sent_bytes = 0, requests = 0;
  };

  explicit ConnectionTraffic(SteadyTime now) : opened(now), older_{now}, newer_{now} {}

  void sample(SteadyTime now) {
    if (now - newer_.at >= std::chrono::seconds(4)) older_ = std::exchange(newer_, {now, total});
  }
  double a_second(std::uint64_t Counts::* counter, SteadyTime now) const {
    return static_cast<double>(total.*counter - older_.counts.*counter) /
           std::max(1.0, std::chrono::duration<double>(now - older_.at).count());
  }

  const SteadyTime opened;
  Counts total;

 private:
  struct Sample {
    SteadyTime at;
    Counts counts = {};
  };
  Sample older_, newer_;
};

}  // namespace sluice::broker
