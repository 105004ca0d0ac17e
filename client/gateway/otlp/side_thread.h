// A thread beside the loop, for work that would delay all calls. It starts with its first job.
// Thread safety: one thread gives the jobs. Owner: Receiver.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::gateway::otlp {

class SideThread {
 public:
  /// Waits for the job that runs.
  ~SideThread();

  /// The job before must have begun. Errors: limit_reached.
  base::Result<void> run(UniqueFunction<void()> job);

 private:
  /// Returns no job at the end.
  UniqueFunction<void()> await_job();

  std::mutex mutex_;
  std::condition_variable changed_;
  UniqueFunction<void()> job_;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace sluice::gateway::otlp
