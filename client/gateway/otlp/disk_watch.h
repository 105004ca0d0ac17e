// Knows whether a disk of the cluster is nearly full. Telemetry then leaves the last room to other producers.
//
// Invariants: no request waits for the question. An idle gateway stops asking. Thread safety: the loop's thread. Owner: Receiver.
#pragma once

#include "client/gateway/base/context.h"

namespace sluice::gateway::otlp {

class DiskWatch {
 public:
  explicit DiskWatch(const Context& context) : context_(context) { ask(); }

  /// Returns the last answer, and asks again if that is old.
  bool is_nearly_full();

 private:
  void ask();

  const Context& context_;
  bool is_asking_ = false;
  ProblemSlot problem_{context_.problems};
  Deadline answer_ages_{context_.clock, [this] {
                          if (problem_.is_raised()) ask();
                        }};
  Lifetime life_;
};

}  // namespace sluice::gateway::otlp
