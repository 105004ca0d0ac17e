#include "client/cli/services/policy.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/moment.h"
#include "client/cli/base/shared_flags.h"
#include "client/cli/base/values.h"
#include "client/cli/owners/hand_changes.h"
#include "client/cli/services/service.h"
#include "protocol/base/words.h"
#include "protocol/platform/agent_marks.h"

namespace sluice::cli {
namespace {

struct PolicyFlags {
  std::string name, comment, output = "table";
  std::optional<std::string> mesh, deadline;
  bool retry = false, no_retry = false, clear = false;
};

int print_policy(const Session& session, const PolicyFlags& given, const ServiceSnapshot& service,
                 const ServicePolicy& policy) {
  for (const std::string& warning : policy_warnings(given.name, service, policy)) session.note("warning: " + warning);
  if (service.instances.empty()) session.note(fmt::format("'{}' has no instance at the moment", given.name));
  if (given.clear && policy.mesh == MeshPolicy::on) session.note("the mesh stays on; only --mesh off ends it");
  if (given.output != "json") return session.print(service_policy_text(policy) + "\n");
  nlohmann::ordered_json json = {{"service", given.name}};
  json.update(service_policy_json(policy));
  return session.print(config_json(json));
}

int run_service_policy(Session& session, const PolicyFlags& given) {
  if (given.name.empty()) return session.misused("the name is empty", "`sluice service list` shows the names");
  if (given.retry && given.no_retry)
    return session.misused("--retry does not go with --no-retry", "leave one of them out");
  const std::optional<MeshPolicy> mesh = mesh_policy_named(given.mesh.value_or(""));
  if (given.mesh && !mesh) return session.misused("--mesh is on, off or unset", "for example --mesh on");
  const auto deadline = parse_call_deadline(given.deadline.value_or("none"));
  if (!deadline)
    return session.misused("--deadline: " + visible(deadline.error().message), "for example --deadline 2s");
  auto client = session.connect();
  if (!client) return kFailed;
  if (!given.mesh && !given.deadline && !given.retry && !given.no_retry && !given.clear) {
    const auto catalog = client->admin().catalog(given.name, session.timeout()).get();
    if (!catalog) return complain_of_service(session, "cannot read the policy", catalog.error());
    const ServiceSnapshot service = service_in(*catalog, given.name);
    return print_policy(session, given, service, service.policy);
  }
  const PolicyEdit edit = [&](ServicePolicy policy) {
    if (given.clear) policy = {policy.mesh == MeshPolicy::on ? MeshPolicy::on : MeshPolicy::unset};
    policy.mesh = mesh.value_or(policy.mesh);
    if (given.deadline) policy.deadline = *deadline;
    if (given.retry || given.no_retry) policy.retry = given.retry;
    return policy;
  };
  const auto before = edit_policy(client->admin(), given.name, edit, given.comment, session.timeout());
  if (!before) return complain_of_service(session, "cannot set the policy", before.error());
  const ServicePolicy after = edit(before->policy);
  if (after != before->policy) warn_if_applied(session, client->admin(), {"Policy:" + lower_cased(given.name)});
  return print_policy(session, given, *before, after);
}

}  // namespace

std::string mesh_policy_word(MeshPolicy mesh) {
  return std::string(kMeshSwitchNames.at(static_cast<std::size_t>(mesh)));
}

std::optional<MeshPolicy> mesh_policy_named(std::string_view word) {
  for (const MeshPolicy mesh : {MeshPolicy::unset, MeshPolicy::on, MeshPolicy::off})
    if (word == mesh_policy_word(mesh)) return mesh;
  return std::nullopt;
}

std::string call_deadline_text(std::chrono::milliseconds deadline) {
  constexpr std::pair<std::int64_t, char> kUnits[] = {{3'600'000, 'h'}, {60'000, 'm'}, {1'000, 's'}};
  if (deadline.count() == 0) return "none";
  for (const auto& [unit, letter] : kUnits)
    if (deadline.count() % unit == 0) return fmt::format("{}{}", deadline.count() / unit, letter);
  return fmt::format("{}ms", deadline.count());
}

Result<std::chrono::milliseconds> parse_call_deadline(std::string_view text) {
  const auto ms = parse_duration(text == "none" || text == "off" || text == "0" ? "0s" : text);
  if (ms && *ms <= kLongestCallDeadlineMs) return std::chrono::milliseconds(*ms);
  return Error{
      ErrorCode::invalid_argument,
      fmt::format("'{}' is no deadline: write a time of up to 24h, such as 1500ms or 2s, or write none", text)};
}

std::string service_policy_text(const ServicePolicy& policy) {
  return fmt::format("mesh {}, deadline {}, retry {}", mesh_policy_word(policy.mesh),
                     call_deadline_text(policy.deadline), policy.retry ? "on" : "off");
}

nlohmann::ordered_json service_policy_json(const ServicePolicy& policy) {
  nlohmann::ordered_json json = {
      {"mesh", mesh_policy_word(policy.mesh)}, {"deadline_ms", nullptr}, {"retry", policy.retry}};
  if (policy.deadline.count() != 0) json["deadline_ms"] = policy.deadline.count();
  return json;
}

ServiceSnapshot service_in(const Catalog& catalog, const std::string& name) {
  auto found = catalog.by_service().extract(lower_cased(name));
  return found ? std::move(found.mapped()) : ServiceSnapshot{.known = true};
}

MeshCensus mesh_census(const ServiceSnapshot& service) {
  MeshCensus census;
  for (const Instance& one : service.instances) census.count(one.endpoints, one.state == InstanceState::up);
  return census;
}

bool concerns_mesh(const ServiceSnapshot& service) {
  return mesh_census(service).concerns_mesh(static_cast<MeshSwitch>(service.policy.mesh));
}

std::string uncalled_text(const std::string& name, const ServiceSnapshot& service) {
  const MeshCensus census = mesh_census(service);
  const bool tls = service.tls();
  const int up = census.up_inside + census.up_outside, called = tls ? census.up_inside : census.up_plain;
  if (called == up) return "";
  return fmt::format("agents and gateways {}, because {}",
                     called == 0
                         ? fmt::format("can't call '{}'", name)
                         : fmt::format("call only {} of the {} instances of '{}' that are up", called, up, name),
                     tls ? "the mesh is on, and an instance needs `sluice service run --mesh` for that"
                         : "they use plaintext, and an instance with only a `mesh` endpoint takes none");
}

std::string agent_reports_text(const std::vector<Instance>& instances) {
  std::string text;
  for (const Instance& one : instances) {
    const std::size_t before = text.size();
    for (const auto& [mark, words] : {std::pair<const char*, const char*>(kCrashesMeta, "is in a crash loop"),
                                      std::pair<const char*, const char*>(kWaitsMeta, "is not ready")})
      if (const auto found = one.meta.find(mark); found != one.meta.end())
        text +=
            fmt::format("{} of '{}' {}: {}\n", visible(one.id), visible(one.service), words, visible(found->second));
    if (called_endpoint(one, true) == nullptr) continue;
    const bool has_reason = text.size() != before;
    if (!has_reason && one.state == InstanceState::draining && one.drain_reason.empty())
      text += fmt::format("{} of '{}' has drained itself: its program stops, or fails a check; its agent logs which\n",
                          visible(one.id), visible(one.service));
    if (one.state == InstanceState::starting)
      text += fmt::format(
          "{} of '{}' is starting until its program {} at port {}\n", visible(one.id), visible(one.service),
          called_endpoint(one, false) != nullptr ? "is ready" : "speaks the mesh's TLS", one.endpoints.front().port);
  }
  return text;
}

std::vector<std::string> policy_warnings(const std::string& name, ServiceSnapshot service, const ServicePolicy& after) {
  std::vector<std::string> warnings;
  if (after.mesh == MeshPolicy::off && concerns_mesh(service) && service.tls())
    warnings.push_back(
        fmt::format("`off` ends the encryption: agents and gateways call '{}' in plaintext, and nothing checks "
                    "its callers. Its programs must listen at their host's address",
                    name));
  service.policy = after;
  if (std::string text = uncalled_text(name, service); !text.empty()) warnings.push_back(std::move(text));
  return warnings;
}

Result<ServiceSnapshot> edit_policy(const Admin& admin, const std::string& name, const PolicyEdit& edit,
                                    const std::string& comment, std::chrono::milliseconds timeout) {
  constexpr int kMostAttempts = 32;  // each conflict is the success of another writer
  for (int attempt = 1;; ++attempt) {
    const auto catalog = admin.catalog(name, timeout).get();
    if (!catalog) return catalog.error();
    ServiceSnapshot service = service_in(*catalog, name);
    const auto written =
        admin.write_policy(name, {edit(service.policy), service.policy_revision, comment}, timeout).get();
    if (written) return service;
    if (written.error().code != ErrorCode::conflict || attempt == kMostAttempts) return written.error();
  }
}

Command service_policy_verb(Session& session) {
  auto given = std::make_shared<PolicyFlags>();
  Command verb;
  verb.name = "policy";
  verb.summary = "show or change how agents and gateways call a service";
  verb.details = {
      "With --mesh on they call only `mesh` endpoints, with mutual TLS. With off they call the other endpoints in "
      "plaintext. While it is unset, they use TLS if all instances that are up have a `mesh` endpoint, and "
      "`sluice service run --mesh` then stores on. Only --mesh off ends that.",
      "Say --retry only if the service's calls may run twice. A failed connect is always tried again. A flag changes "
      "only "
      R"(its own field. json is {"service", "mesh", "deadline_ms", "retry"}.)"};
  verb.arguments = {service_argument(&given->name)};
  verb.flags = {{"--mesh", "STATE", "whether callers must use the mesh", &given->mesh, {"on", "off", "unset"}},
                {"--deadline", "TIME", "the longest time of a call, such as 2s, or none", &given->deadline},
                {"--retry", "", "repeat a call up to twice after a reset, a 503 or UNAVAILABLE", &given->retry},
                {"--no-retry", "", "end --retry", &given->no_retry},
                {"--clear", "", "go back to the defaults; a mesh that is on stays on", &given->clear},
                comment_flag(given->comment),
                cli::output_flag(given->output)};
  verb.examples = {
      {"sluice service policy payments --deadline 2s --retry", "for a service whose calls may be repeated"},
      {"sluice service policy payments", "show the policy"}};
  verb.run = [given, &session] { return run_service_policy(session, *given); };
  return verb;
}

}  // namespace sluice::cli
