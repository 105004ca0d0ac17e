// Virtual time for tests. A SimScheduler holds the events of a whole simulated world and steps from one to the next. A
// SimClock implements the Clock seam for one shard of one node. Its wall clock can be wrong.
//
// Invariants: time never goes back. An event never runs before its time, nor inside the call that scheduled it. With
// the same calls and the same seed, the same events run in the same order. Every event has an owner (a simulated
// process), so that a crash drops the events of the dead process.
// Thread safety: one thread.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/random.h"
#include "protocol/base/unique_function.h"

namespace sluice::sim {

/// A simulated process. 0 is the test itself.
using OwnerId = std::uint64_t;

/// The order of events that are due at the same time.
enum class TieBreak {
  stable,  ///< the one scheduled first runs first
  seeded,  ///< random order: finds code that relies on an order which nothing guarantees
};

class SimScheduler {
 public:
  using EventId = Clock::TimerId;

  SimScheduler() = default;
  /// `seed` matters only to TieBreak::seeded.
  SimScheduler(TieBreak tie_break, std::uint64_t seed) : tie_break_(tie_break), random_(seed) {}
  SimScheduler(const SimScheduler&) = delete;
  SimScheduler& operator=(const SimScheduler&) = delete;
  ~SimScheduler();

  SteadyTime now() const { return now_; }
  /// Returns a number for a new process. It is never 0 and never repeats.
  OwnerId new_owner() { return ++last_owner_; }

  /// Runs `event` at `when`, or as the next one if that time has passed.
  EventId schedule_at(SteadyTime when, OwnerId owner, UniqueFunction<void()> event);
  EventId schedule_after(Nanos delay, OwnerId owner, UniqueFunction<void()> event) {
    return schedule_at(now_ + delay, owner, std::move(event));
  }
  /// Removes an event. Does nothing if the event has run or was cancelled.
  void cancel(EventId id);
  /// Removes all events of `owner`, whose process died. Returns their number.
  std::size_t cancel_owner(OwnerId owner);

  /// Puts off the events of `owner` until `until`, as for a process that is stopped.
  void pause(OwnerId owner, SteadyTime until) { paused_[owner] = until; }

  /// Advances to the next event and runs it. Returns false if there is none.
  bool run_next();
  /// Runs all events up to and including `when`, also those that they schedule, and sets the time to `when`. Returns
  /// the number of events that ran.
  std::size_t run_until(SteadyTime when);
  std::size_t run_for(Nanos duration) { return run_until(now_ + duration); }
  /// Runs until nothing is scheduled, at most `max_events`. Returns the number of events that ran.
  std::size_t run_until_idle(std::size_t max_events = std::numeric_limits<std::size_t>::max());

  /// The time of the next event.
  std::optional<SteadyTime> next_due() const;
  std::size_t pending() const { return events_.size() - free_slots_.size(); }
  std::uint64_t events_run() const { return events_run_; }

 private:
  struct Key {
    SteadyTime when;
    std::uint64_t tie;
    EventId id;
    auto operator<=>(const Key&) const = default;
  };
  struct Event {
    EventId id = 0;  ///< 0: the slot is free
    OwnerId owner = 0;
    UniqueFunction<void()> run;
  };

  bool is_pending(EventId id) const;
  void push(const Key& key);
  void pop_stale();
  UniqueFunction<void()> take(EventId id);

  std::vector<Key> due_;       ///< a heap. It keeps the keys of cancelled events, but never at its top
  std::vector<Event> events_;  ///< the low bits of an id are its slot here, and the high bits count the events
  std::vector<std::size_t> free_slots_;
  std::map<OwnerId, SteadyTime> paused_;
  SteadyTime now_{0};
  EventId last_event_ = 0;
  OwnerId last_owner_ = 0;
  std::uint64_t events_run_ = 0;
  TieBreak tie_break_ = TieBreak::stable;
  SeededRandom random_{0};
};

struct SimClockOptions {
  WallTime wall_start{1'700'000'000'000};  ///< the true wall time when the scheduler's time is 0
  Millis wall_skew{0};                     ///< the error of this node's wall clock
  Nanos steady_start{0};                   ///< steady() when the scheduler's time is 0: differs from node to node
};

class SimClock final : public Clock {
 public:
  /// Several clocks may have the same owner, such as those of the shards of one process.
  SimClock(SimScheduler& scheduler, OwnerId owner, SimClockOptions options = {})
      : scheduler_(scheduler), owner_(owner), options_(options) {}

  SteadyTime steady() const override { return scheduler_.now() + options_.steady_start; }
  SteadyTime since_boot() const override { return steady() + slept_; }
  WallTime wall() const override {
    return options_.wall_start + options_.wall_skew + std::chrono::duration_cast<Millis>(scheduler_.now() + slept_);
  }
  TimerId call_at(SteadyTime when, UniqueFunction<void()> callback) override {
    return scheduler_.schedule_at(when - options_.steady_start, owner_, std::move(callback));
  }
  void cancel(TimerId id) override { scheduler_.cancel(id); }

  /// Changes the error of the wall clock at once, as an administrator or NTP does.
  void set_wall_skew(Millis skew) { options_.wall_skew = skew; }
  /// Simulates a suspended machine: steady() stands still for `duration`, since_boot() does not.
  void sleep(Nanos duration) { slept_ += duration; }
  OwnerId owner() const { return owner_; }

 private:
  SimScheduler& scheduler_;
  OwnerId owner_;
  SimClockOptions options_;
  Nanos slept_{0};
};

}  // namespace sluice::sim
