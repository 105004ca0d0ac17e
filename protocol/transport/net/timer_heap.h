// The timers of one loop: a heap by time, and the callbacks by id, so that cancelling is cheap.
// Cancelled timers leave the heap lazily, and all at once when they outnumber the living ones. So
// each waiting fetch can arm and cancel a timer without a search, and without memory that grows.
// Invariants: of two timers with the same time, the older one runs first.
// A timer that is armed while timers fire waits for the next round.
// Thread safety: one thread. Owner: protocol/transport/net.
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "protocol/base/clock.h"

namespace sluice::broker {

class TimerHeap {
 public:
  Clock::TimerId add(SteadyTime when, UniqueFunction<void()> callback);
  void cancel(Clock::TimerId id);
  /// Runs the callbacks that are due at `now`, and returns their number.
  std::size_t fire(SteadyTime now);
  /// The time of the earliest living timer.
  std::optional<SteadyTime> next_due();

  std::size_t living() const { return callbacks_.size(); }
  std::size_t heap_size() const { return heap_.size(); }

 private:
  struct Entry {
    SteadyTime when;
    Clock::TimerId id;
  };
  static bool later(const Entry& a, const Entry& b) { return a.when != b.when ? a.when > b.when : a.id > b.id; }
  void drop_top();
  void compact();

  std::vector<Entry> heap_;
  std::unordered_map<Clock::TimerId, UniqueFunction<void()>> callbacks_;
  Clock::TimerId last_id_ = 0;
};

}  // namespace sluice::broker
