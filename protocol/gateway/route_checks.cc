// complete_route(): the rules for each member of a route, and for their combinations.
#include <fmt/format.h>

#include <set>

#include "protocol/base/utf8.h"
#include "protocol/base/words.h"
#include "protocol/gateway/allowance.h"
#include "protocol/gateway/key_template.h"
#include "protocol/gateway/names.h"
#include "protocol/gateway/route.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

using Checked = base::Result<void>;
using Spelled = base::Result<std::string>;
constexpr auto kNowhere = std::string_view::npos;

template <class... Args>
auto wrong_route(fmt::format_string<Args...> format, Args&&... args) {
  return fail(Errc::invalid_argument, fmt::format(format, std::forward<Args>(args)...));
}

/// Gives each item its usual spelling, and drops repeated ones.
Checked spell_each(std::vector<std::string>& items, Spelled (*spell)(std::string_view)) {
  std::set<std::string> seen;
  for (const std::string& item : std::exchange(items, {})) {
    Spelled spelled = spell(item);
    if (!spelled) return fail(spelled.error());
    if (seen.insert(*spelled).second) items.push_back(std::move(*spelled));
  }
  return {};
}

Checked complete_path(Route& route) {
  std::string& path = route.place.path;
  if (!path.starts_with('/') || path.size() > 1'024)
    return wrong_route("the path {} must begin with '/', and have up to 1,024 bytes. --host names a host", quote(path));
  if (path.find_first_of("*{}") != kNowhere || path.find("/:") != kNowhere)
    return wrong_route(
        "the path {} has a placeholder. A route takes all paths below its own, so write only the fixed beginning",
        quote(path));
  std::string spelled;
  for (std::string_view rest = std::string_view(path).substr(1); !rest.empty();) {
    const std::string segment = web::percent_decoded(web::take_item(rest, '/'));
    if (segment.empty() || web::trimmed(segment) != segment || segment == "." || segment == ".." ||
        segment.find_first_of("/\\;?#%*{}") != kNowhere || segment.starts_with(':') || !is_printable(segment))
      return wrong_route("the path {} is not plain. Leave out '//', '.', '..', and the signs \\ ; ? # %", quote(path));
    spelled += "/" + web::percent_encoded(segment, [](unsigned char c) {
                 return c > 0x7f || std::string_view(" \"<>`").find(static_cast<char>(c)) != kNowhere;
               });
  }
  if (spelled.size() > 1'024)
    return wrong_route("the path {} has more than 1,024 bytes in its encoded form", quote(path));
  path = spelled.empty() ? "/" : spelled;
  return {};
}

Checked complete_host_and_methods(Route& route) {
  if (std::string& host = route.place.host; !host.empty()) {
    if (lower_cased(host).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_:[]") != kNowhere ||
        plain_host(host).empty() || host.size() > 260)
      return wrong_route("--host takes one name in ASCII, such as api.example.com, and not {}", quote(host));
    host = plain_host(host);
  }
  return spell_each(route.place.methods, [](std::string_view text) -> Spelled {
    std::string method = lower_cased(text);
    if (method.empty() || method.find_first_not_of("abcdefghijklmnopqrstuvwxyz-_") != kNowhere)
      return wrong_route("--method takes one method, such as GET, and not {}", quote(text));
    for (char& letter : method)
      if (letter >= 'a') letter = static_cast<char>(letter - 'a' + 'A');
    return method;
  });
}

Checked check_target(Route& route) {
  int targets = route.check ? 1 : 0;
  for (const auto& [what, name] : {std::pair{"service", &route.service},
                                   {"subject", &route.request},
                                   {"topic", &route.publish},
                                   {"topic", &route.stream}}) {
    if (name->empty()) continue;
    ++targets;
    if (auto checked = check_target_name(what, *name); !checked) return checked;
  }
  if (targets != 1)
    return wrong_route("a route needs exactly one of --service, --request, --publish, --stream and --check");
  for (const std::string& method : route.place.methods) {
    if (!route.stream.empty() && method != "GET") return wrong_route("--stream takes only the method GET");
    if (!route.publish.empty() && method != "POST" && method != "PUT" && method != "PATCH")
      return wrong_route("--publish takes only the methods POST, PUT and PATCH");
  }
  return {};
}

Checked check_target_flags(Route& route) {
  constexpr std::int64_t kDayMs = 86'400'000;
  const bool calls = !route.service.empty() || !route.request.empty(),
             holds = !route.publish.empty() || !route.request.empty();
  const std::pair<bool, std::string_view> flaws[] = {
      {route.strip && !calls, "--strip needs --service or --request"},
      {route.sticky && !calls, "--sticky needs --service or --request"},
      {route.affinity && route.service.empty(), "--affinity needs --service"},
      {route.deadline_ms != 0 && !calls, "--deadline needs --service or --request"},
      {route.deadline_ms < 0 || route.deadline_ms > kDayMs / 24, "--deadline takes up to 1h"},
      {!route.key.empty() && route.publish.empty() && route.stream.empty(), "--key needs --publish or --stream"},
      {route.replay_ms != 0 && route.stream.empty(), "--replay needs --stream"},
      {route.replay_ms < 0 || route.replay_ms > 3'650 * kDayMs, "--replay takes up to 3650d"},
      {!route.headers.empty() && !holds, "--header needs --publish or --request. A service gets all headers anyway"},
      {route.max_body_bytes != 0 && !holds && !calls, "--max-body needs --service, --request or --publish"},
      {route.max_body_bytes < 0 || (holds && route.max_body_bytes > (16 << 20)),
       "--max-body takes up to 16MiB for --request and --publish"}};
  for (const auto& [found, flaw] : flaws)
    if (found) return wrong_route("{}", flaw);
  return spell_each(route.headers, [](std::string_view text) -> Spelled {
    if (!web::is_token(text)) return wrong_route("--header takes the name of one header, and not {}", quote(text));
    std::string name = lower_cased(text);
    std::ranges::replace(name, '_', '-');
    if (name.starts_with("sluice-") || name.starts_with("http-") || name == "traceparent" ||
        web::is_connection_field(name))
      return wrong_route("the gateway sets or drops the header {} itself, so leave it out of --header", quote(text));
    return lower_cased(text);
  });
}

Checked complete_callers(Route& route) {
  if (route.is_public == !route.allow.empty())
    return wrong_route(
        "a route needs either --public, which opens it to everybody, or --allow with a user, Role:ROLE or "
        "Issuer:ISSUER");
  if (route.is_public && !route.scopes.empty())
    return wrong_route("--scope needs --allow, because a public route refuses nobody");
  if (!route.cookie.empty() && !web::is_token(route.cookie))
    return wrong_route("--cookie takes the name of a cookie, and not {}", quote(route.cookie));
  for (const std::string& scope : route.scopes)
    if (scope.empty() || !is_printable(scope) || scope.find(' ') != kNowhere)
      return wrong_route("--scope takes one scope, and not {}. Repeat the flag to demand several", quote(scope));
  return spell_each(route.allow, parse_principal);
}

Checked complete_origins(Route& route) {
  if (!route.cookie.empty() && std::ranges::count(route.origins, "*") != 0)
    return wrong_route("--origin '*' would let every page use the caller's cookie. Name the origins");
  return spell_each(route.origins, [](std::string_view text) -> Spelled {
    if (text == "*") return "*";
    // Apps and extensions have schemes of their own, as in capacitor://localhost.
    const std::string scheme = lower_cased(text.substr(0, text.find("://")));
    const auto url = web::parse_url((scheme == "https" ? "https" : "http") + std::string(text.substr(scheme.size())));
    if (!url || url->target != "/" || !web::is_token(scheme) || text.find_first_of("*,") != kNowhere)
      return wrong_route("--origin takes a scheme and one host, such as https://shop.example, or '*'. It can't take {}",
                         quote(text));
    return scheme + "://" + url->authority();
  });
}

Checked check_key(Route& route) {
  const auto key = KeyTemplate::parse(route.key);
  if (!key) return fail(key.error());
  const std::optional<std::string> issuer = sole_issuer(route);
  if (key->names_caller() && !issuer)
    return wrong_route(
        "the key {} needs --allow with one issuer alone, or only with local users and roles. Otherwise two callers "
        "could have one key",
        quote(route.key));
  if (key->source == KeyTemplate::Source::claim && issuer->empty())
    return wrong_route("the key {} needs --allow Issuer:ISSUER, because local users have no claims", quote(route.key));
  if (key->source == KeyTemplate::Source::query && key->name == "access_token")
    return wrong_route("a token must not become a key");
  return {};
}

Checked complete_allowances(Route& route) {
  std::set<std::pair<std::string, Allowance::Period>> seen;
  for (const auto& [kind, texts] :
       {std::pair{Allowance::Kind::limit, &route.limits}, {Allowance::Kind::quota, &route.quotas}})
    for (std::string& text : *texts) {
      const auto allowance = Allowance::parse(kind, text);
      if (!allowance) return fail(allowance.error());
      if (!seen.emplace(allowance->who, allowance->period).second)
        return wrong_route("{} is the second number for the same callers and the same time. Keep one", quote(text));
      text = allowance->text();
    }
  return {};
}

}  // namespace

base::Result<void> complete_route(Route& route) {
  for (const auto step : {complete_path, complete_host_and_methods, check_target, check_target_flags, complete_callers,
                          complete_origins, check_key, complete_allowances})
    if (auto checked = step(route); !checked) return checked;
  return {};
}

}  // namespace sluice::gateway
