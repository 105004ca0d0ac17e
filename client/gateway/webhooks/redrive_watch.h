// Looks for a redrive while a webhook pauses, because it tells that an operator has repaired the receiver. Workers don't hear
// of a redrive, so this polls the queue.
// Thread safety: the loop's thread. Owner: a Sender.
#pragma once

#include <sluice/queue_types.h>

#include "client/gateway/base/context.h"

namespace sluice::gateway {

class RedriveWatch {
 public:
  /// `queue` outlives the watch. `seen` is never called inside a call.
  RedriveWatch(const Context& context, const std::string& queue, UniqueFunction<void()> seen);

  /// Polls until the pause ends. 0: the outage is over.
  void watch_until(SteadyTime pause_ends);

 private:
  void look();
  void look_later();
  void on_queue(const Result<sluice_queues::QueueDescription>& described);

  const Context& context_;
  const std::string& queue_;
  UniqueFunction<void()> seen_;
  SteadyTime pause_ends_{0};
  std::int64_t redriven_ms_ = 0;  ///< of the last one that was seen
  Deadline next_look_;
  Lifetime life_;
};

}  // namespace sluice::gateway
