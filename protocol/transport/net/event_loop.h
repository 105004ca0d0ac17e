// The loop of one shard's thread. It runs sockets, timers, wake-ups
// from other threads, and the shard's own work once per turn.
//
// One turn does these steps:
//   1. take the time, and fire due timers
//   2. run the posted work
//   3. run ready socket handlers, up to a bound
//   4. give each stream that receives much one slice, up to a bound for all, and run ready handlers after each slice
//   5. run the deferred work, and call the turn hook
//
// After a turn with work, the loop looks for work again at once, and goes on looking for `spin` when there is
// none. On virtual machines a wake-up costs more than the work. The loop does not spin if it has learned that
// work comes later than that (SpinGuess). Then it sleeps until a socket, a watch, a post or a timer wakes it.
//
// Invariants: steady() never goes back. A timer never fires before its time or inside call_at(). After
// setting `sleeping_`, the loop looks for posts once more before it sleeps, so that no wake-up is lost.
// Thread safety: post(), wake() and stop() from every thread; everything else on the loop's thread, or
// before run() starts. Owner: protocol/transport/net. Only event_loop_impl.h and the .cc files of this folder see Asio.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "protocol/base/clock.h"
#include "protocol/base/histogram.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

struct EventLoopOptions {
  /// How long the loop looks for work before it sleeps, after
  /// there was some. Use 0 if runnable threads outnumber cores.
  Nanos spin = std::chrono::microseconds(50);
  /// Socket handlers per turn. This bounds how long the turn hook (journal, mailboxes) has to wait.
  std::size_t handlers_per_turn = 256;
  /// Bytes per turn for all streams that receive more at once than a small request. They
  /// take turns with one slice each, so that small requests wait for no more than this.
  std::size_t bulk_bytes_per_turn = 128U << 10;
};

/// Statistics of a loop since it was made.
struct LoopStats {
  Histogram turn_ns;  ///< turns that had work; a turn that only looked for work does not count
  std::uint64_t sleeps = 0;
};

class EventLoop final : public Clock {
 public:
  explicit EventLoop(EventLoopOptions options = {});
  /// Streams, listeners and watches on this loop must be gone.
  ~EventLoop() override;
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  /// While the loop runs, the time at the start of this turn, which lags by at most a turn; else the real time.
  SteadyTime steady() const override;
  SteadyTime since_boot() const override;
  WallTime wall() const override;
  TimerId call_at(SteadyTime when, UniqueFunction<void()> callback) override;
  void cancel(TimerId id) override;

  /// Runs `work` on the loop's thread. Thread-safe. It never blocks for long and never refuses, so callers
  /// must bound their posts. When the loop is destroyed, work that has not run is destroyed with it.
  void post(UniqueFunction<void()> work);
  /// Causes another turn, and so another call of the turn hook.
  /// Thread-safe. It costs a system call only if the loop sleeps.
  void wake();
  /// Destroys all posted and deferred work and all timers, and from now on everything that is posted.
  /// For a caller that stops turning the loop while others may still hold it. On the loop's thread.
  void close();
  /// Runs `work` in the current turn, or in the next one if none is
  /// under way. It is a cheaper post() for the loop's own thread.
  void defer(UniqueFunction<void()> work);

  /// Calls `readable` when `fd` (for example an eventfd) can be read. The loop checks this before
  /// it sleeps, and now and then while it is busy, because each check costs a system call and the
  /// turn hook can check by itself. If `fd` is not drained by the next sleep, `readable` is
  /// called again. `fd` becomes non-blocking, is never closed here, and must outlive the watch.
  void watch_fd(int fd, UniqueFunction<void()> readable);
  /// Removes a watch; `readable` is not called any more. An fd that is not watched is ignored.
  void unwatch_fd(int fd);

  /// Sets a function that is called at the end of every turn. It returns true if it did some work.
  void set_turn_hook(UniqueFunction<bool()> hook);
  /// For a hook that expects work very soon: the loop does not sleep after this turn, unless the time has come.
  void stay_awake_until(SteadyTime time);

  /// Turns until stop(). The thread that calls it is the loop's thread.
  void run();
  /// Turns while `going()` returns true; the loop asks before each turn. If another thread changes the
  /// answer, it then calls wake(). The calling thread is the loop's thread until this returns. Several
  /// threads may take turns at that, if they ensure that the work of one happens before the work of the next.
  void run_while(UniqueFunction<bool()> going);
  /// Runs posted work, and the work that it defers, without looking at
  /// timers and sockets. For a thread that has the loop for a moment.
  void run_posted();
  /// Ends run() after the current turn. If stop() comes before run(), run() returns at once. Thread-safe.
  void stop();
  /// The statistics up to now. On the loop's thread.
  const LoopStats& stats() const;
  /// Whether there is nothing to do before a timer, a socket or a post. On the
  /// loop's thread, or by a caller that keeps other threads from the loop.
  bool at_rest() const;
  /// The time of the next timer, if there is one. The same threads may call it.
  std::optional<SteadyTime> next_due() const;
  /// Makes one turn that does not sleep, for tests and for drivers of several loops. Returns true if there was work.
  bool poll();

  struct Impl;  ///< only this folder sees it
  Impl& impl() { return *impl_; }

 private:
  std::unique_ptr<Impl> impl_;
};

}  // namespace sluice::broker
