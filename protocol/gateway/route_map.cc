#include "protocol/gateway/route_map.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "protocol/base/crc32c.h"
#include "protocol/base/words.h"
#include "protocol/gateway/names.h"

namespace sluice::gateway {
namespace {

std::string map_key(const std::string& host, std::string_view path) {
  return host + lower_cased(path) + (path == "/" ? "" : "/");
}

}  // namespace

bool RouteClaim::collides_with(const RouteClaim& other) const {
  return has_error || other.has_error ? place.host == other.place.host && same_word(place.path, other.place.path)
                                      : collide(place, other.place);
}

bool RouteClaim::is_wider_than(const RouteClaim& other) const {
  return !has_error && !other.allow.empty() &&
         (allow.empty() || (!other.key.empty() && key != other.key) || !std::ranges::includes(other.allow, allow) ||
          !std::ranges::includes(scopes, other.scopes));
}

std::uint64_t RouteClaim::take_over_flags(std::uint64_t present) const {
  std::string text = fmt::format("{}{}\n{}\n{}", place.host, place.path, target, key);
  for (const auto* const list : {&place.methods, &allow, &scopes})
    for (const std::string& item : *list) text.append("\n").append(item);
  return (std::uint64_t{1} << 40) | (std::uint64_t{crc32c(as_bytes(text))} << 1) | (~present & 1);
}

RouteClaimPtr claim_of(const Route& route) {
  RouteClaim claim{claimed_place(route),
                   false,
                   fmt::format("{} {} {} {}", lower_cased(route.service), route.request, route.publish, route.stream),
                   route.allow,
                   route.scopes,
                   route.key};
  std::ranges::sort(claim.allow);
  std::ranges::sort(claim.scopes);
  return std::make_shared<const RouteClaim>(std::move(claim));
}

RouteClaimPtr claim_of(std::string_view name, std::string_view value) {
  if (const auto route = decode_route(value); route && check_item_name("route", name)) return claim_of(*route);
  const std::optional<Place> place = salvaged_place(value);
  return place ? std::make_shared<const RouteClaim>(RouteClaim{*place, true}) : nullptr;
}

RouteMap::RouteMap(const RouteClaims& claims) {
  for (const auto& one : claims)
    if (one.second) places_[map_key(one.second->place.host, one.second->place.path)].push_back(&one);
}

RouteMap::Found RouteMap::serving(const std::string& host, std::string_view path) const {
  for (std::string key : {map_key(host, path), map_key({}, path)})
    while (!key.empty()) {
      if (const auto found = places_.find(key); found != places_.end()) return found->second;
      key.pop_back();
      key.resize(key.rfind('/') + 1);  // without a slash, that is 0
    }
  return {};
}

RouteMap::Found RouteMap::hidden_by(const Place& place,
                                    const std::function<bool(const RouteClaims::value_type*)>& matters) const {
  Found hidden;
  if (place.host.empty()) return hidden;
  const std::string prefix = map_key({}, place.path);
  for (auto at = places_.lower_bound(prefix); at != places_.end() && at->first.starts_with(prefix); ++at) {
    if (std::ranges::none_of(at->second, std::cref(matters))) continue;
    const Place& winner = serving(place.host, at->second.front()->second->place.path).front()->second->place;
    if (same_word(winner.path, place.path))
      std::ranges::copy_if(at->second, std::back_inserter(hidden), std::cref(matters));
  }
  return hidden;
}

RouteMap::Found RouteMap::displaced_by(const Place& place) const {
  Found found;
  if (!place.methods.empty()) found = serving(place.host, place.path);
  std::erase_if(found, [](const auto* sharer) { return !sharer->second->place.methods.empty(); });
  if (!found.empty()) return found;
  if (place.path != "/") found = serving(place.host, place.path.substr(0, place.path.rfind('/')));
  if (place.host.empty() || (!found.empty() && !found.front()->second->place.host.empty())) return found;
  found = hidden_by(place, [&](const auto* other) { return !same_word(other->second->place.path, place.path); });
  std::ranges::copy(serving({}, place.path), std::back_inserter(found));
  return found;
}

void find_overlaps(const RouteClaims& before, const RouteClaims& changes, const OverlapSink& take) {
  RouteClaims after;  // only routes with a host need it
  if (std::ranges::any_of(changes, [](const auto& one) { return one.second && !one.second->place.host.empty(); })) {
    after = changes;
    after.insert(before.begin(), before.end());
  }
  const RouteMap old_map(before), new_map(after);
  for (const auto& route : changes) {
    const RouteClaimPtr& claim = route.second;
    const RouteClaimPtr old = before.contains(route.first) ? before.at(route.first) : nullptr;
    if (!claim || (old && *old == *claim)) continue;
    const Place& place = claim->place;
    const bool stays = old && old->place == place && old->has_error == claim->has_error;
    if (!stays)
      for (const auto* const other : old_map.serving(place.host, place.path)) {
        const auto kind = claim->collides_with(*other->second) ? Overlap::Kind::collides : Overlap::Kind::takes;
        if (!changes.contains(other->first) && !take({kind, route, *other})) return;
      }
    const auto matters = [&](const auto* other) { return !before.empty() || claim->opens(*other->second); };
    for (const auto* const other : new_map.hidden_by(place, matters)) {
      if (claim->opens(*other->second) && !(stays && old->opens(*other->second)) &&
          !take({Overlap::Kind::opens, route, *other}))
        return;
      if (stays || changes.contains(other->first)) continue;
      const bool had_calls = old_map.serving(place.host, other->second->place.path).front()->second->place.host.empty();
      if (had_calls && !take({Overlap::Kind::takes, route, *other})) return;
    }
  }
}

std::string Overlap::text() const {
  const Place& place = route.second->place;
  if (kind == Kind::collides)
    return fmt::format("the route {} already takes these calls of {}", quote(other.first), place.path);
  if (kind == Kind::opens)
    return fmt::format("the route {} hides the closed route {} on {}", quote(route.first), quote(other.first),
                       place.host);
  return fmt::format("the route {} takes calls of the route {}", quote(route.first), quote(other.first));
}

}  // namespace sluice::gateway
