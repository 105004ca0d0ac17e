// `sluice gateway route create`, `set` and `delete`.
#include <fmt/format.h>

#include "client/cli/auth/auth.h"
#include "client/cli/base/errors.h"
#include "client/cli/base/shared_flags.h"
#include "client/cli/base/values.h"
#include "client/cli/gateway/gateway.h"
#include "client/cli/gateway/route_doubts.h"
#include "client/cli/gateway/route_flags.h"
#include "client/cli/gateway/target_checks.h"

namespace sluice::cli {
namespace {

struct GatewayRouteOptions : GatewayOptions {
  RouteFlags flags;
};

/// A route that keeps its topic can always get tighter limits, whatever has happened to the topic.
bool uses_topic_anew(const gateway::Route& old, const gateway::Route& route) {
  return old.publish != route.publish || old.stream != route.stream || (route.is_public && !old.is_public) ||
         (route.key.empty() && !old.key.empty()) || route.most_body_bytes() > old.most_body_bytes();
}

Flag take_over_flag(bool& into) {
  return {"--take-over", "", "let it take calls of another owner's route, or hide a closed one", &into};
}

void note_left_place(const GatewaySet& set, const StoredRoutes& routes, const std::string& name,
                     const gateway::RouteClaimPtr& claim) {
  for (const std::string& doubt : doubts_about_left_places(claims_of(routes), {{name, claim}}))
    set.session.note("warning: " + visible(doubt));
}

int store_route(const GatewaySet& set, const GatewayRouteOptions& given, const StoredRoutes& routes,
                const StoredRoute& old) {
  const auto route = given.flags.applied_to(*old.value);
  if (!route)
    return set.session.misused(
        visible(route.error().message),
        set.command("route describe", given.name) + " shows the route's flags, and --unset FLAG takes one back");
  if (const auto rival = ClaimedPlaces(routes).rival_of(given.name, *route))
    return set.session.complain(
        ErrorCode::conflict,
        fmt::format("the route '{}' already takes these calls of {}", visible(*rival), route->place.path),
        fmt::format("choose another path, --host or --method; {} shows the other route",
                    set.command("route describe", *rival)));
  const std::string value = gateway::encode_route(*route),
                    attempt = fmt::format("cannot store the route '{}'", given.name);
  ConfigEntry entry = old.entry;
  if (given.take_over) entry.flags = gateway::claim_of(*route)->take_over_flags(entry.flags);
  if (uses_topic_anew(*old.value, *route)) {
    if (const auto tried = set.write(entry, value, {given.comment, true}); !tried)
      return complain_of_config(set.session, attempt, tried.error());
    if (const int status = prepare_topic(set, *route); status != kDone) return status;
  }
  const auto revision = set.write(entry, value, {given.comment});
  if (!revision) return complain_of_config(set.session, attempt, revision.error());
  for (const std::string& doubt : doubts_about(given.name, *route, routes))
    set.session.note("warning: " + visible(doubt));
  note_left_place(set, routes, given.name, gateway::claim_of(*route));
  note_obstacles(set, *route);
  return report_gateway_change(set, given, "route", old.entry.revision == 0 ? "added" : "changed", *revision);
}

Result<void> check_new_route(const GatewayRouteOptions& given) {
  if (const auto named = gateway::check_item_name("route", given.name); !named)
    return invalid_argument(named.error().message);
  if (const auto route = given.flags.applied_to({}); !route) return route.error();
  return {};
}

int add_gateway_route(const GatewaySet& set, const GatewayRouteOptions& given) {
  const auto routes = set.routes();
  if (!routes) return set.session.complain("cannot read the routes", routes.error());
  if (routes->contains(given.name)) return complain_of_existing(set, "route", given.name);
  if (routes->size() >= gateway::kMostRoutes)
    return set.session.complain(ErrorCode::limit_reached,
                                "a set of gateways has up to " + count_of(gateway::kMostRoutes, "route"),
                                "remove one, or begin another set with --name");
  return store_route(set, given, *routes, {{.key = set.names.route_keys() + given.name}, {}});
}

int set_gateway_route(const GatewaySet& set, const GatewayRouteOptions& given) {
  const auto routes = set.routes();
  if (!routes) return set.session.complain("cannot read the routes", routes.error());
  if (!routes->contains(given.name)) return complain_of_missing(set, "route", given.name);
  const StoredRoute& old = routes->at(given.name);
  if (!old.value) return complain_of_unreadable(set, "route", given.name, old.value.error().message);
  return store_route(set, given, *routes, old);
}

int remove_gateway_route(const GatewaySet& set, const GatewayOptions& given) {
  const auto routes = set.routes();
  if (!routes) return set.session.complain("cannot read the routes", routes.error());
  if (!routes->contains(given.name)) return complain_of_missing(set, "route", given.name);
  const StoredRoute& old = routes->at(given.name);
  note_left_place(set, *routes, given.name, nullptr);
  if (!set.session.may_destroy(given.yes,
                               fmt::format("Remove the route '{}' ({})?", visible(given.name), route_place_text(old))))
    return kFailed;
  const auto revision = set.write(old.entry, std::nullopt, {given.comment});
  if (!revision) return complain_of_config(set.session, "cannot remove the route", revision.error());
  return report_gateway_change(set, given, "route", "removed", *revision);
}

}  // namespace

Command route_add_verb(Session& session) {
  auto given = std::make_shared<GatewayRouteOptions>();
  Command verb{
      .name = "create",
      .summary = "open a path for a service, a subject or a topic",
      .details = {"A route needs one of --service, --request, --publish, --stream and --check. It also needs --public "
                  "or --allow. "
                  "--allow, --scope, --origin, --method, --header, --limit and --quota may be repeated.",
                  "A missing topic is created. With --public, the topic of --publish needs retention.bytes, and a new "
                  "one gets 1 GiB."},
      .arguments = {{"ROUTE", "1 to 63 letters, digits, '.', '_', '-'", &given->name}, given->flags.path_argument()},
      .flags = given->flags.flags(false),
      .examples = {
          {"sluice gateway route create orders /orders --service orders --public", "a service for everybody"},
          {"sluice gateway route create in /in --publish events --allow Role:partner", "partners post records"},
          {"sluice gateway route create live /live --stream scores --public", "browsers follow a topic"}}};
  verb.flags.push_back(take_over_flag(given->take_over));
  verb.flags.push_back(comment_flag(given->comment));
  return gateway_verb(
      session, *given, std::move(verb), [given](const GatewaySet& set) { return add_gateway_route(set, *given); },
      [given] { return check_new_route(*given); });
}

Command route_set_verb(Session& session) {
  auto given = std::make_shared<GatewayRouteOptions>();
  Command verb{
      .name = "set",
      .summary = "change some flags of a route",
      .details = {"The other flags stay. A flag that may be repeated replaces its whole list. A target replaces the "
                  "old one, and "
                  "--public and --allow replace each other. The route's streams end, and their clients resume."},
      .arguments = {route_argument(given->name)},
      .flags = given->flags.flags(true),
      .examples = {{"sluice gateway route set orders --allow Role:partner --limit 50/s", "it is no longer public"},
                   {"sluice gateway route set orders --unset limit", "it has no limit"}}};
  verb.flags.push_back(take_over_flag(given->take_over));
  verb.flags.push_back(comment_flag(given->comment));
  return gateway_verb(
      session, *given, std::move(verb), [given](const GatewaySet& set) { return set_gateway_route(set, *given); },
      [given] {
        return given->flags.is_empty() && !given->take_over ? invalid_argument("no change is named") : Result<void>();
      });
}

Command route_remove_verb(Session& session) {
  auto given = std::make_shared<GatewayOptions>();
  Command verb{.name = "delete",
               .summary = "remove a route, and end its streams",
               .details = {"A route with a shorter path then gets its calls, even if that route is public. The topic "
                           "and the usage stay."},
               .arguments = {route_argument(given->name)},
               .flags = {comment_flag(given->comment), auth_yes_flag(given->yes)},
               .examples = {{"sluice gateway route delete orders", "asks first"}}};
  return gateway_verb(session, *given, std::move(verb),
                      [given](const GatewaySet& set) { return remove_gateway_route(set, *given); });
}

}  // namespace sluice::cli
