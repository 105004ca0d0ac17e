// The Clock seam: the time and the timers of one shard. The real
// clocks are in protocol/transport/net, the simulated one is in tests/sim.
// Thread safety: a Clock belongs to one shard's thread.
#pragma once

#include <chrono>
#include <cstdint>

#include "protocol/base/unique_function.h"

namespace sluice {

using Nanos = std::chrono::nanoseconds;
using Millis = std::chrono::milliseconds;

/// Monotonic time since an arbitrary start.
using SteadyTime = Nanos;
/// Milliseconds since 1970-01-01 UTC, as Kafka's timestamps.
using WallTime = Millis;

class Clock {
 public:
  using TimerId = std::uint64_t;  ///< never 0
  virtual ~Clock() = default;

  virtual SteadyTime steady() const = 0;
  /// Like steady(), but includes the time for which the machine slept.
  /// The wall clock drifts from it only if somebody sets the wall clock.
  virtual SteadyTime since_boot() const = 0;
  virtual WallTime wall() const = 0;

  /// Calls `callback` once on this shard's loop, not before `when`. If that time has
  /// passed, the call comes in the next turn of the loop, never inside this function.
  virtual TimerId call_at(SteadyTime when, UniqueFunction<void()> callback) = 0;
  TimerId call_after(Nanos delay, UniqueFunction<void()> callback) {
    return call_at(steady() + delay, std::move(callback));
  }
  /// Cancels a timer. Does nothing if it has fired or was cancelled already.
  virtual void cancel(TimerId id) = 0;
};

}  // namespace sluice
