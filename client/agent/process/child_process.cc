#include "client/agent/process/child_process.h"

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <utility>

#include "client/agent/process/keeper.h"
#include "client/agent/process/kept_program.h"

namespace sluice::agent {
namespace {

constexpr int kBySignal = 128;

int shell_status(int status) { return WIFSIGNALED(status) ? kBySignal + WTERMSIG(status) : WEXITSTATUS(status); }

/// Lets a blocked signal stop this process. Returns when the process continues.
void stop_by(int number) {
  sigset_t signals;
  sigpending(&signals);
  if (sigismember(&signals, SIGCONT) == 1) return;
  sigemptyset(&signals);
  sigaddset(&signals, number);
  (void)std::raise(number);
  pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

/// Whether the program has got the signal, too. A shell's `fg` continues the whole job, and a second SIGCONT could undo
/// the next stop.
bool is_from_terminal(const siginfo_t& info) {
  if (info.si_code == SI_KERNEL) return info.si_signo != SIGHUP;
  if (info.si_signo != SIGCONT || info.si_pid != getppid() || getpgid(info.si_pid) == getpgrp()) return false;
  return getsid(info.si_pid) == getsid(0) && tcgetpgrp(STDIN_FILENO) == getpgrp();
}

}  // namespace

void ChildProcess::take_signals() {
  sigfillset(&awaited_);
  sigdelset(&awaited_, SIGPIPE);
  sigset_t before;
  pthread_sigmask(SIG_BLOCK, &awaited_, &before);
  if (!first_mask_) first_mask_ = before;
}

Result<void> ChildProcess::start(std::vector<std::string> command, const std::map<std::string, std::string>& variables,
                                 std::chrono::milliseconds kill_after, ProgramLease* lease,
                                 const Additions& additions) {
  std::vector<std::string> environment = program_environment(variables, additions.variables);
  take_signals();
  status_.reset();
  const auto kept = start_kept_program(std::move(command), std::move(environment), kill_after, lease, [&] {
    if (additions.prepare) additions.prepare();
    sigprocmask(SIG_SETMASK, &*first_mask_, nullptr);
  });
  if (!kept) return kept.error();
  keeper_ = kept->keeper;
  status_pipe_ = kept->status_pipe;
  return {};
}

std::optional<ChildProcess::Signal> ChildProcess::next_signal(std::chrono::milliseconds limit) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(limit);
  const timespec time{seconds.count(), std::chrono::nanoseconds(limit - seconds).count()};
  siginfo_t info{};
  const int number = sigtimedwait(&awaited_, &info, &time);
  const bool is_report = info.si_code == SI_QUEUE && info.si_pid == keeper_;
  if (is_job_stop(number) && (is_report || info.si_code == SI_KERNEL))
    stop_by(number);
  else if (number > 0 && number != SIGCHLD && !is_report)
    return Signal{number, is_from_terminal(info)};
  // As the first process of a container, this one also inherits orphans.
  int status = 0;
  for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
    if (ended != keeper_) continue;
    keeper_ = 0;
    if (!status_) status_ = status;  // the program is killed with its keeper
  }
  if (read(status_pipe_, &status, sizeof status) > 0) status_ = status;
  return std::nullopt;
}

std::optional<int> ChildProcess::exit_status() const {
  return status_ ? std::optional(shell_status(*status_)) : std::nullopt;
}

void ChildProcess::send(int signal) const {
  if (keeper_ > 0) kill(keeper_, signal);
}

void ChildProcess::kill_program() const {
  if (keeper_ > 0) release_keeper(keeper_);
}

bool ChildProcess::finish() {
  bool told_to_end = false;
  while (keeper_ > 0) {
    const auto signal = next_signal(std::chrono::seconds(1));
    if (signal && !signal->from_terminal) send(signal->number);
    told_to_end |= signal && signal->asks_to_end();
  }
  if (status_pipe_ >= 0) close(std::exchange(status_pipe_, -1));
  return told_to_end;
}

}  // namespace sluice::agent
