#include "client/cli/queues/job_runs.h"

#include <fmt/format.h>
#include <sys/wait.h>
#include <sysexits.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "client/agent/process/error_stream.h"
#include "client/agent/process/kept_program.h"
#include "client/cli/base/output.h"
#include "client/telemetry/trace_context.h"

namespace sluice::cli {
namespace {

/// A keeper needs this time to notice the end of a lease, and to kill the program.
constexpr std::chrono::milliseconds kJobKillTime{150};

/// A pause between the two readings must not prolong the lease, so the clock is read first.
void renew_job_lease(const Job& job, agent::ProgramLease& lease) {
  const auto now = std::chrono::steady_clock::now();
  const std::chrono::milliseconds left = job.time_left();
  lease.until = left == std::chrono::milliseconds::max() ? agent::ProgramLease::Time::max() : now + left - kJobKillTime;
}

bool has_exit_status(int status, int number) { return WIFEXITED(status) && WEXITSTATUS(status) == number; }

bool has_ended_by_sigterm(int status) {
  return (WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM) || has_exit_status(status, 128 + SIGTERM);
}

bool has_lost_output_reader() {
  Output output;
  output.look();
  return output.closed();
}

}  // namespace

bool JobRuns::admit(const Job& job, agent::ProgramLease* lease) {
  const std::lock_guard lock(mutex_);
  if (lease == nullptr) start_failure_ = agent::cannot_run(ENOMEM);
  stopped_ |= lease == nullptr || interrupt_.raised();
  if (lease == nullptr || stopped_) return false;
  // Only per_key limits the time. The next job of the key may begin then, so the program gets no time to clean up.
  lease->kills_at_once = job.time_left() != std::chrono::milliseconds::max();
  renew_job_lease(job, *lease);
  running_[&job] = lease;
  return true;
}

void JobRuns::run(Job job) {
  if (job.lost()) return;
  const auto lease = agent::ProgramLease::make();
  const bool is_settled = admit(job, lease.get()) && settle(job, program_.run(job, *lease));
  const std::lock_guard lock(mutex_);
  running_.erase(&job);
  if (is_settled) return;
  stopped_ = true;
  unwanted_.push_back(std::move(job));
}

bool JobRuns::settle(const Job& job, const Result<JobProgram::Ending>& ending) {
  {
    const std::lock_guard lock(mutex_);
    if (!ending) start_failure_ = ending.error();
    if (!ending || (killed_ && !ending->status)) return false;
  }
  const auto note_failure = [failures = failures_, id = job.id(), attempt = job.attempt()](
                                const Result<void>& outcome) { failures->add(id, attempt, outcome); };
  if (!ending->status) {
    job.retry("the lease was not renewed, so `sluice work` killed the program", {}, note_failure);
    agent::note_briefly(fmt::format("job {} has lost its lease, so its program was killed", job.id()));
    return true;
  }
  const int status = *ending->status;
  if (has_exit_status(status, 0)) {
    job.done();
    return true;
  }
  const bool is_dead = has_exit_status(status, EX_DATAERR);
  // By default, systemd sends its SIGTERM to the programs too.
  if (!is_dead && ((interrupt_.raised() && has_ended_by_sigterm(status)) || has_lost_output_reader())) return false;
  if (is_dead)
    job.reject(ending->reason);
  else
    job.retry(ending->reason, {}, note_failure);
  // Under `service run --logs`, these fields put the line into the job's trace.
  const auto context = telemetry::parse_traceparent(job.record().traceparent().value_or(""));
  agent::note_briefly(fmt::format("job {} {} attempt {}: {}{}", job.id(), is_dead ? "is dead after" : "has failed in",
                                  job.attempt(), agent::ending_text(status),
                                  context ? " level=error trace_id=" + context->trace : ""));
  return true;
}

void JobRuns::renew() {
  const std::lock_guard lock(mutex_);
  if (killed_) return;
  for (const auto& [job, lease] : running_) renew_job_lease(*job, *lease);
}

void JobRuns::stop() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
}

void JobRuns::kill() {
  const std::lock_guard lock(mutex_);
  killed_ = true;
  for (const auto& [job, lease] : running_)
    lease->until = std::min(lease->until.load(), std::chrono::steady_clock::now());
}

void JobRuns::give_back() {
  const std::lock_guard lock(mutex_);
  for (const Job& job : std::exchange(unwanted_, {})) job.postpone(std::chrono::milliseconds(0));
}

std::size_t JobRuns::running() const {
  const std::lock_guard lock(mutex_);
  return running_.size();
}

bool JobRuns::stopped() const {
  const std::lock_guard lock(mutex_);
  return stopped_;
}

std::optional<Error> JobRuns::start_failure() const {
  const std::lock_guard lock(mutex_);
  return start_failure_;
}

}  // namespace sluice::cli
