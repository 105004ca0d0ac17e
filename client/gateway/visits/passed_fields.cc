#include "client/gateway/visits/passed_fields.h"

#include <set>

#include "client/gateway/visits/cors.h"
#include "protocol/base/words.h"
#include "protocol/transport/web/url.h"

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

bool drops(Passage& passage, Credential credential, std::string_view place) {
  if (passage.caller != nullptr && passage.caller->credential == credential.text) return passage.caller->is_private;
  if (!passage.logins.is_private(credential)) return false;
  passage.dropped = place;
  return true;
}

std::string without_private_cookies(Passage& passage, std::string_view cookies) {
  std::string kept;
  while (!cookies.empty()) {
    const std::string_view cookie = web::trimmed(cookies.substr(0, cookies.find(';')));
    if (!drops(passage, {Credential::Form::bearer, take_cookie(cookies).value}, "a cookie"))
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
  value = web::trimmed(value);
  return {name, value.size() >= 2 && value.starts_with('"') && value.ends_with('"') ? value.substr(1, value.size() - 2)
                                                                                    : value};
}

web::Fields Passage::fields(const web::Fields& request) {
  const HopFields hop(request);
  web::Fields passed;
  std::string spelled;
  for (const web::Field field : request) {
    spell_plainly(field.name, spelled);
    const std::string_view name = spelled;
    if (is_reserved(name) || hop.contains(field.name) || (name == "tracestate" && !has_callers_trace)) continue;
    if (in_mesh && name.starts_with("x-envoy-")) continue;
    if (name == "cookie") {
      if (const std::string kept = without_private_cookies(*this, field.value); !kept.empty())
        passed.add_checked({field.name, kept});
      continue;
    }
    if (name == "authorization" || name == "x-api-key" || name == "x-consul-token") {
      auto credential = credential_in(field.value);
      if (!credential) credential = {Credential::Form::bearer, field.value.substr(field.value.find_last_of(" \t") + 1)};
      const char* const place = name == "authorization" ? "Authorization"
                                : name == "x-api-key"   ? "X-Api-Key"
                                                        : "X-Consul-Token";
      if (drops(*this, *credential, place)) continue;
    }
    passed.add_checked(field);
  }
  return passed;
}

std::string Passage::target(std::string sent) {
  const std::size_t query = sent.find('?');
  if (sent.find("access_token", query) == std::string::npos) return sent;
  std::string kept = sent.substr(0, query);
  for (std::size_t end = query; end < sent.size();) {
    const std::size_t start = end + 1;
    end = std::min(sent.find('&', start), sent.size());
    const std::string_view parameter = std::string_view(sent).substr(start, end - start);
    const std::vector<std::string> token = web::query_values(parameter, "access_token");
    if (token.empty() || !drops(*this, {Credential::Form::bearer, token[0]}, "access_token"))
      kept.append(kept.size() == query ? "?" : "&").append(parameter);
  }
  return kept;
}

web::Fields passed_request_fields(Visit& visit, bool in_mesh) {
  Passage passage{visit.desk.logins, visit.caller.get(), visit.trace.is_callers(), in_mesh, visit.dropped};
  web::Fields passed = passage.fields(visit.request().fields);
  visit.dropped = passage.dropped;
  return passed;
}

std::string passed_target(Visit& visit) {
  Passage passage{.logins = visit.desk.logins, .caller = visit.caller.get(), .dropped = visit.dropped};
  std::string passed = passage.target(visit.request().target);
  visit.dropped = passage.dropped;
  return passed;
}

void add_upgrade(web::Fields& fields) {
  fields.add("Connection", "Upgrade");
  fields.add("Upgrade", "websocket");
}

web::Fields forwarded_fields(Visit& visit, bool in_mesh) {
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
