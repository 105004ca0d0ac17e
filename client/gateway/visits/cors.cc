#include "client/gateway/visits/cors.h"

namespace sluice::gateway {

bool asks_for_events(const web::Head& request) {
  return request.method == "GET" && request.fields.get("accept") == "text/event-stream";
}

bool asks_for_websocket(const web::Head& request) {
  return request.fields.lists("upgrade", "websocket") && request.fields.lists("connection", "upgrade") &&
         request.version == web::Version::http11 && request.method == "GET" && request.length == 0U;
}

std::optional<std::string_view> preflight_method(const web::Head& request) {
  if (request.method != std::string_view("OPTIONS") || !request.fields.get("origin")) return std::nullopt;
  return request.fields.get("access-control-request-method");
}

bool has_listed_origin(const Route& route, const web::Head& request) {
  const auto origin = request.fields.get("origin");
  return origin && std::ranges::any_of(route.origins,
                                       [&](const std::string& listed) { return listed == *origin || listed == "*"; });
}

void add_cors_fields(const Route& route, const web::Head& request, web::Fields& answer) {
  if (route.origins.empty()) return;
  answer.add("Vary", "Origin");
  if (!has_listed_origin(route, request)) return;
  const std::string_view origin = *request.fields.get("origin");
  const bool is_named = std::ranges::count(route.origins, origin) != 0 && origin != "*";
  std::string names;  // browsers ignore a `*` here if the page sends credentials
  for (const web::Field field : answer) names.append(names.empty() ? "" : ", ").append(field.name);
  answer.add("Access-Control-Allow-Origin", is_named ? origin : "*");
  if (is_named) answer.add("Access-Control-Allow-Credentials", "true");
  if (!answer.get("access-control-expose-headers")) answer.add("Access-Control-Expose-Headers", names);
}

web::Fields preflight_fields(const web::Head& request) {
  web::Fields fields{{"Access-Control-Allow-Methods", preflight_method(request).value_or("")},
                     {"Access-Control-Max-Age", "600"},
                     {"Vary", "Access-Control-Request-Method, Access-Control-Request-Headers"}};
  if (const auto names = request.fields.get("access-control-request-headers"))
    fields.add("Access-Control-Allow-Headers", *names);
  return fields;
}

web::Fields fields_for_any_origin(const web::Head& request) {
  const auto origin = request.fields.get("origin");
  if (!origin || !asks_for_events(request)) return {};
  return {{"Access-Control-Allow-Origin", *origin}, {"Access-Control-Allow-Credentials", "true"}};
}

}  // namespace sluice::gateway
