#include "client/gateway/routing/identify.h"

#include "client/gateway/visits/cors.h"
#include "client/gateway/visits/passed_fields.h"
#include "protocol/sasl/secret.h"
#include "protocol/transport/web/url.h"

namespace sluice::gateway {
namespace {

/// A second value could make the gateway and a service disagree, so it makes the result empty.
std::string sole_parameter(const web::Head& request, std::string_view name) {
  std::vector<std::string> values = web::query_values(request.query(), name);
  return values.size() == 1 ? std::move(values[0]) : std::string();
}

std::string_view cookie_of(const web::Head& request, std::string_view name) {
  for (std::string_view cookies = request.fields.get("cookie").value_or(""); !cookies.empty();)
    if (const web::Field cookie = take_cookie(cookies); cookie.name == name) return cookie.value;
  return {};
}

/// Browsers add cookies and certificates to the requests of any page. So only a listed page may use one to change something.
bool is_safe_from_pages(const web::Head& request, const Route& route) {
  const auto only_reads = [](std::string_view method) { return method == "GET" || method == "HEAD"; };
  // A proxy that asks a route with --check names the caller's method, and passes on the key of a WebSocket.
  return has_listed_origin(route, request) ||
         (only_reads(request.method) && only_reads(request.fields.get("x-forwarded-method").value_or("GET")) &&
          !request.fields.lists("upgrade", "websocket") && !request.fields.get("sec-websocket-key"));
}

/// A page can add no header to a WebSocket or an EventSource.
bool takes_token_in_url(const web::Head& request, const Route& route) {
  return !route.stream.empty() || (!route.service.empty() && !request.query().empty() &&
                                   (asks_for_websocket(request) || asks_for_events(request)));
}

}  // namespace

tl::expected<CallerPtr, Unidentified> identify(const Visit& visit, const Route& route) {
  using Form = Credential::Form;
  const web::Head& request = visit.request();
  const web::Peer& peer = visit.exchange.peer();
  const std::string parameter =
      takes_token_in_url(request, route) ? sole_parameter(request, "access_token") : std::string();
  // A proxy's own certificate says nothing about its callers.
  const std::string certificates = peer.certificates.empty() || visit.remote.address != peer.address
                                       ? std::string()
                                       : joined_certificates(peer.certificates);
  const Credential in_field = credential_in(request.fields.get("authorization").value_or("")).value_or(Credential()),
                   as_key{Form::bearer, request.fields.get("x-api-key").value_or("")},
                   in_query{Form::bearer, parameter},
                   in_cookie{Form::bearer, route.cookie.empty() ? "" : cookie_of(request, route.cookie)},
                   by_tls{Form::certificates, certificates};
  Unidentified failure{.detail = "the request has no credential"};
  for (const Credential* shown : {&in_field, &as_key, &in_query, &in_cookie, &by_tls}) {
    if (shown->text.empty()) continue;
    if (!visit.remote.confidential)
      return tl::unexpected(Unidentified{refusals::kTlsRequired,
                                         "a credential came without TLS. A proxy in front needs --trust-proxy, and "
                                         "must send X-Forwarded-Proto: https"});
    if ((shown == &in_cookie || (shown == &by_tls && request.fields.get("origin"))) &&
        !is_safe_from_pages(request, route))
      return tl::unexpected(Unidentified{refusals::kWrongOrigin,
                                         "a cookie or a certificate came from a page that --origin does not list"});
    if ((shown == &in_query || shown == &in_cookie) && !sasl::looks_like_token(shown->text)) {
      failure.detail = "a URL or a cookie may have a token, but no secret";
      continue;
    }
    CheckedCaller checked = visit.desk.logins.check(*shown, visit.desk.context.clock.wall());
    if (checked) return std::move(*checked);
    if (failure.check.why.empty()) failure.check = std::move(checked.error());
  }
  return tl::unexpected(std::move(failure));
}

std::string objection_to(const Caller& caller, const LiveRoute& route) {
  if (route.given.is_public) return {};
  if (std::ranges::none_of(route.given.allow, [&](const std::string& name) { return caller.is_named_by(name); }))
    return "--allow names neither the caller, nor its roles, nor its issuer";
  // An issuer can give a role to a subject that has the name of a local user.
  if (route.key.names_caller() && route.issuer.empty() && caller.user.empty())
    return "the route's key is the name of a local user, and the caller is none";
  for (const std::string& scope : route.given.scopes)
    if (!caller.claims.has("scope", scope)) return "the credential lacks the scope " + scope;
  return {};
}

std::optional<std::string> key_of(const Visit& visit) {
  const LiveRoute& route = *visit.route;
  std::string value;
  switch (route.key.source) {
    case KeyTemplate::Source::none: return route.key.before;
    case KeyTemplate::Source::subject: value = route.issuer.empty() ? visit.caller->user : visit.caller->subject; break;
    case KeyTemplate::Source::claim: value = visit.caller->claims.text(route.key.name).value_or(""); break;
    case KeyTemplate::Source::query: value = sole_parameter(visit.request(), route.key.name); break;
    case KeyTemplate::Source::path:
      value = web::percent_decoded(route.rest_of(visit.request().path())).erase(0, 1);
      break;
  }
  return value.empty() ? std::nullopt : std::optional(route.key.before + value + route.key.after);
}

}  // namespace sluice::gateway
