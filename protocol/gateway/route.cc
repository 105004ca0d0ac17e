#include "protocol/gateway/route.h"

#include "protocol/base/words.h"
#include "protocol/gateway/json_form.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

JsonForm form_of(Route& route) {
  return {{"path", &route.place.path},       {"host", &route.place.host},
          {"methods", &route.place.methods}, {"service", &route.service},
          {"request", &route.request},       {"publish", &route.publish},
          {"stream", &route.stream},         {"check", &route.check},
          {"strip", &route.strip},           {"sticky", &route.sticky},
          {"affinity", &route.affinity},     {"key", &route.key},
          {"headers", &route.headers},       {"deadline_ms", &route.deadline_ms},
          {"replay_ms", &route.replay_ms},   {"max_body_bytes", &route.max_body_bytes},
          {"public", &route.is_public},      {"allow", &route.allow},
          {"scopes", &route.scopes},         {"origins", &route.origins},
          {"cookie", &route.cookie},         {"limits", &route.limits},
          {"quotas", &route.quotas},         {"meter", &route.meter}};
}

/// Finds the text behind `"name":` in a value that may be no JSON.
std::string text_behind(std::string_view value, std::string_view quoted_name) {
  const std::size_t name = value.find(quoted_name);
  if (name == std::string_view::npos) return {};
  value.remove_prefix(name + quoted_name.size());
  web::take_item(value, '"');
  return std::string(web::take_item(value, '"'));
}

}  // namespace

std::string encode_route(Route route) { return write_form(form_of(route)); }

base::Result<Route> decode_route(std::string_view value) {
  Route route;
  if (auto read = read_form(value, form_of(route)); !read) return fail(read.error());
  if (auto checked = complete_route(route); !checked) return fail(checked.error());
  return route;
}

Place claimed_place(const Route& route) {
  Place place = route.place;
  if (place.methods.empty() && !route.publish.empty()) place.methods = {"POST"};
  if (!route.stream.empty()) place.methods = {"GET"};
  if (std::ranges::count(place.methods, "GET") > std::ranges::count(place.methods, "HEAD"))
    place.methods.emplace_back("HEAD");
  return place;
}

std::optional<Place> salvaged_place(std::string_view value) {
  Route read;
  static_cast<void>(read_form(value, form_of(read)));
  if (read.place.path.empty()) read.place = {text_behind(value, "\"path\""), text_behind(value, "\"host\"")};
  if (read.place.path.empty()) return std::nullopt;
  // It keeps the host and the first segments, as far as they are valid.
  Place place{.path = "/"};
  const auto take = [&](Place wanted) {
    Route trial{.place = std::move(wanted), .check = true, .is_public = true};
    if (!complete_route(trial)) return false;
    place = trial.place;
    return true;
  };
  take({"/", read.place.host});
  std::string_view rest = std::string_view(read.place.path).substr(0, read.place.path.find_first_of("*?#;{"));
  while (!rest.empty())
    if (!take({(place.path == "/" ? "/" : place.path + "/").append(web::take_item(rest, '/')), place.host})) break;
  return place;
}

bool collide(const Place& a, const Place& b) {
  return a.host == b.host && same_word(a.path, b.path) &&
         ((a.methods.empty() && b.methods.empty()) ||
          std::ranges::find_first_of(a.methods, b.methods) != a.methods.end());
}

std::optional<std::string> sole_issuer(const Route& route) {
  std::optional<std::string> sole;
  for (std::string_view rest : route.allow) {
    const std::string_view kind = web::take_item(rest, ':'), name = web::take_item(rest, ':');
    const std::string_view issuer = kind == "Issuer" || !rest.empty() ? name : "";
    if (sole && *sole != issuer) return std::nullopt;
    sole = issuer;
  }
  return sole;
}

std::string plain_host(std::string_view host) {
  host = host.substr(0, host.starts_with('[') ? host.find(']') + 1 : host.find(':'));
  while (host.ends_with('.')) host.remove_suffix(1);
  return lower_cased(host);
}

}  // namespace sluice::gateway
