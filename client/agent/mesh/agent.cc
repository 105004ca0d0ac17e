#include "client/agent/mesh/agent.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <filesystem>

#include "protocol/platform/agent_marks.h"

namespace sluice::agent {
namespace {

constexpr char kDirectoryAdvice[] = "give each agent a --mesh-dir of its own, in which it can write";
constexpr char kEnvoyDownloads[] = "https://www.envoyproxy.io/docs/envoy/latest/start/install";
constexpr int kNoEnvoy = 127;

}  // namespace

Agent::Agent(const Notes& notes, const RunOptions& given, MeshPlan plan)
    : notes_(notes), given_(given), plan_(std::move(plan)), directory_(plan_.service, plan_.is_sidecar) {}

// ---- The start ----

std::string Agent::memory(std::string_view kind) const {
  const std::string& cache = given_.cache_dir;
  if (cache.empty()) return {};
  if (std::error_code error; std::filesystem::create_directories(cache, error)) chmod(cache.c_str(), S_IRWXU);
  return fmt::format("{}/mesh-{}-{}.{}", cache, plan_.service, plan_.port, kind);
}

bool Agent::open_directory() {
  const auto opened = directory_.open(plan_.directory);
  directory_problem_ = opened ? "" : opened.error().message;
  if (!opened) return false;
  if (directory_.is_open_to_all())
    notes_.note(
        fmt::format("warning: all users can write in {}, but only this one can read key.pem; a directory with the mode "
                    "2750, or a pod's fsGroup, shares the files with one group",
                    visible(directory_.path())));
  return true;
}

int Agent::prepare() {
  if (plan_.mode == Mode::envoy && !has_envoy()) {
    notes_.complain("--mesh envoy needs the program `envoy`, and the PATH has none",
                    fmt::format("its makers publish it at https://github.com/envoyproxy/envoy/releases, and {} lists "
                                "their packages; --mesh grpc and --mesh files need no Envoy",
                                kEnvoyDownloads));
    return kNoEnvoy;
  }
  if (!plan_.directory.empty() && !open_directory()) return notes_.complain(directory_problem_, kDirectoryAdvice);
  if (const auto claimed = ports_.claim(plan_, memory("port")); !claimed)
    return notes_.complain(claimed.error().message,
                           "choose another port, or end the process that `ss -ltnp` shows there");
  return kDone;
}

void Agent::describe(RegisterOptions& instance) const {
  instance.check_path.clear();
  instance.meta[kMeshEndpoint] = given_.mesh.value_or("");
  if (plan_.port != 0) instance.endpoints.insert(instance.endpoints.begin(), {kMeshEndpoint, {}, plan_.mesh_port});
  if (plan_.mode != Mode::envoy) instance.port = 0;
}

void Agent::join(Client client, Identity identity) {
  client_ = std::move(client);
  identity_ = std::move(identity);
}

std::optional<Ingress::Failure> Agent::start_failure() const {
  std::string problem = plane_ ? plane_->start_failure() : directory_problem_;
  if (problem.empty()) return std::nullopt;
  return Failure{
      std::move(problem),
      !directory_.has(MeshDirectory::kXdsSocket)
          ? kDirectoryAdvice
          : fmt::format("--verbose shows Envoy's whole log, and {} has its current release", kEnvoyDownloads)};
}

void Agent::add_variables(std::map<std::string, std::string>& variables) const {
  variables["SLUICE_MESH_DIR"] = directory_.path();
  if (plan_.mode == Mode::grpc) variables[kBootstrapVariable] = directory_.path_of(MeshDirectory::kBootstrap);
}

// ---- A run of the program ----

void Agent::program_started() {
  is_up_ = was_up_ = owes_reload_ = false;
  plane_->forward_again();
  health_.emplace(notes_, plan_, identity_, *plane_);
}

void Agent::step(KeptRegistration& registration) {
  if (!plane_) {
    if (!client_ || (plan_.directory.empty() && !open_directory())) return;
    if (plan_.port != 0) service_.emplace(notes_, plan_, *client_);
    plane_ = std::make_unique<DataPlane>(notes_, plan_, *client_, identity_, directory_);
  }
  owes_reload_ |= plane_->step() && given_.mesh == "files";
  if (service_) service_->step(registration.key());
  is_up_ = health_ && health_->step(service_ ? service_->host() : "") && (!service_ || service_->settle_policy());
  if (is_up_ && service_) service_->warn_of_plaintext();
  if (service_) registration.mark(kUnreachableMeta, is_up_ ? service_->unreachable() : "");
  was_up_ |= is_up_;
}

Steady::time_point Agent::due_at() const {
  const auto never = Steady::time_point::max();
  return std::min(
      {plane_ ? plane_->due_at() : never, health_ ? health_->due_at() : never, service_ ? service_->due_at() : never});
}

std::string Agent::obstacle() const {
  if (!is_open()) return start_failure().value_or(Failure()).problem;
  return health_ ? health_->told() : "";
}

// ---- The end ----

bool Agent::have_ended(Calls calls) {
  plane_->admit(false);
  if (!finish_by_) finish_by_ = Steady::now() + given_.kill_after();
  if (plane_->has_finished(calls)) return true;
  if (Steady::now() < *finish_by_) return false;
  plane_->stop_counting();
  return true;
}

void Agent::close_port() {
  drain();
  plane_->admit(false);
  plane_->stop_counting();
  finish_by_.reset();
}

bool Agent::has_finished() {
  has_finished_ = has_finished_ || !plane_ || have_ended(Calls::all);
  return has_finished_;
}

void Agent::stop() {
  health_.reset();
  plane_.reset();
}

}  // namespace sluice::agent
