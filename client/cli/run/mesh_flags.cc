// Checks the mesh's flags of `sluice service run`.
#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>

#include "client/agent/mesh/mesh_directory.h"
#include "client/cli/run/run_flags.h"
#include "protocol/platform/label.h"

namespace sluice::cli {
namespace {

using agent::kBootstrapVariable, agent::MeshDirectory, agent::MeshPlan, agent::Mode;

constexpr std::size_t kMostUpstreamFlags = 256;

int read_mode(const Session& session, const RunFlags& given, MeshPlan& plan) {
  plan.mode = !given.mesh              ? Mode::none
              : *given.mesh == "envoy" ? Mode::envoy
              : *given.mesh == "grpc"  ? Mode::grpc
                                       : Mode::files;
  const bool has_envoy = plan.mode == Mode::envoy;
  if (!has_envoy && !given.upstreams.empty())
    return session.misused("--upstream needs --mesh envoy", plan.mode == Mode::grpc
                                                                ? "leave it out: the program calls xds:///SERVICE"
                                                                : "for example --mesh envoy --upstream payments=9001");
  if (!has_envoy && (given.mesh_port || given.mesh_metrics))
    return session.misused(fmt::format("{} needs --mesh envoy", given.mesh_port ? "--mesh-port" : "--mesh-metrics"),
                           "it names a port of Envoy; --port names that of the program");
  if (!given.mesh && given.mesh_dir)
    return session.misused("--mesh-dir needs --mesh", "add --mesh envoy, grpc or files");
  if (!given.mesh)
    return plan.is_sidecar ? session.misused("COMMAND is required", "`sluice service run --help` explains it") : kDone;
  if (given.instances && plan.is_sidecar)
    return session.misused("--instances needs a program", "name it behind --, or start one sidecar for each copy");
  if (!has_envoy && !given.check.empty())
    return session.misused(
        fmt::format("--check does not work with --mesh {}, because the program admits only its callers", *given.mesh),
        "leave it out: the instance is up while its port speaks the mesh's TLS");
  if (const auto legal = check_service_labels(given.name); !legal)
    return session.misused(visible(legal.error().message), "correct the name of the service");
  if (plan.is_sidecar && !given.mesh_dir)
    return session.misused("COMMAND is required, except for a sidecar",
                           "name the program behind --, or give a sidecar --mesh-dir DIRECTORY");
  if (plan.is_sidecar && (given.logs || given.traces || given.follows() || !given.profile.empty()))
    return session.misused("--logs, --traces, --profile and --on-change need a program", "leave them out of a sidecar");
  return kDone;
}

int read_directory(const Session& session, const RunFlags& given, MeshPlan& plan) {
  if (given.mesh_dir) {
    const std::size_t longest = MeshDirectory::kLongestPath - (given.instances ? std::string_view("/255").size() : 0);
    std::error_code error;
    plan.directory = (std::filesystem::absolute(*given.mesh_dir, error) / "").lexically_normal().parent_path();
    if (given.mesh_dir->empty() || error)
      return session.misused("--mesh-dir names no directory", "for example --mesh-dir /run/mesh");
    if (plan.mode != Mode::files && plan.directory.size() > longest)
      return session.misused(fmt::format("--mesh-dir is too long for a Unix socket: {} has more than {} bytes",
                                         visible(plan.directory), longest),
                             "choose a shorter path, such as /run/mesh");
  }
  if (plan.mode != Mode::grpc || plan.is_sidecar) return kDone;
  for (const char* const name : {kBootstrapVariable, "GRPC_XDS_BOOTSTRAP_CONFIG"})
    if (const char* const set = std::getenv(name);
        set != nullptr && *set != 0 && set != plan.directory + "/" + MeshDirectory::kBootstrap)
      return session.misused(fmt::format("{} is set already, and a program can have only one control plane", name),
                             fmt::format("run `unset {}`: --mesh grpc gives the program its own bootstrap", name));
  return kDone;
}

/// Reports the problem and returns false, if the text is no port or another flag has that port.
bool read_port(const Session& session, MeshPlan& plan, const std::string& flag, std::string_view text, int& port) {
  port = port_number(text).value_or(0);
  if (port == 0)
    session.misused(fmt::format("{} needs a port from 1 to 65535", flag), "name a free port");
  else if (const auto [other, is_new] = plan.named_ports.emplace(port, flag); !is_new)
    session.misused(fmt::format("{} and {} both have the port {}", other->second, flag, port),
                    "give each its own port");
  else
    return true;
  return false;
}

int read_ports(const Session& session, const RunFlags& given, MeshPlan& plan) {
  if (given.mesh_port && !given.port)
    return session.misused("--mesh-port needs --port", "name the port that the program listens on");
  if ((given.port && !read_port(session, plan, "--port", *given.port, plan.port)) ||
      (given.mesh_port && !read_port(session, plan, "--mesh-port", *given.mesh_port, plan.mesh_port)) ||
      (given.mesh_metrics && !read_port(session, plan, "--mesh-metrics", *given.mesh_metrics, plan.metrics_port)))
    return kUsage;
  if (plan.mode != Mode::envoy) plan.mesh_port = plan.port;
  if (given.upstreams.size() > kMostUpstreamFlags)
    return session.misused(fmt::format("--upstream is given more than {} times", kMostUpstreamFlags),
                           "name only the services that the program calls");
  for (const std::string& pair : given.upstreams) {
    const std::size_t equals = pair.find('=');
    const std::string service = lower_cased(pair.substr(0, equals));
    if (equals == std::string::npos || !check_service_labels(service))
      return session.misused(fmt::format("--upstream is SERVICE=PORT, and not '{}'", visible(pair)),
                             "for example --upstream payments=9001");
    int port = 0;
    if (!read_port(session, plan, "--upstream " + service, pair.substr(equals + 1), port)) return kUsage;
    plan.upstreams.push_back({service, static_cast<std::uint16_t>(port)});
  }
  return kDone;
}

int read_instance(const Session& session, const RegisterOptions& instance, MeshPlan& plan) {
  if (instance.meta.contains(kMeshEndpoint) ||
      std::ranges::any_of(instance.endpoints, [](const Endpoint& one) { return same_word(one.name, kMeshEndpoint); }))
    return session.misused("--mesh sets the --endpoint and the --meta with the name mesh", "choose another name");
  plan.check_every = instance.check_interval;
  if (instance.check_path.empty()) return kDone;
  plan.check = CheckText::read(instance.check_path, plan.port);
  if (plan.check && plan.check->port > 0 && plan.check->port <= UINT16_MAX && plan.check->path.starts_with('/') &&
      std::ranges::all_of(plan.check->path, [](char c) { return c > ' ' && c <= '~'; }))
    return kDone;
  return session.misused(fmt::format("--check is {}, without blanks", CheckText::kForms),
                         "for example --check /health");
}

}  // namespace

std::vector<Flag> mesh_flags(RunFlags& given) {
  return {
      {"--mesh",
       "MODE",
       "join the mesh through Envoy, gRPC's xDS, or files with certificates",
       &given.mesh,
       {"envoy", "grpc", "files"}},
      {"--upstream", "SERVICE=PORT", "Envoy passes calls at 127.0.0.1:PORT to the service; the flag may be repeated",
       &given.upstreams},
      {"--mesh-port", "PORT", "the port at which Envoy takes the calls for the program [a free one]", &given.mesh_port},
      {"--mesh-metrics", "PORT", "Envoy serves its figures for Prometheus at this port", &given.mesh_metrics},
      {"--mesh-dir",
       "DIRECTORY",
       "the place of the mesh's files; a sidecar needs it [a temporary one]",
       &given.mesh_dir,
       {},
       Completes::files}};
}

std::optional<MeshPlan> plan_mesh(const Session& session, const RunFlags& given, const RegisterOptions& instance) {
  MeshPlan plan;
  plan.service = lower_cased(given.name);
  plan.host = given.host;
  plan.verbose = session.options.verbose;
  plan.is_sidecar = given.command.empty();
  if (read_mode(session, given, plan) != kDone) return std::nullopt;
  if (plan.mode != Mode::none &&
      (read_ports(session, given, plan) != kDone || read_instance(session, instance, plan) != kDone ||
       read_directory(session, given, plan) != kDone))
    return std::nullopt;
  return plan;
}

}  // namespace sluice::cli
