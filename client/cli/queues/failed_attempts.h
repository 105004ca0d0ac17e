// Tells the user of `sluice work` which failed attempts were the last ones. Only the broker knows that, so it is asked.
// Thread safety: any thread calls add(), and the verb's thread calls the rest.
#pragma once

#include <sluice/queues.h>

#include <list>
#include <mutex>
#include <optional>
#include <string>

namespace sluice::cli {

class FailedAttempts {
 public:
  /// `outcome` is the broker's answer to the retry.
  void add(std::string job, std::uint32_t attempt, Result<void> outcome);
  /// Asks, and prints the answers that have come. Returns whether some are missing. It does not wait for them.
  bool follow(const Admin& admin, const std::string& queue);
  /// The dead jobs that the worker has counted as retried, and as lost.
  std::uint64_t dead_retried() const { return dead_retried_; }
  std::uint64_t dead_lost() const { return dead_lost_; }

 private:
  struct Attempt {
    std::string job;
    std::uint32_t number = 0;
    Result<void> outcome;
    std::optional<Pending<JobInfo>> state = {};
  };
  std::string report(Attempt& attempt);

  std::mutex mutex_;  ///< guards added_
  std::list<Attempt> added_, asked_;
  std::uint64_t dead_retried_ = 0, dead_lost_ = 0;
};

}  // namespace sluice::cli
