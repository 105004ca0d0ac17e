#include "client/cli/services/child_process.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "client/cli/services/keeper.h"

namespace sluice::cli {
namespace {

constexpr int kCannotRun = 126, kNoSuchProgram = 127, kBySignal = 128;

Error cannot_run(int reason) {
  return {ErrorCode::io_error, std::strerror(reason), false, reason == ENOENT ? kNoSuchProgram : kCannotRun};
}

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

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

Result<void> ChildProcess::start(std::vector<std::string> command, const std::map<std::string, std::string>& variables,
                                 std::chrono::milliseconds kill_after, ProgramLease* lease) {
  std::vector<std::string> environment;
  for (char** one = environ; *one != nullptr; ++one) environment.emplace_back(*one);
  for (const auto& [name, value] : variables)
    if (std::getenv(name.c_str()) == nullptr) environment.emplace_back(name).append("=").append(value);
  const std::vector<char*> words = pointers_to(command), pairs = pointers_to(environment);
  sigfillset(&awaited_);
  sigdelset(&awaited_, SIGPIPE);
  sigset_t before;
  pthread_sigmask(SIG_BLOCK, &awaited_, &before);
  if (!first_mask_) first_mask_ = before;
  status_.reset();
  std::signal(SIGCHLD, SIG_DFL);
  std::array<int, 2> failure{};  // the pipe has a reason if exec fails, and is closed otherwise
  std::array<int, 2> status{};
  if (pipe2(failure.data(), O_CLOEXEC) != 0 || pipe2(status.data(), O_CLOEXEC | O_NONBLOCK) != 0)
    return cannot_run(errno);
  const pid_t owner = getpid();
  keeper_ = fork();
  if (keeper_ == 0) {
    become_keeper();
    const pid_t keeper = getpid(), program = fork();
    if (program > 0) {
      keep_program(owner, program, status[1], kill_after, lease);
      _exit(0);
    }
    if (program == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      std::signal(SIGPIPE, SIG_DFL);
      sigprocmask(SIG_SETMASK, &*first_mask_, nullptr);
      if (getppid() == keeper) execvpe(words[0], words.data(), pairs.data());
    }
    const int reason = errno;
    (void)!write(failure[1], &reason, sizeof reason);
    _exit(kCannotRun);
  }
  int reason = keeper_ < 0 ? errno : 0;
  status_pipe_ = status[0];
  close(status[1]);
  close(failure[1]);
  if (keeper_ > 0) (void)!read(failure[0], &reason, sizeof reason);
  close(failure[0]);
  if (reason != 0) return cannot_run(reason);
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
    if (!status_) status_ = shell_status(status);  // the program is killed with its keeper
  }
  if (read(status_pipe_, &status, sizeof status) > 0) status_ = shell_status(status);
  return std::nullopt;
}

void ChildProcess::send(int signal) const {
  if (keeper_ > 0) kill(keeper_, signal);
}

void ChildProcess::kill_program() const {
  if (keeper_ > 0) sigqueue(keeper_, SIGRTMIN, {});
}

bool ChildProcess::finish() {
  bool told_to_end = false;
  while (keeper_ > 0) {
    const auto signal = next_signal(std::chrono::seconds(1));
    if (signal && !signal->from_terminal) send(signal->number);
    told_to_end |= signal && (signal->number == SIGTERM || signal->number == SIGINT);
  }
  if (status_pipe_ >= 0) close(std::exchange(status_pipe_, -1));
  return told_to_end;
}

}  // namespace sluice::cli
