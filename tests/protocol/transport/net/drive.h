// Turns a loop until a condition holds. The time limit only ends a broken test; it measures nothing.
#pragma once

#include <chrono>

#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

template <class Condition>
bool drive_until(EventLoop& loop, Condition condition) {
  const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (!condition()) {
    if (std::chrono::steady_clock::now() > limit) return false;
    loop.poll();
  }
  return true;
}

}  // namespace sluice::broker
