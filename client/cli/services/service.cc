#include "client/cli/services/service.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/cli/services/policy.h"
#include "client/cli/services/subjects.h"

namespace sluice::cli {

std::vector<Flag> InstanceFlags::flags() {
  return {{"--version", "VERSION", "the version of the program", &version},
          {"--id", "ID", "the instance's name on its host [NAME-PORT]", &id},
          {"--tag", "TAG", "a tag; the flag may be repeated", &tags},
          {"--meta", "KEY=VALUE", "a fact about the instance; the flag may be repeated", &meta},
          {"--endpoint", "NAME=PORT", "a further port, such as metrics=9100; the flag may be repeated", &endpoints},
          {"--weight", "N", "its share of the calls, compared with the other instances [1]", &weight}};
}

std::optional<RegisterOptions> InstanceFlags::options(const Session& session, const std::string& service) const {
  const auto misused = [&](std::string_view problem, std::string_view advice) {
    session.misused(problem, advice);
    return std::nullopt;
  };
  if (weight < 1 || weight > UINT16_MAX) return misused("--weight is 1 to 65535", "for example --weight 2");
  RegisterOptions all{
      .name = service, .version = version, .id = id, .tags = tags, .weight = static_cast<std::uint32_t>(weight)};
  for (const std::string& pair : meta) {
    const std::size_t equals = pair.find('=');
    if (equals == 0 || equals == std::string::npos)
      return misused("--meta is KEY=VALUE", "for example --meta team=shop");
    all.meta[pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  for (const std::string& pair : endpoints) {
    const std::size_t equals = pair.find('=');
    const auto port = equals == std::string::npos ? std::nullopt : port_number(pair.substr(equals + 1));
    if (!port) return misused("--endpoint is NAME=PORT", "for example --endpoint metrics=9100");
    all.endpoints.push_back({pair.substr(0, equals), {}, *port});
  }
  return all;
}

Argument service_argument(Target into, bool required) {
  return {"NAME", required ? "the service" : "a service [all]", into, required, Completes::nothing, {}, "--service"};
}

std::string split_text(const std::vector<RoutePart>& split) {
  std::string text;
  for (const RoutePart& part : split)
    text += fmt::format("{}{}={}", text.empty() ? "" : ", ", visible(part.versions), part.weight);
  return text;
}

nlohmann::ordered_json split_json(const std::vector<RoutePart>& split) {
  nlohmann::ordered_json json = nlohmann::ordered_json::array();
  for (const RoutePart& part : split) json.push_back({{"versions", part.versions}, {"weight", part.weight}});
  return json;
}

Command service_verbs(Session& session) {
  Command family;
  family.name = "service";
  family.summary = "register the instances of services, find them, and divide calls among versions";
  family.details = {
      "An instance is a running copy of a service. It is starting, up, draining, suspect or down, and gets calls only "
      "while it is up. Clients of Consul, DNS, Prometheus and `sluice request` find the same instances."};
  family.examples = {
      {"sluice service run orders --port 8080 -- ./orders", "start a program, configured and registered"},
      {"sluice service list", "all services, and how their instances are"},
      {"sluice service split orders '1.5.*=10'", "send 10 % of the calls to a new version"}};
  family.commands = {service_list_verb(session),    service_show_verb(session),    service_watch_verb(session),
                     service_resolve_verb(session), service_run_verb(session),     service_register_verb(session),
                     service_drain_verb(session),   service_remove_verb(session),  service_route_verb(session),
                     service_policy_verb(session),  service_requests_verb(session)};
  return family;
}

}  // namespace sluice::cli
