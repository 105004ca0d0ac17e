#include "client/agent/mesh/envoy_process.h"

#include <fmt/format.h>
#include <poll.h>

#include <csignal>
#include <cstdlib>
#include <sstream>

#include "client/agent/mesh/probes.h"
#include "client/agent/process/keeper.h"
#include "client/agent/process/kept_program.h"

namespace sluice::agent {
namespace {

constexpr std::chrono::seconds kEnvoyHangsAfter{10}, kEnvoyStartsWithin{60}, kEnvoyEndsWithin{2};
/// The time alone proves nothing, because Ctrl-Z may have stopped this process.
constexpr int kMissesOfHungEnvoy = 5;

}  // namespace

bool has_envoy() {
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path != nullptr ? path : "/bin:/usr/bin");
  for (std::string folder; std::getline(folders, folder, ':');)
    if (access((folder.empty() ? "envoy" : folder + "/envoy").c_str(), F_OK) == 0) return true;
  return false;
}

EnvoyProcess::~EnvoyProcess() {
  if (!runs() || !await_end({}).empty()) return;
  stop_kept_processes(keeper_);
  if (!await_end(kEnvoyEndsWithin).empty()) return;
  kill_kept_processes(keeper_);
  await_end(kEnvoyEndsWithin);
}

void EnvoyProcess::start() {
  directory_.remove(MeshDirectory::kAdminSocket);
  std::vector<std::string> environment = program_environment({}, {});
  std::erase_if(environment, [](const std::string& variable) { return variable.starts_with("SLUICE_BROKER="); });
  const Descriptor nothing(open("/dev/null", O_RDONLY | O_CLOEXEC));
  rlimit open_files{};
  getrlimit(RLIMIT_NOFILE, &open_files);
  open_files.rlim_cur = open_files.rlim_max;
  started_at_ = answered_at_ = Steady::now();
  is_killed_ = false;
  const auto kept = start_kept_program(
      {"envoy", "-c", directory_.path_of(MeshDirectory::kBootstrap), "--concurrency", "1", "--disable-hot-restart",
       "--drain-strategy", "immediate", "--log-level", plan_.verbose ? "info" : "error", "--log-format", "envoy: %v"},
      std::move(environment), {}, nullptr, [&] {
        if (nothing.fd() >= 0) dup2(nothing.fd(), STDIN_FILENO);
        dup2(STDERR_FILENO, STDOUT_FILENO);
        enter_own_session(open_files);
      });
  if (!kept) return ended("cannot start Envoy: " + kept.error().message);
  keeper_ = kept->keeper;
  status_.reset(kept->status_pipe);
}

/// The supervisor collects all children of this process, so only the pipe tells of the end.
std::string EnvoyProcess::await_end(std::chrono::milliseconds limit) {
  pollfd pipe{status_.fd(), POLLIN, 0};
  if (poll(&pipe, 1, static_cast<int>(limit.count())) <= 0) return {};
  int status = SIGKILL;  // Envoy is killed with its keeper
  (void)!read(status_.fd(), &status, sizeof status);
  status_.reset();
  return "Envoy has ended: " + ending_text(status);
}

void EnvoyProcess::ended(std::string how) {
  ending_ = std::move(how);
  crashes_.ended_after(Steady::now() - started_at_, false, ending_);
  answers_.reset();
  pauses_.ended_after(std::chrono::duration_cast<RestartPauses::Span>(Steady::now() - started_at_));
  start_at_ = Steady::now() + pauses_.pause();
  if (was_ready_) notes_.note(fmt::format("{}; it starts again in {} s", ending_, pauses_.pause().count() / 1000));
}

void EnvoyProcess::step() {
  if (!runs() && Steady::now() >= start_at_) start();
  if (!runs()) return;
  if (std::string how = await_end({}); !how.empty()) return ended(std::move(how));
  const ProbeRecord& record = answers_.record();
  const bool has_found = answers_.step([this, is_starting = !record.has_passed()](Patience patience) {
    Finding found = probe_envoy(directory_.path_of(MeshDirectory::kAdminSocket), patience);
    for (const xds::Upstream& upstream : plan_.upstreams)
      if (is_starting && found.kind == Finding::Kind::good &&
          probe_port(upstream.port, patience).kind != Finding::Kind::good)
        found = {Finding::Kind::absent, fmt::format("Envoy does not listen at the port {}", upstream.port)};
    return found;
  });
  if (!has_found) return;
  was_ready_ |= record.passes();
  if (record.passes()) crashes_.works_after(Steady::now() - started_at_);
  if (record.misses() == 0) answered_at_ = Steady::now();
  const bool hangs = record.misses() >= kMissesOfHungEnvoy &&
                     Steady::now() - answered_at_ >= (record.has_passed() ? kEnvoyHangsAfter : kEnvoyStartsWithin);
  if (!hangs || std::exchange(is_killed_, true)) return;
  notes_.note(record.last().problem + ", so it gets SIGKILL");
  kill_kept_processes(keeper_);
}

}  // namespace sluice::agent
