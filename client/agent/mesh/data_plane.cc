#include "client/agent/mesh/data_plane.h"

#include <fmt/format.h>

#include "client/agent/mesh/mesh_ports.h"
#include "client/agent/xds/bootstrap.h"

namespace sluice::agent {
namespace {

xds::Options xds_options_of(const MeshPlan& plan, const MeshDirectory& directory) {
  xds::Options options;
  options.mode = plan.mode == Mode::envoy ? xds::Mode::envoy : xds::Mode::grpc;
  options.service = plan.service;
  options.instance = fmt::format("{}-{}", plan.service, plan.port);
  options.paths = {.socket = directory.path_of(MeshDirectory::kXdsSocket),
                   .certificate = directory.path_of(MeshDirectory::kCertificate),
                   .key = directory.path_of(MeshDirectory::kKey),
                   .bundle = directory.path_of(MeshDirectory::kBundle),
                   .certificate_sds = directory.path_of(MeshDirectory::kCertificateSds),
                   .bundle_sds = directory.path_of(MeshDirectory::kBundleSds),
                   .admin_socket = directory.path_of(MeshDirectory::kAdminSocket)};
  options.program_host = kProgramHost;
  options.program_port = static_cast<std::uint16_t>(plan.port);
  options.listen_host = listen_host(plan);
  options.mesh_port = static_cast<std::uint16_t>(plan.mesh_port);
  options.metrics_port = static_cast<std::uint16_t>(plan.metrics_port);
  options.upstreams = plan.upstreams;
  return options;
}

}  // namespace

DataPlane::DataPlane(const Notes& notes, const MeshPlan& plan, Client client, Identity identity,
                     MeshDirectory& directory)
    : notes_(notes),
      plan_(plan),
      client_(std::move(client)),
      identity_(std::move(identity)),
      directory_(directory),
      options_(xds_options_of(plan, directory)) {
  identity_.watch([is_due = is_due_] {
    *is_due = true;
    wake_main_thread();
  });
  if (plan.mode == Mode::grpc) bootstrap_ = {{MeshDirectory::kBootstrap, xds::grpc_bootstrap(options_)}};
  if (plan.mode != Mode::envoy) return;
  bootstrap_ = {{MeshDirectory::kBundleSds, xds::bundle_sds(options_.paths)},
                {MeshDirectory::kCertificateSds, xds::certificate_sds(options_.paths)},
                {MeshDirectory::kBootstrap, xds::envoy_bootstrap(options_)}};
  envoy_.emplace(notes, directory, plan);
}

bool DataPlane::step() {
  bool has_changed = false;
  if (is_due_->exchange(false) || Steady::now() >= keep_at_) {
    keep_at_ = Steady::now() + std::chrono::seconds(1);
    const auto callers = keep_callers(has_changed);
    const auto identity = keep_identity();
    const auto served = identity ? keep_xds() : Result<void>(identity.error());
    has_changed |= identity.value_or(false);
    take_upkeep(!served ? served.error().message : !callers ? callers.error().message : "");
  }
  if (!was_ready_ && !failure_.empty()) return has_changed;
  if (envoy_) envoy_->step();
  was_ready_ |= is_ready();
  if (!is_ready())
    directory_.remove(MeshDirectory::kReady);
  else if (failure_.empty() && !directory_.has(MeshDirectory::kReady))
    (void)directory_.keep({{MeshDirectory::kReady, ""}});
  return has_changed;
}

Result<bool> DataPlane::keep_identity() {
  const MeshCredentials now = identity_.credentials();
  auto kept = directory_.keep({{MeshDirectory::kBundle, now.bundle_pem},
                               {MeshDirectory::kKey, now.key_pem},
                               {MeshDirectory::kCertificate, now.certificate_pem}});
  // grpc-java uses a new file only when all three have a new time. If it looks between two of them, it stays one change
  // behind. So the times change once more. Each change costs Java a new TLS context for each service.
  constexpr std::chrono::seconds kTouchAgainAfter{2};
  const bool has_written = kept.value_or(false);
  if (!has_written && Steady::now() < touch_at_) return kept;
  touch_at_ = has_written && was_ready_ && plan_.mode == Mode::grpc ? Steady::now() + kTouchAgainAfter
                                                                    : Steady::time_point::max();
  for (const char* const name : {MeshDirectory::kKey, MeshDirectory::kCertificate, MeshDirectory::kBundle})
    directory_.touch(name);
  return kept;
}

Result<void> DataPlane::keep_callers(bool& has_changed) {
  std::set<std::string> callers;
  for (const MeshCaller& caller : identity_.callers(plan_.service)) callers.insert(caller.spiffe_id);
  std::string text;
  for (const std::string& caller : callers) (text += caller) += '\n';
  auto kept = directory_.keep({{MeshDirectory::kCallers, text}});
  if (!kept && !std::ranges::includes(callers, written_callers_)) {
    // A full disk must not stop a revocation. An empty file needs no room, and it frees that of the old list.
    const auto emptied = directory_.keep({{MeshDirectory::kCallers, ""}});
    if (!emptied) directory_.remove(MeshDirectory::kCallers);
    has_changed = emptied.value_or(false);
    lacks_callers_ = true;
    kept = directory_.keep({{MeshDirectory::kCallers, text}});
  }
  if (!kept) return kept.error();
  has_changed |= *kept;
  written_callers_ = std::move(callers);
  lacks_callers_ = false;
  return {};
}

Result<void> DataPlane::keep_xds() {
  if (plan_.mode == Mode::files) return {};
  if (const auto kept = directory_.keep(bootstrap_); !kept) return kept.error();
  if (xds_ && directory_.has(MeshDirectory::kXdsSocket)) {
    // Envoy does not try a port again that was in use. So its listener leaves for one turn when the port is free.
    if (envoy_ && admits_)
      xds_->admit(xds_->rejection().empty() || bind_error(options_.listen_host, plan_.mesh_port) != 0);
    return {};
  }
  xds_.reset();
  auto started =
      xds::XdsServer::start(client_, identity_, options_,
                            {[&notes = notes_](const std::string& line) { notes.note(line); }, wake_main_thread});
  if (!started) return started.error();
  xds_ = std::move(*started);
  xds_->admit(admits_);
  directory_.share_socket(MeshDirectory::kXdsSocket);
  return {};
}

void DataPlane::take_upkeep(std::string failure) {
  if (was_ready_ && failure.empty() && !failure_.empty()) notes_.note("the mesh's files are fresh again");
  if (was_ready_ && !failure.empty() && (failure_.empty() || Steady::now() >= remind_at_)) {
    notes_.note(failure + "; the agent goes on trying, and calls fail when the old certificate ends");
    remind_at_ = Steady::now() + std::chrono::minutes(1);
  }
  failure_ = std::move(failure);
}

Steady::time_point DataPlane::due_at() const {
  return envoy_ ? std::min({keep_at_, envoy_->due_at(), idle_.due_at()}) : keep_at_;
}

std::string DataPlane::start_failure() const {
  if (!failure_.empty() || !envoy_ || !xds_) return failure_;
  const std::string rejection = xds_->rejection();
  return rejection.empty() ? envoy_->ending() : rejection;
}

std::string DataPlane::problem() const {
  if (const auto failure = identity_.failure()) return visible(failure->message);
  if (lacks_callers_ && plan_.mode == Mode::files) return failure_;
  return is_ready() ? "" : "Envoy is not ready";
}

void DataPlane::admit(bool admits) {
  if (std::exchange(admits_, admits) != admits && xds_) xds_->admit(admits);
}

/// A caller that has not heard of the drain can still use an idle connection. So Envoy turns calls away once it is idle,
/// and only a finding after that shows that no call will reach the program.
bool DataPlane::has_finished(Calls calls) {
  // One finding may lie between two calls that the program makes.
  constexpr int kEnoughFindings = 2;
  if (envoy_ && envoy_->is_ready() && xds_) {
    if (!idle_.record().passes() || !xds_->turns_away()) idle_findings_ = 0;
    if (!idle_.step(std::bind_front(probe_idle_envoy, options_.paths.admin_socket, calls)) || !idle_.record().passes())
      return false;
    xds_->turn_away(true);
    if (++idle_findings_ < kEnoughFindings) return false;
  }
  stop_counting();
  return true;
}

void DataPlane::forward_again() {
  if (xds_) xds_->turn_away(false);
}

}  // namespace sluice::agent
