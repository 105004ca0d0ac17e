// Runs a subscriber's `on_record` or `on_batch`. A task takes slices from the Poller until none is ready.
//
// Invariants:
// - At most `workers` tasks exist, and at most one of them has not started. A task that finds more work asks for the next.
// - A task ends after the Pacer's next tick, so that it shares its thread with other work.
// - A member of a queue group claims records only for a free worker.
//
// Thread safety: offer() on the loop's thread. Owner: Subscriber::Impl.
#pragma once

#include "client/core/subscriber/pacer.h"
#include "client/core/subscriber/poller.h"
#include "client/core/workers.h"

namespace sluice {

class Dispatcher {
 public:
  Dispatcher(Core& core, const SubscribeOptions& options, Inbox& inbox, QueueGroupClaims& claims, Poller& poller,
             const Pacer& pacer)
      : core_(core), options_(options), inbox_(inbox), claims_(claims), poller_(poller), pacer_(pacer) {}

  /// Starts the threads. Errors: those of Workers::start().
  Result<void> start() {
    return workers_.start(options_.on_record ? most_tasks() : options_.workers, options_.executor);
  }
  bool has_handler() const { return options_.on_record || options_.on_batch; }
  /// Whether the handler runs elsewhere than on the library's thread.
  bool apart() const { return workers_.apart(); }
  void offer() EXCLUDES(inbox_.mutex);
  bool is_idle() const REQUIRES(&Inbox::mutex) { return has_handler() && tasks_ == 0; }

 private:
  std::uint32_t most_tasks() const { return std::max(options_.workers, 1U); }
  void run_task();
  void ask_for_task() REQUIRES(&Inbox::mutex);
  void handle_records(Poller::Held& held);
  void handle_batch(Poller::HeldPtr held);

  Core& core_;
  const SubscribeOptions& options_;
  Inbox& inbox_;
  QueueGroupClaims& claims_;
  Poller& poller_;
  const Pacer& pacer_;
  Workers workers_;
  std::uint32_t tasks_ GUARDED_BY(&Inbox::mutex) = 0;
  bool starting_ GUARDED_BY(&Inbox::mutex) = false;
};

}  // namespace sluice
