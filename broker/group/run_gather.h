// Gathers all requests that a producer has in flight into one run.
//
// A client with five requests in flight sends the next ones as its answers arrive. If the first of them began a run at
// once, the others would need a second run, with its own syncs. So a partition's batches wait until as many bytes have
// come as were in flight before: the *window*. If they don't come in time, the producer is far away or has a pace of its
// own, and the gathering rests. Pure. Owner: Appends.
#pragma once

#include <cstddef>
#include <optional>

#include "protocol/base/clock.h"

namespace sluice::broker {

class RunGather {
 public:
  /// Beyond this window, overlapping runs gain more than larger ones.
  static constexpr std::size_t kLargestWindow = 768U << 10;
  static constexpr Nanos kLongestRun = std::chrono::milliseconds(10), kLongestWait = std::chrono::milliseconds(1);
  static constexpr Nanos kRest = std::chrono::milliseconds(500);

  /// How long the queued bytes should wait for more. nullopt: they go now.
  std::optional<Nanos> wait_of(std::size_t queued_bytes, SteadyTime now);
  void submitted(std::size_t bytes, SteadyTime now);
  void answered(std::size_t bytes, SteadyTime now);

 private:
  /// A window that fills earns one credit. The gathering rests when misses have used them up.
  static constexpr int kMostCredit = 32, kCostOfMiss = 4;

  std::size_t window_ = 0, unanswered_ = 0;
  SteadyTime submitted_at_{0}, deadline_{0}, rests_until_{0};
  int credit_ = kCostOfMiss;
  bool has_waited_ = false;  ///< since the last entry
};

}  // namespace sluice::broker
