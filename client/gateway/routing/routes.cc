#include "client/gateway/routing/routes.h"

#include <fmt/format.h>

namespace sluice::gateway {

RoutePtr Routes::set(const std::string& name, const std::optional<std::string>& value) {
  Entry& entry = entries_.try_emplace(name, context_.problems).first->second;
  // The new route comes first, so that it shares the old one's instances or ring.
  RoutePtr route = value ? make(name, *value, entry) : nullptr;
  replace(entry, route);
  if (!value) entries_.erase(name);
  return route;
}

RoutePtr Routes::make(const std::string& name, const std::string& value, Entry& entry) {
  auto given = check_item_name("route", name).and_then([&] { return decode_route(value); });
  if (entries_.size() > kMostRoutes && !(entry.route && entry.route->target))
    given = fail(Errc::limit_reached, "a gateway serves up to 5,000 routes");
  if (given) {
    auto route = std::make_shared<LiveRoute>(name, std::move(*given));
    route->target = route->given.stream.empty() ? targets_.make(name, route->given) : streams_.make(route->given);
    return route;
  }
  report(entry, name, given.error().message);
  std::optional<Place> place = salvaged_place(value);
  if (!place && entry.route) place = entry.route->place;
  return place ? std::make_shared<LiveRoute>(name, Route(), *place) : nullptr;
}

void Routes::replace(Entry& entry, RoutePtr route) {
  if (entry.route) {
    entry.route->is_retired = true;
    table_.remove(entry.route);
    if (route) route->counts = entry.route->counts;
  }
  if (route) table_.add(route);
  entry.route = std::move(route);
}

void Routes::end_changes() {
  streams_.divide_memory();
  for (auto& [name, entry] : entries_) {
    if (!entry.route || !entry.route->target) continue;
    const RoutePtr rival = table_.rival_of(*entry.route);
    rival ? report(entry, name, fmt::format("the route {} claims the same requests", quote(rival->name)))
          : entry.problem.clear();
  }
}

void Routes::report(Entry& entry, const std::string& name, std::string_view flaw) const {
  entry.problem.raise({"bad_route", fmt::format("the route {} answers 503: {}", quote(name), flaw),
                       "Remove the route, and add it again. Upgrade the gateway if a newer release wrote it. This "
                       "lists the routes: sluice gateway route list" +
                           context_.options.names.flag()});
}

std::map<std::string, Results> Routes::collect_results() const {
  std::map<std::string, Results> all;
  for (const auto& [name, entry] : entries_)
    if (entry.route)
      if (Results some = entry.route->counts->sorter.collect(); !some.empty()) all.emplace(name, std::move(some));
  return all;
}

std::map<std::string, RouteFigures> Routes::figures() const {
  std::map<std::string, RouteFigures> all;
  for (const auto& [name, entry] : entries_)
    if (entry.route)
      if (RouteFigures one = entry.route->counts->figures(context_.clock.steady()); one.calls > 0)
        all.emplace(name, std::move(one));
  return all;
}

}  // namespace sluice::gateway
