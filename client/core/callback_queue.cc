// See callback_queue.h.
#include "client/core/callback_queue.h"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "client/core/library_thread.h"
#include "client/core/runtime.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice {
namespace {
thread_local CallbackQueue* turning_queue = nullptr;
}  // namespace

CallbackQueue::Turning::Turning(CallbackQueue* queue) : outer_(std::exchange(turning_queue, queue)) {}
CallbackQueue::Turning::~Turning() { turning_queue = outer_; }
CallbackQueue* CallbackQueue::current() { return turning_queue; }

bool sluice_detail::queues_callbacks() { return turning_queue != nullptr && turning_queue->protects(); }
void sluice_detail::queue_callback(Callback<void()> call) { turning_queue->add("then()", std::move(call)); }

void CallbackQueue::protect() {
  if (protects_ || ended_) return;
  try {
    stand_in_ = start_thread([this] { stand_in(); });
    protects_ = true;
  } catch (const std::system_error& error) {
    if (warn_) warn_(fmt::format("slow callbacks will delay heartbeats, because no thread is left: {}", error.what()));
  }
}

void CallbackQueue::took(const char* what, Nanos time) {
  if (time < kSlow || !warn_ || loop_.steady() < warn_again_) return;
  warn_again_ = loop_.steady() + std::chrono::minutes(1);
  warn_(
      fmt::format("a slow callback ({}) has delayed the client's other callbacks and calls for more than a second; "
                  "set `workers`, or do the work on another thread (docs/develop/threads.md)",
                  what));
}

void CallbackQueue::run() {
  if (waiting_.empty()) return;
  running_.swap(waiting_);
  lend(true);
  {
    const Turning program(nullptr);
    for (Entry& entry : running_) {
      what_.store(entry.what, std::memory_order_relaxed);
      entry.call();
    }
  }
  take_back();
  running_.clear();  // they may own objects of the loop
  if (!waiting_.empty()) loop_.wake();
}

void CallbackQueue::with_loop(UniqueFunction<void()> work) {
  if (turning_queue == this || !lent_) return work();
  take_back();
  {
    const Turning library(this);
    work();
  }
  lend(false);
}

void CallbackQueue::lend(bool new_round) {
  const std::lock_guard lock(mutex_);
  lent_ = true;
  if (new_round) ++round_;
  if (std::exchange(parked_, false)) wanted_.notify_one();
}

void CallbackQueue::take_back() {
  std::unique_lock lock(mutex_);
  lent_ = false;
  if (stands_in_) loop_.wake();
  returned_.wait(lock, [this] { return !stands_in_; });
}

void CallbackQueue::stand_in() {
  const CallsBack here(owner_);
  const Turning library(this);
  std::unique_lock lock(mutex_);
  while (true) {
    const std::uint64_t seen = round_;
    if (wanted_.wait_for(lock, kPatience, [this] { return dismissed_; })) return;
    if (round_ != seen) continue;
    if (!lent_) {
      parked_ = true;
      wanted_.wait(lock, [this] { return !parked_ || dismissed_; });
      continue;
    }
    stands_in_ = true;
    lock.unlock();
    turn_while_lent();
    lock.lock();
    stands_in_ = false;
    returned_.notify_one();
  }
}

void CallbackQueue::turn_while_lent() {
  Clock::TimerId slow = 0;
  slow = loop_.call_at(std::chrono::steady_clock::now().time_since_epoch() + kSlow, [this, &slow] {
    slow = 0;
    took(what_.load(std::memory_order_relaxed), kSlow);
  });
  loop_.run_while([this] { return lent_ && waiting_.size() < kMostWaiting; });
  if (slow != 0) loop_.cancel(slow);
}

void CallbackQueue::end() {
  ended_ = true;
  if (!protects_) return;
  {
    const std::lock_guard lock(mutex_);
    dismissed_ = true;
  }
  wanted_.notify_one();
  stand_in_.join();
  while (!waiting_.empty()) run();
  protects_ = false;
}

}  // namespace sluice
