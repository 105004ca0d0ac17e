#include "client/agent/mesh/membership.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

namespace sluice::agent {
namespace {

constexpr char kCallerMark[] = "caller";

/// An unchanged program calls the same ports in each copy, so the first copy's Envoy has the upstreams of all.
MeshPlan mesh_plan_of_copy(const MeshPlan& first, int number) {
  MeshPlan plan = first;
  if (number == 0) return plan;
  plan.upstreams.clear();
  plan.named_ports.clear();
  for (int* const port : {&plan.port, &plan.mesh_port, &plan.metrics_port}) {
    if (*port == 0) continue;
    plan.named_ports.emplace(*port + number, first.named_ports.at(*port));
    *port += number;
  }
  if (plan.check) plan.check->port += number;
  if (!plan.directory.empty()) plan.directory += fmt::format("/{}", number);
  if (plan.mode == Mode::envoy && plan.named_ports.empty()) plan.mode = Mode::files;  // its Envoy would have no port
  return plan;
}

}  // namespace

/// The first directory may contain the others, so it goes last.
Membership::~Membership() {
  while (!agents_.empty()) agents_.pop_back();
}

int Membership::prepare(int copies) {
  for (int number = 0; number < copies; ++number)
    if (const int status = agents_.emplace_back(notes_, given_, mesh_plan_of_copy(plan_, number)).prepare();
        status != kDone)
      return status;
  return kDone;
}

int Membership::identify(const Client& client) {
  const std::vector<std::string> services(only_calls() ? 0 : 1, plan_.service);
  // The program of a sidecar may read the key before our restart, and the certificate after it.
  const std::string key = plan_.is_sidecar ? agents_.front().earlier_key() : "";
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
  for (Agent& agent : agents_) agent.join(client, identity_);
  if (only_calls()) ask_for_right_to_serve(client);
  return kDone;
}

/// The broker counts no denial for this question. The cache keeps the answer for a start without the broker.
void Membership::ask_for_right_to_serve(const Client& client) {
  std::error_code ignored;
  may_serve_ = !std::filesystem::exists(agents_.front().memory(kCallerMark), ignored);
  if (identity_.stale()) return;
  if (const auto told = client.admin().mesh({plan_.service}, given_.timeout).get())
    take_right_to_serve(!told->callers.empty());
}

void Membership::take_right_to_serve(bool may_serve) {
  may_serve_ = may_serve;
  if (may_serve)
    unlink(agents_.front().memory(kCallerMark).c_str());
  else
    std::ofstream(agents_.front().memory(kCallerMark)).flush();
}

Result<Config> Membership::config(const Client& client) {
  const bool is_needed = !only_calls() || given_.follows() || !given_.profile.empty();
  if (plan_.is_sidecar || (!is_needed && !may_serve_)) return Config();
  auto read = client.config(given_.name, {given_.profile}, given_.timeout).get();
  if (read || is_needed || read.error().code != ErrorCode::unauthorized) return read;
  take_right_to_serve(false);
  return Config();
}

}  // namespace sluice::agent
