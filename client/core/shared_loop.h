// One loop, which either the library's thread or a waiting caller turns. A thread that publishes one message after the
// other and waits for each thus sends and receives by itself. No second thread has to be woken for it.
//
//   the thread  --(callers waited alone kAlone times in a row, and nothing else is expected)-->  nobody
//   nobody      --(work_off(): what was queued, no more; drive(): until its outcome is there)-->  a caller  -->  nobody
//   nobody      --(post(), rouse(), something expected, a timer, two who wait, kLeave without a caller)-->  the thread
//
// Invariants:
// - One thread at a time has the loop. It takes and leaves the loop under the mutex, which orders the work of both.
// - The loop is without a thread only while nothing but the next call is expected. A PING or a changed layout can
//   arrive unasked, and then waits kLeave at most.
// - A thread that queues work wakes the one that has the loop, or sees that there is none and says so.
// - Nothing is called with the mutex held.
//
// Thread safety: run() on one thread; expect() on the thread that has the loop; all else from every thread.
// Owner: ThreadRuntime, and its thread.
#pragma once

#include <sluice/pending.h>

#include <atomic>
#include <condition_variable>
#include <mutex>

#include "client/core/callback_queue.h"
#include "client/core/library_thread.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice {

class SharedLoop final : public sluice_detail::Driver {
 public:
  static constexpr int kAlone = 4;
  static constexpr Nanos kLeave = std::chrono::milliseconds(50);

  explicit SharedLoop(Nanos spin, Nanos leave = kLeave);

  broker::EventLoop& loop() { return loop_; }
  CallbackQueue& callbacks() { return callbacks_; }
  /// The library's thread runs this until end(), and then finishes the work that was posted before. Later work is
  /// destroyed.
  void run();
  void end();
  /// On the loop's thread: while this is set, run() goes on after end().
  void keep_running(bool keeps) { keeps_running_ = keeps; }

  void post(UniqueFunction<void()> work);
  /// post() in two steps, for callers that hold a lock. After the lock, the caller calls rouse(), or work_off() if it
  /// waits for the result.
  void queue(UniqueFunction<void()> work) { loop_.post(std::move(work)); }
  void rouse() override;
  void work_off() noexcept;
  /// So many more things, or less, may come at any time: answers, deliveries, requests.
  void expect(int change) { expected_.fetch_add(change, std::memory_order_relaxed); }

  bool drive(const std::function<bool()>& over) noexcept override;
  void answered() override;
  void wake() override {
    if (!inherited()) loop_.wake();
  }
  bool here() const override;
  bool call_later(Callback<void()>& call) override;
  /// Whether this process is the child of a fork() and the loop belongs to its parent. A Pending of the parent may
  /// still call the loop then: here() returns true, so that nobody waits, and the other functions do nothing.
  bool inherited() const { return forks() != forks_; }

 private:
  enum class Turns { thread, caller, nobody };
  bool thread_goes_on();
  bool taken(std::unique_lock<std::mutex>& lock);
  void left(bool back);
  void await_turn(std::unique_lock<std::mutex>& lock);

  const unsigned forks_ = forks();
  const Nanos leave_;
  broker::EventLoop loop_;
  CallbackQueue callbacks_{loop_, this};
  std::atomic<int> expected_{0};
  std::atomic<int> alone_{0};    ///< written under the mutex: callers in a row who waited as the only one
  std::atomic<int> waiting_{0};  ///< written under the mutex: callers without an outcome who have not the loop
  std::atomic<bool> ending_{false};
  bool keeps_running_ = false;  ///< the loop's thread

  std::mutex mutex_;
  std::condition_variable wanted_;  ///< the library's thread waits
  Turns turns_ = Turns::thread;     ///< mutex
  bool called_ = false;             ///< mutex: the library's thread is to take over
  bool resting_ = false;            ///< mutex: it waits without a time
  SteadyTime since_{0};             ///< mutex: when the loop was taken, or left
};

}  // namespace sluice
