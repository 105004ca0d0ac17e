#include "client/cli/mesh/mesh_status.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sluice/auth.h>
#include <sluice/mesh.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/mesh/mesh_ca.h"
#include "client/cli/services/policy.h"
#include "client/cli/services/service.h"
#include "protocol/gateway/names.h"

namespace sluice::cli {
namespace {

using nlohmann::ordered_json;

struct MeshStatusFlags {
  std::string name, output = "table";
};

struct MeshSurvey {
  std::map<std::string, ServiceSnapshot> services;
  MeshState state = {};

  /// Returns null if the user may not see them.
  const std::vector<std::string>* callers_of(const std::string& name) const {
    const auto found = state.callers.find(name);
    return found == state.callers.end() ? nullptr : &found->second;
  }
};

Result<MeshSurvey> survey_mesh(const Session& session, const Admin& admin, const std::string& only) {
  constexpr std::size_t kServicesAQuestion = 16;  // their callers must fit into one frame
  const auto catalog = admin.catalog(only, session.timeout()).get();
  if (!catalog) return catalog.error();
  MeshSurvey survey{catalog->by_service()};
  // Gateways take calls from outside by design.
  std::erase_if(survey.services, [](const auto& one) {
    return !concerns_mesh(one.second) && (mesh_census(one.second).outside == 0 || gateway::check_set_name(one.first));
  });
  std::vector<std::vector<std::string>> questions(1);
  for (const auto& [name, service] : survey.services)
    (questions.back().size() < kServicesAQuestion ? questions.back() : questions.emplace_back()).push_back(name);
  for (std::vector<std::string>& names : questions) {
    auto state = admin.mesh(std::move(names), session.timeout()).get();
    if (!state) return state.error();
    survey.state.callers.merge(state->callers);
    state->callers.swap(survey.state.callers);
    survey.state = std::move(*state);
  }
  return survey;
}

ordered_json mesh_survey_json(const MeshSurvey& survey) {
  ordered_json json = mesh_ca_json(survey.state);
  json["services"] = ordered_json::array();
  for (const auto& [name, service] : survey.services) {
    const MeshCensus census = mesh_census(service);
    ordered_json one = {{"name", name}};
    one.update(service_policy_json(service.policy));
    one.update({{"tls", service.tls()},
                {"cut_off", census.is_cut_off(static_cast<MeshSwitch>(service.policy.mesh))},
                {"up", census.up_inside + census.up_outside},
                {"not_up", census.inside + census.outside - census.up_inside - census.up_outside},
                {"up_inside", census.up_inside},
                {"callers", nullptr},
                {"outside", ordered_json::array()}});
    if (const auto* const callers = survey.callers_of(name)) one["callers"] = *callers;
    for (const Instance& instance : service.instances)
      if (is_outside_mesh(instance.endpoints))
        one["outside"].push_back({{"id", instance.id},
                                  {"node", instance.node},
                                  {"state", state_name(instance.state)},
                                  {"host", instance.endpoints.front().host},
                                  {"port", instance.endpoints.front().port}});
    json["services"].push_back(std::move(one));
  }
  return json;
}

std::string mesh_callers_text(const std::vector<std::string>* callers, bool names_all) {
  constexpr std::ptrdiff_t kMostNamed = 8;
  if (callers == nullptr) return "(you may not see them)";
  if (callers->empty()) return "(nobody)";
  const auto end = names_all || std::ssize(*callers) <= kMostNamed ? callers->end() : callers->begin() + kMostNamed;
  const std::string text = visible(fmt::format("{}", fmt::join(callers->begin(), end, ", ")));
  return end == callers->end() ? text : fmt::format("{} and {} more", text, callers->end() - end);
}

std::string mesh_instances_text(const MeshCensus& census) {
  const int up = census.up_inside + census.up_outside, not_up = census.inside + census.outside - up;
  return fmt::format("{} up{}{}", up, census.up_outside == 0 ? "" : fmt::format(", {} outside", census.up_outside),
                     not_up == 0 ? "" : fmt::format("; {} not up", not_up));
}

std::string mesh_survey_text(const Session& session, const MeshSurvey& survey, bool names_all) {
  std::vector<std::vector<std::string>> rows;
  std::string findings;
  for (const auto& [name, service] : survey.services) {
    const bool tls = service.tls();
    const char* const effect = !tls ? " (plaintext)" : service.policy.mesh == MeshPolicy::unset ? " (TLS)" : "";
    rows.push_back({visible(name), mesh_policy_word(service.policy.mesh) + effect,
                    mesh_instances_text(mesh_census(service)),
                    tls ? mesh_callers_text(survey.callers_of(name), names_all) : "(not checked)"});
    for (const Instance& one : service.instances)
      if (is_outside_mesh(one.endpoints))
        findings +=
            fmt::format("{} of '{}' is outside the mesh: it is {} at {}\n", visible(one.id), visible(name),
                        state_name(one.state), address_text(one.endpoints.front().host, one.endpoints.front().port));
    findings += agent_reports_text(service.instances);
    if (const std::string why = uncalled_text(visible(name), service); !why.empty()) findings += why + "\n";
  }
  if (rows.empty()) return mesh_ca_text(session, survey.state);
  return table({{"SERVICE"}, {"MESH"}, {"INSTANCES"}, {"CALLERS"}}, std::move(rows), session.terminal.colour_out) +
         (findings.empty() ? "" : "\n" + findings) + "\n" + mesh_ca_text(session, survey.state);
}

int show_mesh_status(Session& session, const MeshStatusFlags& given) {
  auto client = session.connect();
  if (!client) return kFailed;
  const auto survey = survey_mesh(session, client->admin(), given.name);
  if (!survey) return complain_of_service(session, "cannot read the state of the mesh", survey.error());
  if (survey->services.empty() && !given.name.empty())
    return session.complain(ErrorCode::not_found,
                            fmt::format("the service '{}' has no instance with a port", visible(given.name)),
                            "`sluice service list` shows the services");
  const auto login = client->admin().auth_status(false, session.timeout()).get();
  if (login && !login->requires_login)
    session.note(
        "warning: this broker admits clients without a login, so anybody can turn a service's mesh off; "
        "`sluice auth require login` ends that");
  if (given.output == "json") return session.print(config_json(mesh_survey_json(*survey)));
  if (login && login->requires_login && !login->administrator)
    session.note("the list has only the services that you may see");
  if (survey->services.empty())
    session.note("no service has a port; `sluice service run --mesh` starts one in the mesh");
  return session.print(mesh_survey_text(session, *survey, !given.name.empty()));
}

}  // namespace

std::string MeshSummary::text() const {
  return fmt::format("{} with TLS{}{}; see `sluice mesh status`", count_of(encrypted, "service"),
                     plaintext == 0 ? "" : fmt::format(", {} in plaintext", count_text(plaintext)),
                     outside == 0 ? "" : fmt::format(", {} outside", count_of(outside, "instance")));
}

std::optional<MeshSummary> summarize_mesh(const Session& session, const Admin& admin) {
  const auto patience = std::min(session.timeout(), std::chrono::milliseconds(2'000));
  const auto state = admin.mesh({}, patience).get();
  if (!state || state->authorities.empty()) return std::nullopt;
  const auto catalog = admin.catalog({}, patience).get();
  if (!catalog) return std::nullopt;
  MeshSummary summary;
  for (const auto& [name, service] : catalog->by_service()) {
    if (!concerns_mesh(service)) continue;
    ++(service.tls() ? summary.encrypted : summary.plaintext);
    summary.outside += static_cast<std::size_t>(mesh_census(service).up_outside);
  }
  return summary;
}

Command mesh_status_verb(Session& session) {
  auto given = std::make_shared<MeshStatusFlags>();
  Command verb;
  verb.name = "status";
  verb.summary = "show the services in the mesh, their callers, the instances outside it, and the CA";
  verb.details = {
      "MESH is the field of `sluice service policy`, and says if agents and gateways call in plaintext. An instance is "
      "outside the mesh if it has a port, but no `mesh` endpoint.",
      "CALLERS are the enabled users with the right to call. You see them for the services that you may serve, or with "
      "--monitor. With a NAME, the list is never cut."};
  verb.arguments = {service_argument(&given->name, false)};
  verb.flags = {output_flag(given->output)};
  verb.examples = {{"sluice mesh status", "which calls are not encrypted yet"},
                   {"sluice mesh status --json | jq -e 'all(.services[]; .tls)'", "the same for a script"}};
  verb.run = [given, &session] { return show_mesh_status(session, *given); };
  return verb;
}

}  // namespace sluice::cli
