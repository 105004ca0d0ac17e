#include "broker/http/memory.h"

#include <utility>

namespace sluice::broker {

HttpMemory::Held HttpMemory::charge(std::size_t bytes) {
  if (bytes <= kSmallBytes) return nullptr;
  used_ += bytes;
  return {this, [weak = weak_from_this(), bytes](const void*) {
            if (const auto memory = weak.lock()) {
              memory->used_ -= bytes;
              memory->wake_later();
            }
          }};
}

HttpMemory::Held HttpMemory::wait_for(std::size_t bytes, UniqueFunction<void()> go_on) {
  waiters_.emplace(++last_waiter_, Waiter{bytes, std::move(go_on)});
  pressed_();
  return {this, [weak = weak_from_this(), number = last_waiter_](const void*) {
            if (const auto memory = weak.lock(); memory && memory->waiters_.erase(number) > 0) memory->wake_later();
          }};
}

/// One waiter goes on in each turn, because its response may take long to make.
void HttpMemory::wake_later() {
  if (waiters_.empty() || std::exchange(waking_, true)) return;
  clock_.call_after(Nanos(0), [weak = weak_from_this()] {
    const auto memory = weak.lock();
    if (!memory) return;
    memory->waking_ = false;
    auto& waiters = memory->waiters_;
    if (waiters.empty() || !memory->has_room(waiters.begin()->second.bytes)) return;
    waiters.extract(waiters.begin()).mapped().go_on();
    memory->wake_later();
  });
}

}  // namespace sluice::broker
