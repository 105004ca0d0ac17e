// Keeps the program's callbacks from delaying heartbeats and renewals.
//
// A client without heartbeats calls back directly. After protect(), callbacks wait in a queue until the loop's turn is
// over. The loop's thread then lends the loop and runs them. If they take long, a second thread turns the loop
// meanwhile. So a quick callback costs no change of threads.
//
//   the loop's thread turns --run()--> lent --kPatience--> the stand-in turns
//              ^                         |                         |
//              +-------------------------+--the callbacks return---+
//
// Invariants:
// - Callbacks run one at a time, in the order of add(). The outcomes of calls take the same way.
// - One thread at a time has the loop. The mutex orders their work.
// - The stand-in runs no callback. It rests if kMostWaiting callbacks wait, so a program that hangs falls silent.
//
// Thread safety: the thread that has the loop, except for with_loop(). Owner: SharedLoop.
#pragma once

#include <sluice/pending.h>

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "protocol/base/clock.h"
#include "protocol/base/unique_function.h"

namespace sluice {

namespace broker {
class EventLoop;
}

class CallbackQueue {
 public:
  using Warn = UniqueFunction<void(const std::string&)>;

  /// For as long as it lives, this thread has the loop of `queue`. nullptr: it runs the program's code.
  class Turning {
   public:
    explicit Turning(CallbackQueue* queue);
    ~Turning();
    Turning(const Turning&) = delete;
    Turning& operator=(const Turning&) = delete;

   private:
    CallbackQueue* const outer_;
  };
  /// The queue of the loop that this thread has, or nullptr.
  static CallbackQueue* current();

  /// `owner` names the loop for CallsBack.
  CallbackQueue(broker::EventLoop& loop, const void* owner) : loop_(loop), owner_(owner) {}

  /// Sets the function that reports slow callbacks.
  void warn_with(Warn warn) { warn_ = std::move(warn); }
  void protect();
  bool protects() const { return protects_; }
  /// `what` names the callback for the log, and is a literal.
  void add(const char* what, UniqueFunction<void()> call) { waiting_.push_back({what, std::move(call)}); }
  /// A direct callback has returned.
  void took(const char* what, Nanos time);
  /// Runs the callbacks that wait. Only between two turns.
  void run();
  /// Within a callback: runs `work` while no other thread has the loop.
  void with_loop(UniqueFunction<void()> work);
  /// Ends the stand-in, and runs the last callbacks.
  void end();

 private:
  static constexpr Nanos kPatience = std::chrono::milliseconds(50), kSlow = std::chrono::seconds(1);
  static constexpr std::size_t kMostWaiting = 100'000;
  struct Entry {
    const char* what;
    UniqueFunction<void()> call;
  };
  void lend(bool new_round);
  void take_back();
  void stand_in();
  void turn_while_lent();

  broker::EventLoop& loop_;
  const void* const owner_;
  Warn warn_;
  SteadyTime warn_again_{0};
  bool protects_ = false, ended_ = false;
  std::vector<Entry> waiting_, running_;
  std::atomic<const char*> what_{""};  ///< of the callback that runs

  std::mutex mutex_;
  std::condition_variable wanted_, returned_;
  std::atomic<bool> lent_{false};  ///< written under the mutex
  std::uint64_t round_ = 0;        ///< mutex: counts the calls of run() that had callbacks
  bool stands_in_ = false, parked_ = false, dismissed_ = false;  ///< mutex
  std::thread stand_in_;
};

/// Calls the program from the loop's thread: at once, or after this turn. So `call` owns its data, and uses only what
/// every thread may use.
template <class Call>
void call_program(const char* what, Call call) {
  CallbackQueue* const queue = CallbackQueue::current();
  if (queue == nullptr) return call();
  if (queue->protects()) return queue->add(what, std::move(call));
  const auto begin = std::chrono::steady_clock::now();
  call();
  queue->took(what, std::chrono::steady_clock::now() - begin);
}

}  // namespace sluice
