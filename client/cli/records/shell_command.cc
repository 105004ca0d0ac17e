#include "client/cli/records/shell_command.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <vector>

#include "client/agent/process/descriptor.h"
#include "client/cli/base/broker_choice.h"
#include "client/telemetry/trace_context.h"

namespace sluice::cli {
namespace {

using Clock = std::chrono::steady_clock;

Error failed(std::string_view what, int reason) {
  return {ErrorCode::io_error, fmt::format("{}: {}", what, std::strerror(reason)), false, 0};
}

std::vector<std::string> command_variables(const std::string& subject, const Invocation& request) {
  constexpr std::string_view kBroker = "SLUICE_BROKER=";
  std::vector<std::string> variables = {"SLUICE_SUBJECT=" + subject, "SLUICE_CALLER=" + std::string(request.caller())};
  for (char** one = environ; *one; ++one) {
    const std::string_view variable = *one;
    if (variable.starts_with(kBroker))
      variables.push_back(std::string(kBroker) + without_login(variable.substr(kBroker.size())));
    else if (!variable.starts_with("SLUICE_SUBJECT=") && !variable.starts_with("SLUICE_CALLER="))
      variables.emplace_back(variable);
  }
  const auto header = [&](std::string_view name) -> std::string_view {
    for (const OwnedHeader& one : request.headers())
      if (one.key == name) return one.value;
    return {};
  };
  telemetry::hand_on({header(kTraceparent), header(telemetry::kTracestate)}, variables);
  return variables;
}

/// Returns 0, or errno.
int spawn(const std::string& command, std::vector<std::string> variables, const agent::Pipe& in, const agent::Pipe& out,
          pid_t& child) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, in.read_end.fd(), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, out.write_end.fd(), STDOUT_FILENO);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t defaults;
  sigemptyset(&defaults);
  for (const int number : {SIGPIPE, SIGINT, SIGTERM}) sigaddset(&defaults, number);
  posix_spawnattr_setsigdefault(&attributes, &defaults);
  posix_spawnattr_setpgroup(&attributes, 0);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF);
  std::string shell = "sh", flag = "-c", run = command;
  char* arguments[] = {shell.data(), flag.data(), run.data(), nullptr};
  std::vector<char*> environment;
  environment.reserve(variables.size() + 1);
  for (std::string& variable : variables) environment.push_back(variable.data());
  environment.push_back(nullptr);
  const int failure = posix_spawn(&child, "/bin/sh", &actions, &attributes, arguments, environment.data());
  posix_spawn_file_actions_destroy(&actions);
  posix_spawnattr_destroy(&attributes);
  return failure;
}

/// Writes `input` to the command and reads its output, until the command closes that. Returns nothing on success.
std::optional<Error> talk(agent::Pipe& in, agent::Pipe& out, std::string_view input, Clock::time_point deadline,
                          std::size_t most, std::string& output) {
  fcntl(in.write_end.fd(), F_SETFL, O_NONBLOCK);
  while (true) {
    if (input.empty()) in.write_end.reset();
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
    if (left <= 0) return Error{ErrorCode::timed_out, "the command took longer than the caller waits", false, 0};
    pollfd waited[] = {{out.read_end.fd(), POLLIN, 0}, {in.write_end.fd(), POLLOUT, 0}};
    if (poll(waited, 2, static_cast<int>(std::min<std::int64_t>(left, 60'000))) < 0 && errno != EINTR)
      return failed("poll", errno);
    if (waited[1].revents != 0) {
      const ssize_t sent = write(in.write_end.fd(), input.data(), input.size());
      if (sent > 0) input.remove_prefix(static_cast<std::size_t>(sent));
      if (sent < 0 && errno != EAGAIN && errno != EINTR) input = {};  // the command does not read the rest
    }
    if (waited[0].revents == 0) continue;
    char piece[65536];
    const ssize_t got = read(out.read_end.fd(), piece, sizeof piece);
    if (got == 0) return std::nullopt;
    if (got < 0 && errno != EINTR) return failed("reading its output", errno);
    if (got > 0) output.append(piece, static_cast<std::size_t>(got));
    if (output.size() > most)
      return Error{ErrorCode::too_large, fmt::format("the command wrote more than {} bytes", most), false, 0};
  }
}

/// Returns the command's exit status; nothing if it has not ended by the deadline.
std::optional<int> await_end(pid_t child, Clock::time_point deadline) {
  int status = 0;
  const int handle = static_cast<int>(syscall(SYS_pidfd_open, child, 0));
  while (waitpid(child, &status, WNOHANG) == 0) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
    if (left <= 0) {
      if (handle >= 0) close(handle);
      return std::nullopt;
    }
    pollfd waited{handle, POLLIN, 0};
    (void)poll(&waited, 1, static_cast<int>(std::min<std::int64_t>(left, handle >= 0 ? 60'000 : 10)));
  }
  if (handle >= 0) close(handle);
  return status;
}

}  // namespace

Result<std::string> run_command(const std::string& command, const std::string& subject, const Invocation& request,
                                std::chrono::milliseconds limit, std::size_t most_output) {
  const auto deadline = Clock::now() + limit;
  agent::Pipe in, out;
  if (!in.open() || !out.open()) return failed("making a pipe", errno);
  pid_t child = -1;
  if (const int failure = spawn(command, command_variables(subject, request), in, out, child); failure != 0)
    return failed("starting /bin/sh", failure);
  in.read_end.reset();
  out.write_end.reset();
  std::string output;
  std::optional<Error> problem = talk(in, out, request.body(), deadline, most_output, output);
  std::optional<int> status;
  if (!problem) {
    status = await_end(child, deadline);
    if (!status) problem = Error{ErrorCode::timed_out, "the command took longer than the caller waits", false, 0};
  }
  if (problem) {
    kill(-child, SIGKILL);
    waitpid(child, nullptr, 0);
    return *problem;
  }
  if (WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return output;
  const int code = WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status);
  return Error{ErrorCode::service_error, fmt::format("the command ended with status {}", code), false, code};
}

}  // namespace sluice::cli
