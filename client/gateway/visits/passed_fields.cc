#include "client/gateway/visits/passed_fields.h"

#include <set>

#include "client/gateway/visits/cors.h"
#include "protocol/base/words.h"

namespace sluice::gateway {
namespace {

/// The fields that concern only one connection: the usual ones, and those that the field Connection names.
class HopFields {
 public:
  explicit HopFields(const web::Fields& fields) {
    for (auto [name, list] : fields)
      while (same_word(name, "connection") && !list.empty())
        if (const std::string_view item = web::take_item(list); !web::is_connection_field(item))
          named_.insert(lower_cased(item));
  }
  bool contains(std::string_view name) const {
    return web::is_connection_field(name) || (!named_.empty() && named_.contains(lower_cased(name)));
  }

 private:
  std::set<std::string> named_;
};

/// Writes a name as the most lenient server reads it.
void spell_plainly(std::string_view name, std::string& into) {
  into = name;
  for (char& c : into) {
    c = lower_case(c);
    if ((c < 'a' || c > 'z') && (c < '0' || c > '9')) c = '-';
  }
}

/// The gateway sets these itself, or they make some servers choose another path, method or proxy.
bool is_reserved(std::string_view plain_name) {
  static constexpr std::string_view kNames[] = {"host",
                                                "forwarded",
                                                "traceparent",
                                                "x-real-ip",
                                                "proxy",
                                                "proxy-authorization",
                                                "x-original-url",
                                                "x-rewrite-url",
                                                "x-http-method",
                                                "x-http-method-override",
                                                "x-method-override"};
  return plain_name.starts_with("sluice-") || plain_name.starts_with("x-forwarded-") ||
         std::ranges::count(kNames, plain_name) != 0 || web::is_connection_field(plain_name);
}

bool is_private(const Visit& visit, Credential credential) {
  if (visit.caller && visit.caller->credential == credential.text) return visit.caller->is_private;
  return visit.desk.logins.is_private(credential);
}

std::string without_private_cookies(const Visit& visit, std::string_view cookies) {
  std::string kept;
  while (!cookies.empty()) {
    const std::string_view cookie = web::trimmed(cookies.substr(0, cookies.find(';')));
    if (!is_private(visit, {Credential::Form::bearer, take_cookie(cookies).value}))
      kept.append(kept.empty() ? "" : "; ").append(cookie);
  }
  return kept;
}

}  // namespace

std::optional<Credential> credential_in(std::string_view authorization) {
  const std::string_view scheme = web::take_item(authorization, ' ');
  if (!same_word(scheme, "bearer") && !same_word(scheme, "basic")) return std::nullopt;
  return Credential{same_word(scheme, "basic") ? Credential::Form::basic : Credential::Form::bearer,
                    web::trimmed(authorization)};
}

web::Field take_cookie(std::string_view& cookies) {
  std::string_view value = web::take_item(cookies, ';');
  const std::string_view name = web::take_item(value, '=');
  return {name, value.size() >= 2 && value.starts_with('"') && value.ends_with('"') ? value.substr(1, value.size() - 2)
                                                                                    : value};
}

web::Fields passed_request_fields(const Visit& visit, bool in_mesh) {
  const HopFields hop(visit.request().fields);
  web::Fields passed;
  std::string spelled;
  for (const web::Field field : visit.request().fields) {
    spell_plainly(field.name, spelled);
    const std::string_view name = spelled;
    if (is_reserved(name) || hop.contains(field.name) || (name == "tracestate" && !visit.trace.is_callers())) continue;
    if (in_mesh && name.starts_with("x-envoy-")) continue;
    if (name == "cookie") {
      if (const std::string kept = without_private_cookies(visit, field.value); !kept.empty())
        passed.add_checked({field.name, kept});
      continue;
    }
    if (name == "authorization" || name == "x-api-key" || name == "x-consul-token") {
      auto credential = credential_in(field.value);
      if (!credential) credential = {Credential::Form::bearer, field.value.substr(field.value.find_last_of(" \t") + 1)};
      if (is_private(visit, *credential)) continue;
    }
    passed.add_checked(field);
  }
  return passed;
}

void add_upgrade(web::Fields& fields) {
  fields.add("Connection", "Upgrade");
  fields.add("Upgrade", "websocket");
}

web::Fields forwarded_fields(const Visit& visit, bool in_mesh) {
  const Route& route = visit.route->given;
  const std::string_view host = visit.request().fields.get("host").value_or(route.service);
  web::Fields fields = passed_request_fields(visit, in_mesh);
  fields.add_checked({"Host", host});
  fields.add_checked({"X-Forwarded-For", visit.remote.address_text});
  fields.add_checked({"X-Forwarded-Host", host});
  fields.add_checked({"X-Forwarded-Proto", visit.remote.https ? "https" : "http"});
  if (route.strip && route.place.path != "/") fields.add_checked({"X-Forwarded-Prefix", route.place.path});
  fields.add_checked({"traceparent", visit.trace.parent()});
  fields.add("Sluice-Principal", visit.principal());
  if (asks_for_websocket(visit.request())) add_upgrade(fields);
  return fields;
}

web::Fields passed_answer_fields(const web::Fields& answer, const Route& route) {
  constexpr std::string_view kCors = "access-control-allow-";
  const HopFields hop(answer);
  web::Fields passed;
  for (const web::Field field : answer)
    if (!hop.contains(field.name) && !same_word(field.name, kUnreachedField) &&
        !same_word(field.name, kProxyErrorField) &&
        (route.origins.empty() || !same_word(field.name.substr(0, kCors.size()), kCors)))
      passed.add_checked(field);
  return passed;
}

}  // namespace sluice::gateway
