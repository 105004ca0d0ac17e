#include "client/cli/records/shell_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <vector>

#include "client/agent/process/kept_command.h"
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

}  // namespace

Result<std::string> run_command(const std::string& command, const std::string& subject, const Invocation& request,
                                std::chrono::milliseconds limit, std::size_t most_output) {
  const auto deadline = Clock::now() + limit;
  agent::Pipe in, out;
  if (!in.open() || !out.open()) return failed("making a pipe", errno);
  agent::KeptCommand child;
  const auto started = child.start({"/bin/sh", "-c", command, "sh"}, command_variables(subject, request),
                                   {.input = in.read_end.fd(), .output = out.write_end.fd()});
  if (!started) return Error{ErrorCode::io_error, "starting /bin/sh: " + started.error().message, false, 0};
  in.read_end.reset();
  out.write_end.reset();
  std::string output;
  std::optional<Error> problem = talk(in, out, request.body(), deadline, most_output, output);
  std::optional<int> status;
  if (!problem) {
    status = child.await_end(deadline);
    if (!status) problem = Error{ErrorCode::timed_out, "the command took longer than the caller waits", false, 0};
  }
  if (problem) {
    child.kill_now();
    return *problem;
  }
  if (WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return output;
  const int code = WIFEXITED(*status) ? WEXITSTATUS(*status) : 128 + WTERMSIG(*status);
  return Error{ErrorCode::service_error, fmt::format("the command ended with status {}", code), false, code};
}

}  // namespace sluice::cli
