// Knows whether the broker lacks disk space. Telemetry then leaves the last room to other producers. One nearly full node
// doesn't count among three or more, because the others serve without it, and operators need their logs just then.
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
  void take(bool lacks_room);

  const Context& context_;
  bool is_asking_ = false;
  ProblemSlot problem_{context_.problems};
  Deadline answer_ages_{context_.clock, [this] {
                          if (problem_.is_raised()) ask();
                        }};
  Lifetime life_;
};

}  // namespace sluice::gateway::otlp
