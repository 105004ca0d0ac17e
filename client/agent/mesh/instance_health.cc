#include "client/agent/mesh/instance_health.h"

#include <fmt/format.h>

#include "client/agent/mesh/mesh_ports.h"

namespace sluice::agent {
namespace {

constexpr std::chrono::milliseconds kLookAtProgramEvery{500}, kHandshakeAtLeastEvery{60'000};
constexpr std::chrono::seconds kHandshakeLimit{3}, kCheckLimit{10};
/// An ordinary start is not worth a line.
constexpr std::chrono::seconds kQuietStart{3};
constexpr int kMissesOfOpeningEnvoy = 15;

/// Callers use the registered host. A name or an address of a NAT may lead to any interface.
std::vector<std::string> hosts_to_probe(const std::string& registered) {
  if (is_own_address(registered)) return {registered};
  std::vector<std::string> hosts = outer_addresses();
  hosts.insert(hosts.begin(), {kProgramHost, "::1"});
  return hosts;
}

std::string_view tls_advice(Mode mode, const Finding& finding) {
  if (mode == Mode::envoy || finding.problem.empty()) return "";
  if (finding.kind == Finding::Kind::absent) return "; the program must listen there, as --host and --port say";
  return mode == Mode::grpc ? "; the program must use gRPC's xDS server with xDS credentials, or run with --mesh envoy"
                            : "; the program must serve with the newest cert.pem and key.pem of $SLUICE_MESH_DIR, and "
                              "require a certificate from ca.pem";
}

}  // namespace

InstanceHealth::InstanceHealth(const Notes& notes, const MeshPlan& plan, Identity identity, DataPlane& plane)
    : notes_(notes),
      plan_(plan),
      identity_(std::move(identity)),
      plane_(plane),
      listens_(std::min(plan.check_every, kLookAtProgramEvery), kHandshakeLimit),
      check_(plan.check_every, kCheckLimit),
      tls_(std::min(plan.check_every, kHandshakeAtLeastEvery), kHandshakeLimit),
      quiet_until_(Steady::now() + kQuietStart) {}

bool InstanceHealth::step(const std::string& host) {
  std::optional<std::string> obstacle;
  if (plan_.port != 0 && plan_.mode == Mode::envoy) obstacle = step_program();
  if (std::string problem = plane_.problem(); !problem.empty()) obstacle = std::move(problem);
  if (obstacle)
    tls_.reset();
  else if (plan_.port != 0)
    obstacle = step_tls(host);
  tell(obstacle);
  return !obstacle;
}

std::optional<std::string> InstanceHealth::step_program() {
  const bool had_listened = listens_.record().passes();
  listens_.step(std::bind_front(probe_port, plan_.port));
  const bool listens = listens_.record().passes();
  if (const std::string exposed = listens && !had_listened ? exposed_address(plan_) : "";
      !exposed.empty() && !std::exchange(has_warned_, true))
    notes_.note(
        fmt::format("warning: the program also listens at {}, where anybody can call it without TLS and forge "
                    "Sluice-Peer; bind it to {} when all its callers use the mesh",
                    address_text(exposed, plan_.port), kProgramHost));
  if (listens && plan_.check)
    check_.step(std::bind_front(probe_check, *plan_.check));
  else
    check_.reset();
  plane_.admit(listens && (!plan_.check || check_.record().has_passed()));
  if (!listens)
    return listens_.record().misses() == 0 ? "" : listens_.record().last().problem + ", where Envoy calls the program";
  // A check has a long time limit, so one silence fails it.
  if (!plan_.check || (check_.record().passes() && check_.record().misses() == 0)) return std::nullopt;
  return check_.record().misses() == 0 ? "" : "--check fails: " + check_.record().last().problem;
}

std::optional<std::string> InstanceHealth::step_tls(const std::string& host) {
  if (std::exchange(probed_host_, host) != host) tls_.hurry();
  const bool has_found = tls_.step([this, host](Patience patience) {
    return probe_tls(hosts_to_probe(host), plan_.mesh_port, plan_.service, identity_.credentials(), patience);
  });
  const Finding& last = tls_.record().last();
  if (has_found && lag_.take(last.old_certificate, Steady::now()))
    notes_.note(
        fmt::format("warning: the port {} still presents an old certificate, which ends in {} s; the program must read "
                    "cert.pem and ca.pem again when they change",
                    plan_.mesh_port, last.old_certificate.value_or(std::chrono::seconds(0)).count()));
  // Envoy opens its port a moment after the program.
  if (plan_.mode == Mode::envoy && last.kind == Finding::Kind::absent)
    return tls_.record().misses() < kMissesOfOpeningEnvoy ? "" : "Envoy is not ready: " + last.problem;
  if (!tls_.record().passes()) return last.problem + std::string(tls_advice(plan_.mode, last));
  has_followed_ |= plan_.mode != Mode::grpc || plane_.is_followed();
  if (has_followed_) return std::nullopt;
  return "the program has not taken its callers from the agent; it must use gRPC's xDS server, or run with --mesh "
         "files";
}

void InstanceHealth::tell(const std::optional<std::string>& obstacle) {
  if (!obstacle) {
    if (!std::exchange(told_, "").empty()) notes_.note("the instance is ready for calls");
    quiet_until_ = {};
  } else if (!obstacle->empty() && *obstacle != told_ && Steady::now() >= quiet_until_) {
    told_ = *obstacle;
    notes_.note("the instance gets no calls: " + told_);
    quiet_until_ = Steady::now() + kQuietStart;
  }
}

}  // namespace sluice::agent
