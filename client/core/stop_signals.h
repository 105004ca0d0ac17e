// Turns SIGTERM and SIGINT into a descriptor that the loops of all clients can watch.
//
// Invariants: the handlers are installed while one object lives, and the earlier ones come back after the last. The
// descriptor stays readable after a signal. A second signal ends the process, and so does one in the child of a fork().
// Signals that come together count as one.
// Thread safety: every thread. Owner: Core.
#pragma once

#include <sluice/error.h>

#include <memory>

namespace sluice {

class StopSignals {
 public:
  /// Errors: limit_reached.
  static Result<std::shared_ptr<StopSignals>> install();
  ~StopSignals();
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;

  static int fd();

 private:
  StopSignals() = default;
};

}  // namespace sluice
