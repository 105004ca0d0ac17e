#include "client/cli/queues/job_program.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "client/agent/process/descriptor.h"
#include "client/agent/process/error_stream.h"
#include "client/agent/process/kept_program.h"
#include "client/cli/base/output.h"
#include "client/cli/queues/failure_reason.h"
#include "client/cli/records/record_json.h"
#include "client/telemetry/trace_context.h"

namespace sluice::cli {
namespace {

/// A program that is stopped, and the processes that one leaves behind, get SIGKILL so long after their SIGTERM.
constexpr std::chrono::seconds kLeftoverPatience{2};
constexpr char kJobVariable[] = "SLUICE_JOB=", kAttemptVariable[] = "SLUICE_ATTEMPT=";
constexpr char kUniqueIdVariable[] = "SLUICE_UNIQUE_ID=";

/// Returns 0, or errno.
int write_job_input(int fd, const Record& record, bool as_json) {
  if (!as_json) return write_whole(fd, record.value.value_or(""));
  std::string line;
  write_json(record, line);
  return write_whole(fd, line += '\n');
}

/// Copies the bytes that are in the pipe now. Returns whether there were some.
bool pass_errors_on(int fd, const agent::ProgramLease& lease, FailureReason& reason) {
  int size = 0;
  if (ioctl(fd, FIONREAD, &size) != 0 || size <= 0) return false;
  std::string piece(static_cast<std::size_t>(size), '\0');
  const ssize_t got = read(fd, piece.data(), piece.size());
  if (got <= 0) return false;
  piece.resize(static_cast<std::size_t>(got));
  reason.add(piece);
  agent::write_errors(piece,
                      [&lease] { return lease.ended || std::chrono::steady_clock::now() >= lease.until.load(); });
  return true;
}

/// Returns when the keeper has ended. It does not wait for the end of `errors`, which any process may hold open.
std::optional<int> follow_job_program(int status_pipe, int errors, const agent::ProgramLease& lease,
                                      FailureReason& reason) {
  pollfd waited[] = {{status_pipe, 0, 0}, {errors, POLLIN, 0}};
  while (waited[0].revents == 0)
    if (poll(waited, 2, -1) > 0 && waited[1].revents != 0 && !pass_errors_on(errors, lease, reason)) waited[1].fd = -1;
  pass_errors_on(errors, lease, reason);
  int status = 0;
  return read(status_pipe, &status, sizeof status) > 0 ? std::optional(status) : std::nullopt;
}

}  // namespace

JobProgram::JobProgram(std::vector<std::string> command, bool takes_json)
    : command_(std::move(command)), takes_json_(takes_json) {
  for (char** one = environ; *one != nullptr; ++one)
    if (const std::string_view text = *one;
        !text.starts_with(kJobVariable) && !text.starts_with(kAttemptVariable) && !text.starts_with(kUniqueIdVariable))
      environment_.emplace_back(text);
  open_files_ = agent::raise_open_files();
}

void JobProgram::prepare_process(int input, int errors) const {
  dup2(input, STDIN_FILENO);
  dup2(errors, STDERR_FILENO);
  agent::enter_own_session(open_files_);
}

Result<JobProgram::Ending> JobProgram::run(const Job& job, agent::ProgramLease& lease) const {
  agent::Descriptor input(memfd_create("job", MFD_CLOEXEC));
  agent::Pipe errors;
  if (input.fd() < 0 || !errors.open()) return agent::cannot_run(errno);
  if (const int failure = write_job_input(input.fd(), job.record(), takes_json_)) return agent::cannot_run(failure);
  lseek(input.fd(), 0, SEEK_SET);
  std::vector<std::string> environment = environment_;
  environment.push_back(kJobVariable + job.id());
  environment.push_back(kUniqueIdVariable + job.unique_id());
  environment.push_back(kAttemptVariable + std::to_string(job.attempt()));
  telemetry::hand_on(
      {job.record().traceparent().value_or(""), job.record().header(telemetry::kTracestate).value_or("")}, environment);
  const auto kept = agent::start_kept_program(command_, std::move(environment), kLeftoverPatience, &lease,
                                              [&] { prepare_process(input.fd(), errors.write_end.fd()); });
  if (!kept) return kept.error();
  const agent::Descriptor status_pipe(kept->status_pipe);
  input.reset();
  errors.write_end.reset();
  FailureReason reason;
  std::optional<int> status = follow_job_program(status_pipe.fd(), errors.read_end.fd(), lease, reason);
  waitpid(kept->keeper, nullptr, 0);
  if (!status && lease.ended) return Ending();
  if (!status) status = W_EXITCODE(0, SIGKILL);  // the program is killed with its keeper
  return Ending{status, reason.text(*status)};
}

}  // namespace sluice::cli
