// Brings the news of a change from any thread to a loop. Owner: client/agent/xds.
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "protocol/transport/net/event_loop.h"

namespace sluice::agent::xds {

/// Returns a function that makes the loop run `work`. Calls in quick succession count as one. It may outlive the loop.
inline std::function<void()> loop_signal(const std::shared_ptr<broker::EventLoop>& loop, std::function<void()> work) {
  return [weak = std::weak_ptr(loop), posted = std::make_shared<std::atomic<bool>>(false), work = std::move(work)] {
    if (const auto alive = weak.lock(); alive && !posted->exchange(true))
      alive->post([posted, work] {
        *posted = false;
        work();
      });
  };
}

}  // namespace sluice::agent::xds
