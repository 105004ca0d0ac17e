// See shared_loop.h.
#include "client/core/shared_loop.h"

#include "client/core/runtime.h"

namespace sluice {
namespace {

constexpr int kMostTurnsMore = 4;

SteadyTime now() { return std::chrono::steady_clock::now().time_since_epoch(); }

}  // namespace

SharedLoop::SharedLoop(Nanos spin, Nanos leave)
    : leave_(leave), loop_(broker::EventLoopOptions{.spin = spin, .handlers_per_turn = 64}) {}

void SharedLoop::post(UniqueFunction<void()> work) {
  queue(std::move(work));
  rouse();
}

void SharedLoop::rouse() {
  if (inherited()) return;
  const std::lock_guard lock(mutex_);
  if (turns_ != Turns::nobody) return;  // it was woken by the post itself
  called_ = true;
  wanted_.notify_one();
}

// ---- The library's thread ----

void SharedLoop::run() {
  const CallsBack here(this);
  const CallbackQueue::Turning turning(&callbacks_);
  std::unique_lock lock(mutex_);
  while (true) {
    turns_ = Turns::thread;
    called_ = false;
    alone_ = 0;
    lock.unlock();
    if (ending_) break;
    loop_.run_while([this] { return thread_goes_on(); });
    lock.lock();
    left(false);
    await_turn(lock);
  }
  callbacks_.end();
  loop_.run();  // what was posted, up to the stop
  loop_.run_while([this] { return keeps_running_; });
  loop_.close();
}

bool SharedLoop::thread_goes_on() {
  callbacks_.run();
  if (ending_.load(std::memory_order_relaxed)) return false;
  return alone_.load(std::memory_order_relaxed) < kAlone || waiting_.load(std::memory_order_relaxed) != 0 ||
         expected_.load(std::memory_order_relaxed) != 0 || !loop_.at_rest();
}

void SharedLoop::await_turn(std::unique_lock<std::mutex>& lock) {
  while (turns_ == Turns::caller || !(called_ || ending_)) {
    const SteadyTime until = since_ + leave_, at = now();
    if (turns_ == Turns::nobody) {
      if (at >= until) return;
      wanted_.wait_for(lock, until - at);
    } else if (at < until) {
      wanted_.wait_for(lock, until - at);
    } else {
      resting_ = true;  // it waits for long: who has the loop says when it leaves
      wanted_.wait(lock);
      resting_ = false;
    }
  }
}

void SharedLoop::end() {
  const std::lock_guard lock(mutex_);
  if (ending_.exchange(true)) return;
  loop_.post([this] { loop_.stop(); });
  wanted_.notify_one();
}

bool SharedLoop::here() const { return inherited() || CallsBack::now_for(this); }

bool SharedLoop::call_later(Callback<void()>& call) {
  if (inherited()) return false;
  {
    const std::lock_guard lock(mutex_);
    if (ending_) return false;
    queue([call = std::move(call)]() mutable { call_program("then()", std::move(call)); });
  }
  rouse();
  return true;
}

// ---- Callers ----

/// With the lock held: this thread has the loop no more. `back`: it comes to wait for what is expected now.
void SharedLoop::left(bool back) {
  turns_ = Turns::nobody;
  since_ = now();
  const auto due = loop_.next_due();
  const bool others = alone_ < kAlone || waiting_ != 0 || (expected_ != 0 && !back);
  if (others || !loop_.at_rest() || (due && *due < since_ + leave_)) called_ = true;
  if (called_ || ending_ || resting_) wanted_.notify_one();
}

/// With the lock held. Whether this thread may have the loop, and has it now; then without the lock.
bool SharedLoop::taken(std::unique_lock<std::mutex>& lock) {
  if (turns_ != Turns::nobody || called_ || ending_) return false;
  turns_ = Turns::caller;
  since_ = now();
  lock.unlock();
  return true;
}

void SharedLoop::work_off() noexcept {
  std::unique_lock lock(mutex_);
  if (!taken(lock)) return;
  {
    const CallsBack here(this);
    const CallbackQueue::Turning turning(&callbacks_);
    loop_.run_posted();
    callbacks_.run();
  }
  lock.lock();
  left(true);
}

bool SharedLoop::drive(const std::function<bool()>& over) noexcept {
  std::unique_lock lock(mutex_);
  if (taken(lock)) {
    {
      const CallsBack here(this);
      const CallbackQueue::Turning turning(&callbacks_);
      int more = 0;  // turns, so that nobody has to be woken for what is left to be done
      loop_.run_while([&] {
        callbacks_.run();
        if (ending_.load(std::memory_order_relaxed)) return false;
        return !over() || (!loop_.at_rest() && ++more <= kMostTurnsMore);
      });
    }
    lock.lock();
    left(false);
    if (!ending_) return true;
  }
  if (turns_ == Turns::caller || waiting_ != 0) alone_ = 0;
  ++waiting_;
  return false;
}

void SharedLoop::answered() {
  const std::lock_guard lock(mutex_);
  if (--waiting_ == 0 && turns_ == Turns::thread) ++alone_;
}

}  // namespace sluice
