#include "client/agent/mesh/agent.h"

#include <fmt/core.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

namespace sluice::agent {
namespace {

constexpr char kDirectoryAdvice[] = "give each agent a --mesh-dir of its own, in which it can write";
constexpr char kEnvoyDownloads[] = "https://www.envoyproxy.io/docs/envoy/latest/start/install";
constexpr char kCallerMark[] = "caller";
constexpr int kNoEnvoy = 127, kEndedBySignal = 128;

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

int Agent::open_directory() {
  if (const auto opened = directory_.open(plan_.directory); !opened)
    return notes_.complain(opened.error().message, kDirectoryAdvice);
  if (directory_.is_open_to_all())
    notes_.note(
        fmt::format("warning: all users can write in {}, but only this one can read key.pem; a directory with the mode "
                    "2750, or a pod's fsGroup, shares the files with one group",
                    visible(directory_.path())));
  return kDone;
}

int Agent::prepare(RegisterOptions& instance) {
  if (plan_.mode == Mode::envoy && !has_envoy()) {
    notes_.complain("--mesh envoy needs the program `envoy`, and the PATH has none",
                    fmt::format("its makers publish it at https://github.com/envoyproxy/envoy/releases, and {} lists "
                                "their packages; --mesh grpc and --mesh files need no Envoy",
                                kEnvoyDownloads));
    return kNoEnvoy;
  }
  if (!plan_.directory.empty() && open_directory() != kDone) return kFailed;
  if (const auto claimed = ports_.claim(plan_, memory("port")); !claimed)
    return notes_.complain(claimed.error().message,
                           "choose another port, or end the process that `ss -ltnp` shows there");
  instance.check_path.clear();
  instance.meta[kMeshEndpoint] = given_.mesh.value_or("");
  if (!only_calls()) instance.endpoints.insert(instance.endpoints.begin(), {kMeshEndpoint, {}, plan_.mesh_port});
  if (plan_.mode != Mode::envoy) instance.port = 0;
  return kDone;
}

int Agent::identify(const Client& client) {
  const std::vector<std::string> services(only_calls() ? 0 : 1, plan_.service);
  // The program of a sidecar may read the key before our restart, and the certificate after it.
  const std::string key = plan_.is_sidecar ? directory_.earlier_key() : "";
  auto identity = client.identity_with({.services = services, .key_pem = key}, given_.timeout).get();
  if (!identity && identity.error().code == ErrorCode::invalid_argument && !key.empty())
    identity = client.identity(services, given_.timeout).get();
  if (!identity) {
    Error why = identity.error();
    why.message = visible(why.message);
    if (why.code != ErrorCode::unauthenticated) return complain_of_service(notes_, "cannot join the mesh", why);
    notes_.complain("cannot join the mesh: " + why.message,
                    fmt::format("the mesh knows a program by its user: `sluice auth user add {0} --serve {0}` prints "
                                "a connection line for SLUICE_BROKER",
                                plan_.service));
    return kUnauthenticated;
  }
  identity_ = std::move(*identity);
  if (only_calls()) ask_for_right_to_serve(client);
  return kDone;
}

/// The broker counts no denial for this question. The cache keeps the answer for a start without the broker.
void Agent::ask_for_right_to_serve(const Client& client) {
  std::error_code ignored;
  may_serve_ = !std::filesystem::exists(memory(kCallerMark), ignored);
  if (identity_.stale()) return;
  if (const auto told = client.admin().mesh({plan_.service}, given_.timeout).get())
    take_right_to_serve(!told->callers.empty());
}

void Agent::take_right_to_serve(bool may_serve) {
  may_serve_ = may_serve;
  if (may_serve)
    unlink(memory(kCallerMark).c_str());
  else
    std::ofstream(memory(kCallerMark)).flush();
}

Result<Config> Agent::config(const Client& client) {
  const bool is_needed = !only_calls() || given_.follows() || !given_.profile.empty();
  if (plan_.is_sidecar || (!is_needed && !may_serve_)) return Config();
  auto read = client.config(given_.name, {given_.profile}, given_.timeout).get();
  if (read || is_needed || read.error().code != ErrorCode::unauthorized) return read;
  take_right_to_serve(false);
  return Config();
}

int Agent::start(const Client& client, ChildProcess& child) {
  child.take_signals();
  if (plan_.directory.empty() && open_directory() != kDone) return kFailed;
  if (!only_calls()) service_.emplace(notes_, plan_, client);
  plane_ = std::make_unique<DataPlane>(notes_, plan_, client, identity_, directory_);
  while (true) {
    plane_->step();
    if (const std::string failure = plane_->start_failure(); !failure.empty())
      return notes_.complain(
          failure,
          !directory_.has(MeshDirectory::kXdsSocket)
              ? kDirectoryAdvice
              : fmt::format("--verbose shows Envoy's whole log, and {} has its current release", kEnvoyDownloads));
    if (plane_->is_ready()) return kDone;
    if (const auto signal = child.next_signal(patience()); signal && signal->asks_to_end())
      return kEndedBySignal + signal->number;
  }
}

void Agent::add_variables(std::map<std::string, std::string>& variables) const {
  variables["SLUICE_MESH_DIR"] = directory_.path();
  if (plan_.mode == Mode::grpc) variables[kBootstrapVariable] = directory_.path_of(MeshDirectory::kBootstrap);
}

// ---- A run of the program ----

void Agent::program_started() {
  is_up_ = was_up_ = owes_reload_ = false;
  health_.emplace(notes_, plan_, identity_, *plane_);
  wake_main_thread();
}

bool Agent::step(KeptRegistration& registration) {
  owes_reload_ |= plane_->step() && plan_.mode == Mode::files;
  if (service_) service_->step(registration.key());
  if (!health_) return false;
  const bool is_up = health_->step(service_ ? service_->host() : "") && (!service_ || service_->settle_policy());
  if (std::exchange(is_up_, is_up) != is_up) is_up ? registration.up() : registration.drain().forget();
  if (is_up && service_) service_->warn_of_plaintext();
  was_up_ |= is_up;
  // A signal would end a program that is still starting.
  return was_up_ && std::exchange(owes_reload_, false);
}

std::chrono::milliseconds Agent::patience() const {
  const auto now = Steady::now(), never = Steady::time_point::max();
  const auto due =
      std::min({plane_->due_at(), health_ ? health_->due_at() : never, service_ ? service_->due_at() : never});
  return std::chrono::ceil<std::chrono::milliseconds>(std::max(due, now) - now);
}

// ---- The end ----

bool Agent::has_finished(Calls calls) {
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

void Agent::finish(ChildProcess& child) {
  close_port();
  while (child.has_processes() || !has_finished(Calls::all)) {
    if (const auto signal = child.next_signal(patience())) {
      if (!signal->from_terminal) child.send(signal->number);
      if (signal->asks_to_end()) return;
    }
    plane_->step();
  }
}

void Agent::stop() {
  health_.reset();
  plane_.reset();
}

}  // namespace sluice::agent
