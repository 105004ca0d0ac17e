#include "client/cli/queues/failed_attempts.h"

#include <fmt/format.h>

#include "client/agent/process/error_stream.h"
#include "client/cli/base/terminal.h"

namespace sluice::cli {
namespace {

/// Beyond these limits, a dead job counts only as failed.
constexpr std::size_t kMostFailedAttempts = 1024;
constexpr std::chrono::seconds kJobStatePatience{2};

}  // namespace

void FailedAttempts::add(std::string job, std::uint32_t attempt, Result<void> outcome) {
  const std::lock_guard lock(mutex_);
  if (added_.size() < kMostFailedAttempts) added_.push_back({std::move(job), attempt, std::move(outcome)});
}

bool FailedAttempts::follow(const Admin& admin, const std::string& queue) {
  std::string lines;
  for (; !asked_.empty(); asked_.pop_front()) {
    Attempt& first = asked_.front();
    if (first.state && !first.state->ready()) break;
    lines += report(first);
  }
  agent::write_errors(lines, [] { return true; });  // the caller renews the leases, so it can't wait for room
  if (!asked_.empty()) return true;
  {
    const std::lock_guard lock(mutex_);
    asked_.swap(added_);
  }
  for (Attempt& one : asked_)
    if (one.outcome || one.outcome.error().code == ErrorCode::lease_lost)
      one.state = admin.job(queue, one.job, kJobStatePatience);
  return !asked_.empty();
}

std::string FailedAttempts::report(Attempt& attempt) {
  if (attempt.state)
    if (const auto told = attempt.state->get(); told && told->state == "dead" && told->attempts == attempt.number) {
      ++(attempt.outcome ? dead_retried_ : dead_lost_);
      return fmt::format("sluice: job {} is dead, because attempt {} was its last\n", attempt.job, attempt.number);
    }
  if (attempt.outcome) return "";
  return fmt::format("sluice: the outcome of job {} is not confirmed: {}\n", attempt.job,
                     visible(attempt.outcome.error().message));
}

}  // namespace sluice::cli
