#include "client/agent/process/kept_program.h"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "client/agent/process/descriptor.h"
#include "client/agent/process/keeper.h"

namespace sluice::agent {
namespace {

constexpr int kCannotRun = 126, kNoSuchProgram = 127;

std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

Error cannot_run(int reason) {
  return {ErrorCode::io_error, std::strerror(reason), false, reason == ENOENT ? kNoSuchProgram : kCannotRun};
}

std::string ending_text(int status) {
  if (!WIFSIGNALED(status)) return fmt::format("exit status {}", WEXITSTATUS(status));
  const char* const name = sigabbrev_np(WTERMSIG(status));
  return name != nullptr ? fmt::format("killed by SIG{}", name) : fmt::format("killed by signal {}", WTERMSIG(status));
}

std::vector<std::string> program_environment(const std::map<std::string, std::string>& variables,
                                             const std::map<std::string, std::string>& replacing) {
  std::vector<std::string> environment;
  for (char** one = environ; *one != nullptr; ++one) environment.emplace_back(*one);
  for (const auto& [name, value] : variables)
    if (std::getenv(name.c_str()) == nullptr) environment.emplace_back(name).append("=").append(value);
  for (const auto& [name, value] : replacing) {
    const std::string prefix = name + "=";
    std::erase_if(environment, [&](const std::string& variable) { return variable.starts_with(prefix); });
    environment.push_back(prefix + value);
  }
  return environment;
}

rlimit raise_open_files() {
  rlimit before{};
  getrlimit(RLIMIT_NOFILE, &before);
  const rlimit raised{before.rlim_max, before.rlim_max};
  setrlimit(RLIMIT_NOFILE, &raised);
  return before;
}

void enter_own_session(const rlimit& open_files) {
  setsid();
  setrlimit(RLIMIT_NOFILE, &open_files);
  reset_signals();
}

void reset_signals() {
  // Ignoring drops a signal that has come for our process group before the program left it.
  for (const int number : {SIGINT, SIGTERM}) {
    std::signal(number, SIG_IGN);
    std::signal(number, SIG_DFL);
  }
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
}

Result<KeptProgram> start_kept_program(std::vector<std::string> command, std::vector<std::string> environment,
                                       std::chrono::milliseconds kill_after, ProgramLease* lease,
                                       const std::function<void()>& prepare) {
  const auto keep = [&](pid_t owner, pid_t program, int status_pipe) {
    keep_program(owner, program, status_pipe, kill_after, lease);
  };
  return start_below_keeper(std::move(command), std::move(environment), keep, prepare);
}

Result<KeptProgram> start_below_keeper(std::vector<std::string> command, std::vector<std::string> environment,
                                       const std::function<void(pid_t owner, pid_t program, int status_pipe)>& keep,
                                       const std::function<void()>& prepare) {
  const std::vector<char*> words = pointers_to(command), pairs = pointers_to(environment);
  std::signal(SIGCHLD, SIG_DFL);
  Pipe failure;  // it has a reason if exec fails, and is closed otherwise
  Pipe status;
  if (!failure.open() || !status.open(O_NONBLOCK)) return cannot_run(errno);
  const pid_t owner = getpid(), keeper = fork();
  if (keeper < 0) return cannot_run(errno);
  if (keeper == 0) {
    become_keeper();
    const pid_t parent = getpid(), program = fork();
    if (program > 0) {
      keep(owner, program, status.write_end.fd());
      _exit(0);
    }
    if (program == 0) {
      prctl(PR_SET_PDEATHSIG, SIGKILL);
      std::signal(SIGPIPE, SIG_DFL);
      prepare();
      if (getppid() == parent) execvpe(words[0], words.data(), pairs.data());
    }
    const int reason = errno;
    (void)!write(failure.write_end.fd(), &reason, sizeof reason);
    _exit(kCannotRun);
  }
  failure.write_end.reset();
  int reason = 0;
  while (read(failure.read_end.fd(), &reason, sizeof reason) < 0 && errno == EINTR) continue;
  if (reason == 0) return KeptProgram{keeper, status.read_end.release()};
  release_keeper(keeper);  // that of a command would wait for its owner
  waitpid(keeper, nullptr, 0);
  return cannot_run(reason);
}

}  // namespace sluice::agent
