// The threads that run a worker's handler. Each one is a loop over JobDesk::next(), and ends when the desk stops. A thread
// starts only when a job needs it. Thread safety: the loop's thread. Owner: Worker::Impl.
#pragma once

#include "client/core/library_thread.h"
#include "client/core/worker/job_desk.h"

namespace sluice {

class HandlerThreads {
 public:
  HandlerThreads(std::shared_ptr<JobDesk> desk, sluice_work::AnyJobHandler handler, const sigset_t& signal_mask)
      : desk_(std::move(desk)), handler_(std::move(handler)), signal_mask_(signal_mask) {}

  /// Starts threads until there are so many. After an error it starts no more. Errors: limit_reached.
  Result<void> provide(std::uint32_t threads);
  /// Starts no more threads. The last one destroys the handler, which may own handles.
  void end();

 private:
  const std::shared_ptr<JobDesk> desk_;
  sluice_work::AnyJobHandler handler_;
  const sigset_t signal_mask_;
  std::uint32_t started_ = 0;
};

/// Whether this thread runs a handler of that desk.
bool runs_handler_of(const JobDesk& desk);
/// This thread is about to wait for the desk's handlers. If it runs one, that one counts as returned, and its job goes back
/// unless it has an outcome.
void excuse_own_handler(JobDesk& desk);

}  // namespace sluice
