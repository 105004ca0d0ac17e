#include "client/gateway/routing/route_table.h"

#include <optional>

#include "protocol/base/words.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

/// Returns the path in lower case, without parameters and empty segments; nullopt: it may lead anywhere.
std::optional<std::string> tidied(std::string_view path) {
  std::string tidy;
  if (path.find('\\') != std::string_view::npos || path.find('\0') != std::string_view::npos) return std::nullopt;
  while (!path.empty()) {
    std::string_view parts = web::take_item(path, '/');
    const std::string_view segment = web::take_item(parts, ';');
    if (segment == "." || segment == "..") return std::nullopt;
    if (!segment.empty()) tidy.append("/").append(segment);
  }
  std::ranges::transform(tidy, tidy.begin(), lower_case);
  return tidy;
}

std::optional<std::string> lenient_reading(std::string_view path) {
  return path.find('%') == std::string_view::npos ? tidied(path) : tidied(web::percent_decoded(path));
}

/// Only the digits of an escape may differ in their case.
bool begins_as_sent(std::string_view path, std::string_view prefix) {
  if (prefix == "/") return true;
  if (path.size() < prefix.size() || (path.size() > prefix.size() && path[prefix.size()] != '/')) return false;
  path = path.substr(0, prefix.size());
  return path == prefix || (same_word(path, prefix) && web::percent_decoded(path) == web::percent_decoded(prefix));
}

Match by_method(const std::vector<RoutePtr>& routes, std::string_view method) {
  if (const auto bad = std::ranges::find_if(routes, [](const RoutePtr& route) { return !route->target; });
      bad != routes.end())
    return {Match::Kind::bad_route, *bad};
  for (const bool by_name : {true, false}) {
    const auto fits = [&](const RoutePtr& route) {
      const auto& methods = route->place.methods;
      return by_name ? find_word(methods, method) != methods.end() : methods.empty();
    };
    if (const auto first = std::ranges::find_if(routes, fits); first != routes.end())
      return {std::any_of(first + 1, routes.end(), fits) ? Match::Kind::bad_route : Match::Kind::found, *first};
  }
  Match wrong{Match::Kind::wrong_method, routes.front()};
  for (const RoutePtr& route : routes)
    for (const std::string& allowed : route->place.methods)
      wrong.methods.append(wrong.methods.empty() ? "" : ", ").append(allowed);
  return wrong;
}

}  // namespace

void RouteTable::add(RoutePtr route) {
  Sharers& sharers = hosts_[route->place.host][lenient_reading(route->place.path).value()];
  sharers.push_back(std::move(route));
}

void RouteTable::remove(const RoutePtr& route) {
  Paths& paths = hosts_.at(route->place.host);
  const auto place = paths.find(lenient_reading(route->place.path).value());
  std::erase(place->second, route);
  if (place->second.empty()) paths.erase(place);
  if (paths.empty()) hosts_.erase(route->place.host);
}

RoutePtr RouteTable::rival_of(const LiveRoute& route) const {
  for (const RoutePtr& other : *find(route.place.host, lenient_reading(route.place.path).value()))
    if (other.get() != &route && collide(other->place, route.place)) return other;
  return nullptr;
}

const RouteTable::Sharers* RouteTable::find(const std::string& host, std::string_view lenient_path) const {
  constexpr std::size_t kBeyondAnyRoute = 1'025;
  for (const std::string_view name : {std::string_view(host), std::string_view()}) {
    const auto paths = hosts_.find(name);
    if (paths == hosts_.end()) continue;
    for (std::string_view prefix = lenient_path.substr(0, kBeyondAnyRoute);;
         prefix = prefix.substr(0, prefix.rfind('/'))) {
      if (const auto found = paths->second.find(prefix); found != paths->second.end()) return &found->second;
      if (prefix.empty()) break;
    }
  }
  return nullptr;
}

Match RouteTable::match(std::string_view host, std::string_view path, std::string_view method) const {
  const std::string name = plain_host(host);
  const auto lenient = lenient_reading(path);
  if (!lenient) return {Match::Kind::bad_path};
  const Sharers* const routes = find(name, *lenient);
  if (path.find(';') != std::string_view::npos) {
    // Some servers remove parameters before they decode, so an encoded slash within one makes a third reading.
    const auto bare = tidied(path), other = bare ? lenient_reading(*bare) : std::nullopt;
    if (!other || find(name, *other) != routes) return {Match::Kind::bad_path};
  }
  if (routes == nullptr) return {};
  Match result = by_method(*routes, method);
  if (!begins_as_sent(path, result.route->place.path)) return {Match::Kind::bad_path};
  return result;
}

}  // namespace sluice::gateway
