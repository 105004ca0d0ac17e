// See library_thread.h.
#include "client/core/library_thread.h"

#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <utility>
#include <vector>

#include "client/core/runtime.h"

namespace sluice {
namespace {

std::atomic<unsigned> fork_count{0};
thread_local std::optional<sigset_t> starters_mask;  ///< on the threads that block the program's signals

/// The threads that were left to end alone. Never destroyed: one may end when all else is gone.
struct LeftThreads {
  struct One {
    std::thread thread;
    std::shared_ptr<const bool> done;  ///< mutex: only its thread-local objects may be left of it
  };
  /// With the lock held. Joining them takes a moment, and is done without the lock. This thread is not among them.
  std::vector<One> take_done() {
    std::vector<One> ended;
    for (One& one : std::exchange(threads, {})) {
      const bool over = *one.done && one.thread.get_id() != std::this_thread::get_id();
      (over ? ended : threads).push_back(std::move(one));
    }
    return ended;
  }
  std::mutex mutex;
  std::condition_variable changed;
  std::vector<One> threads;        ///< mutex
  LeftThreads* parents = nullptr;  ///< of the process that forked this one
};
LeftThreads* left_threads = nullptr;

void in_child() {
  fork_count.fetch_add(1, std::memory_order_relaxed);
  CallsBack::forget();
  auto* const none = new LeftThreads;  // none of them is here, and one may have held the mutex
  none->parents = std::exchange(left_threads, none);
}

/// Waits when the program ends, or unloads the library.
struct WaitAtExit {
  WaitAtExit() {
    left_threads = new LeftThreads;
    pthread_atfork(nullptr, nullptr, in_child);
  }
  ~WaitAtExit() {
    if (CallsBack::now()) return;  // a callback ends the program
    std::unique_lock lock(left_threads->mutex);
    left_threads->changed.wait_for(lock, kExitPatience, [] {
      return std::ranges::all_of(left_threads->threads, [](const auto& one) { return *one.done; });
    });
    auto ended = left_threads->take_done();
    lock.unlock();
    for (auto& one : ended) one.thread.join();
  }
};

/// For as long as it lives, threads that are started take no signals but those of their own.
class SignalsBlocked {
 public:
  SignalsBlocked() {
    sigset_t blocked;
    sigfillset(&blocked);
    for (const int own : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT, SIGSYS, SIGPROF}) sigdelset(&blocked, own);
    pthread_sigmask(SIG_SETMASK, &blocked, &before_);
  }
  ~SignalsBlocked() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
  SignalsBlocked(const SignalsBlocked&) = delete;
  SignalsBlocked& operator=(const SignalsBlocked&) = delete;

 private:
  sigset_t before_;
};

}  // namespace

unsigned forks() { return fork_count.load(std::memory_order_relaxed); }

sigset_t program_signal_mask() {
  if (starters_mask) return *starters_mask;
  sigset_t mask;
  pthread_sigmask(SIG_SETMASK, nullptr, &mask);
  return mask;
}

std::thread start_thread(UniqueFunction<void()> work, std::optional<sigset_t> mask) {
  static const WaitAtExit wait_at_exit;
  const sigset_t starters = program_signal_mask();
  const SignalsBlocked blocked;
  return std::thread([work = std::move(work), mask, starters]() mutable {
    if (mask)
      pthread_sigmask(SIG_SETMASK, &*mask, nullptr);
    else
      starters_mask = starters;
    work();
  });
}

LibraryThread::LibraryThread(UniqueFunction<void()> work, std::optional<sigset_t> mask)
    : thread_(start_thread(
          [done = done_, work = std::move(work)]() mutable {
            work();
            work = nullptr;
            const std::lock_guard lock(left_threads->mutex);
            *done = true;
            left_threads->changed.notify_all();
          },
          mask)) {}

void LibraryThread::leave() {
  std::vector<LeftThreads::One> ended;
  {
    const std::lock_guard lock(left_threads->mutex);
    ended = left_threads->take_done();
    left_threads->threads.push_back({std::move(thread_), done_});
  }
  for (auto& one : ended) one.thread.join();
}

}  // namespace sluice
