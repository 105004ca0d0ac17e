// A thread beside the loop, for work that would delay all calls. It starts with its first job.
// Thread safety: one thread gives the jobs. Owner: client/gateway.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"

namespace sluice::gateway {

class SideThread {
 public:
  /// Waits for the job that runs.
  ~SideThread();

  /// Jobs run in their order. The owner limits their number. Errors: limit_reached.
  base::Result<void> run(UniqueFunction<void()> job);

 private:
  /// Returns no job at the end.
  UniqueFunction<void()> await_job();

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<UniqueFunction<void()>> jobs_;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace sluice::gateway
