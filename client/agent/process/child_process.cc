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

int shell_status(int status) { return WIFSIGNALED(status) ? kBySignal + WTERMSIG(status) : WEXITSTATUS(status); }

std::optional<ChildProcess::Signal> signal_for_program(const siginfo_t& info, pid_t keeper) {
  const bool is_report = info.si_code == SI_QUEUE && info.si_pid == keeper;
  if (is_job_stop(info.si_signo) && (is_report || info.si_code == SI_KERNEL))
    stop_by(info.si_signo);
  else if (info.si_signo != SIGCHLD && !is_report)
    return ChildProcess::Signal{info.si_signo, is_from_terminal(info)};
  return std::nullopt;
}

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
  if (sigtimedwait(&awaited_, &info, &time) > 0)
    if (const auto signal = signal_for_program(info, keeper_)) return signal;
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

void ChildProcess::finish() {
  while (keeper_ > 0) {
    const auto signal = next_signal(std::chrono::seconds(1));
    if (signal && !signal->from_terminal) send(signal->number);
  }
  if (status_pipe_ >= 0) close(std::exchange(status_pipe_, -1));
}

}  // namespace sluice::agent
