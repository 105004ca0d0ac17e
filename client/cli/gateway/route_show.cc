// `sluice gateway route list` and `describe`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "client/cli/base/figures.h"
#include "client/cli/base/output.h"
#include "client/cli/base/values.h"
#include "client/cli/gateway/gateway.h"
#include "client/cli/gateway/route_flags.h"
#include "client/cli/gateway/set_problems.h"

namespace sluice::cli {
namespace {

std::string gateway_routes_table(const Session& session, const StoredRoutes& routes) {
  const auto cell = [](const std::vector<std::string>& words) {
    return text_or_dash(fmt::format("{}", fmt::join(words, ",")));
  };
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, stored] : routes) {
    const gateway::Route route = stored.value.value_or(gateway::Route());
    rows.push_back({visible(name), route_place_text(stored), route_target_text(stored),
                    route.is_public ? "public" : cell(route.allow), cell(route.limits), cell(route.quotas)});
  }
  return table({{"ROUTE"},
                {"PATH"},
                {"TARGET"},
                {"CALLERS", false, Cut::end, 20},
                {"LIMIT", false, Cut::end, 14},
                {"QUOTA", false, Cut::end, 14}},
               std::move(rows), session.terminal.colour_out,
               session.terminal.out ? session.terminal.columns_out : SIZE_MAX);
}

int list_gateway_routes(const GatewaySet& set, const GatewayOptions& given) {
  const auto routes = set.routes();
  if (!routes) return set.session.complain("cannot read the routes", routes.error());
  if (given.wants_json()) {
    auto all = nlohmann::ordered_json::array();
    for (const auto& [name, route] : *routes) all.push_back(stored_route_json(name, route));
    return set.session.print(config_json(all));
  }
  if (routes->empty() && set.session.terminal.err)
    set.session.note("there is no route; `sluice gateway route create --help` has examples");
  const int status = routes->empty() ? kDone : set.session.print(gateway_routes_table(set.session, *routes));
  note_problems(set.session, problems_of_routes(set, *routes));
  return status;
}

int show_gateway_route(const GatewaySet& set, const GatewayOptions& given) {
  const auto routes = set.routes();
  if (!routes) return set.session.complain("cannot read the routes", routes.error());
  if (!routes->contains(given.name)) return complain_of_missing(set, "route", given.name);
  const StoredRoute& route = routes->at(given.name);
  if (given.wants_json()) return set.session.print(config_json(stored_route_json(given.name, route)));
  std::string text = shown_line("route", given.name);
  if (route.value)
    for (const auto& [flag, value] : flags_of_route(*route.value)) text += shown_line(flag, value);
  else
    text += shown_line("error", route.value.error().message) + shown_line("value", route.entry.value);
  return set.session.print(text + last_change_text(route.entry));
}

}  // namespace

std::string route_place_text(const StoredRoute& route) {
  const auto place = route.value ? route.value->place : gateway::salvaged_place(route.entry.value);
  if (!place) return "-";
  return visible(fmt::format("{}{}{}{}", fmt::join(place->methods, ","), place->methods.empty() ? "" : " ", place->host,
                             place->path));
}

std::string route_target_text(const StoredRoute& route) {
  if (!route.value) return "(error)";
  for (const auto& [kind, name] : {std::pair{"service ", &route.value->service},
                                   {"request ", &route.value->request},
                                   {"publish ", &route.value->publish},
                                   {"stream ", &route.value->stream}})
    if (!name->empty()) return kind + *name;
  return "check";
}

nlohmann::ordered_json stored_route_json(const std::string& name, const StoredRoute& route) {
  nlohmann::ordered_json json = {{"route", name}, {"name", name}};
  if (route.value)
    json.update(nlohmann::ordered_json::parse(gateway::encode_route(*route.value)));
  else
    json.update({{"error", route.value.error().message}, {"value", route.entry.value}});
  json.update(last_change_json(route.entry));
  return json;
}

Command route_list_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{.name = "list",
               .summary = "list the routes with their targets, callers and limits",
               .examples = {{"sluice gateway route list", "all that the outside can reach"}}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return list_gateway_routes(set, *given); });
}

Command route_show_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{.name = "describe",
               .summary = "show all flags of a route, and its last change",
               .arguments = {route_argument(given->name)},
               .examples = {{"sluice gateway route describe orders", "one flag a line"}},
               .also = {"get"}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return show_gateway_route(set, *given); });
}

}  // namespace sluice::cli
