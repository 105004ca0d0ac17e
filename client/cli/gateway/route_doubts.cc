#include "client/cli/gateway/route_doubts.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/words.h"
#include "protocol/gateway/key_template.h"

namespace sluice::cli {
namespace {

/// The name of a route that gives the same keys of the same topic to other people; empty: there is none.
std::string route_with_same_keys(const std::string& name, const gateway::Route& route, const StoredRoutes& all) {
  const auto key = gateway::KeyTemplate::parse(route.key).value();
  for (const auto& [other_name, stored] : all) {
    if (!stored.value || other_name == name) continue;
    const gateway::Route& other = *stored.value;
    const auto other_key = gateway::KeyTemplate::parse(other.key).value();
    if (key.names_caller() && other_key.names_caller() &&
        other.publish + other.stream == route.publish + route.stream &&
        (key.before.starts_with(other_key.before) || other_key.before.starts_with(key.before)) &&
        gateway::sole_issuer(other) != gateway::sole_issuer(route))
      return other_name;
  }
  return {};
}

/// Whether `winner` gets calls that would go to `loser` if these two were the only routes.
bool takes_calls_of(const gateway::Place& winner, const gateway::Place& loser) {
  const auto lies_within = [](const std::string& inner, const std::string& outer) {
    return outer == "/" || lower_cased(inner + "/").starts_with(lower_cased(outer + "/"));
  };
  if (winner.host != loser.host)
    return loser.host.empty() && (lies_within(winner.path, loser.path) || lies_within(loser.path, winner.path));
  return same_word(winner.path, loser.path) ? loser.methods.empty() : lies_within(winner.path, loser.path);
}

/// Names each pair with this route in which a closed route loses calls to one that admits more callers.
void add_lost_guards(const std::string& name, const gateway::Route& route, const StoredRoutes& all,
                     std::vector<std::string>& into) {
  constexpr std::size_t kMostDoubts = 20;
  gateway::RouteClaims claims = claims_of(all);
  claims[name] = gateway::claim_of(route);
  const gateway::RouteMap map(claims);
  const auto compare = [&](const auto& wide, const auto& closed) {
    const gateway::Place &place = wide.second->place, &guarded = closed.second->place;
    if (into.size() < kMostDoubts && wide.second->opens(*closed.second) &&
        (wide.first == name ? route : *all.at(wide.first).value).strip)
      return into.push_back(fmt::format(
          "with --strip, the route '{}' reaches all paths of its target, also those of the closed route '{}'",
          wide.first, closed.first));
    if (into.size() < kMostDoubts && !route.stream.empty() && wide.second->allow.empty() &&
        wide.second->opens(*closed.second))
      return into.push_back(
          fmt::format("the public route '{}' streams the topic of the closed route '{}'", wide.first, closed.first));
    if (!wide.second->is_wider_than(*closed.second) || !takes_calls_of(place, guarded)) return;
    const std::string& path = place.path.size() > guarded.path.size() ? place.path : guarded.path;
    if (into.size() < kMostDoubts && std::ranges::count(map.serving(place.host, path), &wide) != 0)
      into.push_back(
          fmt::format("the route '{}' takes calls of {}{} from the closed route '{}', and admits other callers",
                      wide.first, place.host, path, closed.first));
  };
  const auto& own = *claims.find(name);
  for (const auto& other : claims) {
    if (!other.second) continue;
    compare(own, other);
    compare(other, own);
  }
}

}  // namespace

std::vector<std::string> doubts_about(const std::string& name, const gateway::Route& route, const StoredRoutes& all) {
  static constexpr std::string_view kUsualMethods[] = {"GET",   "HEAD",   "POST",    "PUT",
                                                       "PATCH", "DELETE", "OPTIONS", "QUERY"};
  const auto is_issuer = [](const std::string& caller) { return caller.starts_with("Issuer:"); };
  std::vector<std::string> doubts;
  if (gateway::KeyTemplate::parse("{" + route.key + "}"))
    doubts.push_back(
        fmt::format("the key is the fixed text '{0}' for all callers; --key '{{{0}}}' gives each its own", route.key));
  else if (!route.stream.empty() && std::ranges::any_of(route.allow, is_issuer) &&
           !gateway::KeyTemplate::parse(route.key)->names_caller())
    doubts.emplace_back(
        "everybody with an account at the issuer can read the same records; --key '{sub}' shows each caller only its "
        "own");
  if (const std::string other = route_with_same_keys(name, route, all); !other.empty())
    doubts.push_back(
        fmt::format("the route '{}' has the same keys for other people, who may have equal names; give both keys a "
                    "prefix, as in 'shop:{{sub}}'",
                    other));
  for (const std::string& method : route.place.methods)
    if (std::ranges::count(kUsualMethods, method) == 0) doubts.push_back(method + " is no usual method");
  add_lost_guards(name, route, all, doubts);
  return doubts;
}

std::vector<std::string> doubts_about_left_places(const gateway::RouteClaims& before,
                                                  const gateway::RouteClaims& changes) {
  gateway::RouteClaims after = changes;
  after.insert(before.begin(), before.end());
  const gateway::RouteMap map(after);
  std::vector<std::string> doubts;
  for (const auto& [name, claim] : changes) {
    const gateway::RouteClaimPtr old = before.contains(name) ? before.at(name) : nullptr;
    if (!old || (claim && claim->place == old->place)) continue;
    for (const auto* const heir : map.serving(old->place.host, old->place.path)) {
      const auto &methods = heir->second->place.methods, &left = old->place.methods;
      const bool is_sharer =
          same_word(heir->second->place.path, old->place.path) && heir->second->place.host == old->place.host;
      const bool gets_calls =
          methods.empty() || (left.empty() ? !is_sharer : std::ranges::find_first_of(methods, left) != methods.end());
      if (heir->first != name && gets_calls && heir->second->opens(*old))
        doubts.push_back(fmt::format(
            "the closed route '{}' leaves {}{} to the route '{}', which admits more callers to the same target", name,
            old->place.host, old->place.path, heir->first));
    }
  }
  return doubts;
}

}  // namespace sluice::cli
