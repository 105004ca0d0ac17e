#include "broker/http/platform/platform_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "broker/http/platform/browser_guard.h"
#include "broker/http/platform/call.h"
#include "broker/http/platform/consul_locks.h"
#include "broker/http/platform/credentials.h"

namespace sluice::broker {
namespace {

struct Route {
  std::string_view method;
  std::string_view path;  ///< with a `/` at its end, it is the beginning of a path
  std::string_view api;   ///< the label in metrics
  void (*handler)(PlatformCall&);
  bool is_public = false;  ///< the handler gets an anonymous caller, whatever the request has
  /// Answers instead of a status 401. Spring's health page makes these calls without its token.
  void (*without_login)(PlatformCall&) = nullptr;

  bool has_path(std::string_view asked) const { return path.ends_with('/') ? asked.starts_with(path) : asked == path; }
};

/// Debian's python3-consul makes these changes with GET. A web page can send a GET without an Origin, as for an image.
template <void (*Handler)(PlatformCall&)>
void for_old_clients(PlatformCall& call) {
  if (call.request.method == "GET" && !is_of_browser(call.request)) return Handler(call);
  HttpReply reply = http_error(405, "this path takes PUT");
  reply.headers = "Allow: PUT\r\n";
  call.done(std::move(reply));
}

/// The first row that matches counts.
constexpr std::array kRoutes = {
    Route{"GET", "/v1/kv/", "kv", get_kv},
    Route{"PUT", "/v1/kv/", "kv", put_kv},
    Route{"DELETE", "/v1/kv/", "kv", delete_kv},
    Route{"PUT", "/v1/txn", "txn", put_txn},
    Route{"PUT", "/v1/session/create", "session", put_session_create},
    Route{"PUT", "/v1/session/destroy/", "session", put_session_destroy},
    Route{"PUT", "/v1/session/renew/", "session", put_session_renew},
    Route{"GET", "/v1/session/info/", "session", get_session_info},
    Route{"GET", "/v1/session/node/", "session", get_session_node},
    Route{"GET", "/v1/session/list", "session", get_session_list},
    Route{"GET", "/v1/agent/self", "agent", get_agent_self},
    Route{"GET", "/v1/status/leader", "status", get_leader, false, get_leader},
    Route{"GET", "/v1/status/peers", "status", get_peers},
    Route{"GET", "/v1/catalog/datacenters", "catalog", get_datacenters},
    Route{"GET", "/v1/catalog/services", "catalog", get_services, false, get_no_services},
    Route{"PUT", "/v1/agent/service/register", "agent", put_register},
    Route{"PUT", "/v1/agent/service/deregister/", "agent", put_deregister},
    Route{"PUT", "/v1/agent/service/maintenance/", "agent", put_maintenance},
    Route{"PUT", "/v1/agent/check/pass/", "agent", put_check_pass},
    Route{"PUT", "/v1/agent/check/warn/", "agent", put_check_warn},
    Route{"PUT", "/v1/agent/check/fail/", "agent", put_check_fail},
    Route{"PUT", "/v1/agent/check/update/", "agent", put_check_update},
    Route{"GET", "/v1/agent/service/deregister/", "agent", for_old_clients<put_deregister>},
    Route{"GET", "/v1/agent/check/pass/", "agent", for_old_clients<put_check_pass>},
    Route{"GET", "/v1/agent/check/warn/", "agent", for_old_clients<put_check_warn>},
    Route{"GET", "/v1/agent/check/fail/", "agent", for_old_clients<put_check_fail>},
    Route{"GET", "/v1/agent/service/", "agent", get_agent_service},
    Route{"GET", "/v1/agent/services", "agent", get_agent_services},
    Route{"GET", "/v1/agent/checks", "agent", get_agent_checks},
    Route{"GET", "/v1/catalog/service/", "catalog", get_catalog_service},
    Route{"GET", "/v1/catalog/nodes", "catalog", get_nodes},
    Route{"GET", "/v1/catalog/node/", "catalog", get_catalog_node},
    Route{"GET", "/v1/health/service/", "health", get_health_service},
    Route{"GET", "/v1/health/checks/", "health", get_health_checks},
    Route{"GET", "/v1/health/state/", "health", get_health_state},
    Route{"GET", "/v1/health/node/", "health", get_health_node},
    Route{"GET", "/v1/agent/check/deregister/", "agent", for_old_clients<put_check_deregister>},
    Route{"PUT", "/v1/agent/check/deregister/", "agent", put_check_deregister},
    Route{"PUT", "/v1/agent/check/register", "agent", put_check_register},
    Route{"GET", "/v1/agent/health/service/id/", "agent", get_agent_health_by_id},
    Route{"GET", "/v1/agent/health/service/name/", "agent", get_agent_health_by_name},
    Route{"PUT", "/v1/agent/maintenance", "agent", put_node_maintenance},
    Route{"GET", "/v1/agent/members", "agent", get_members},
    Route{"GET", "/v1/catalog/connect/", "catalog", get_mesh_instances},
    Route{"PUT", "/v1/catalog/deregister", "catalog", put_catalog_deregister},
    Route{"GET", "/v1/catalog/node-services/", "catalog", get_node_services},
    Route{"PUT", "/v1/catalog/register", "catalog", put_catalog_register},
    Route{"GET", "/v1/coordinate/datacenters", "coordinate", get_datacenter_coordinates},
    Route{"GET", "/v1/coordinate/nodes", "coordinate", get_node_coordinates},
    Route{"PUT", "/v1/event/fire/", "event", put_event},
    Route{"GET", "/v1/event/list", "event", get_events},
    Route{"GET", "/v1/health/connect/", "health", get_mesh_instances},
    Route{"GET", "/v1/operator/autopilot/health", "operator", get_autopilot_health},
    Route{"GET", "/v1/operator/raft/configuration", "operator", get_raft_configuration},
    Route{"GET", "/prometheus/sd", "prometheus", get_prometheus_targets},
    Route{"GET", "/spring/", "spring", get_spring_config},
    Route{"GET", "/.well-known/openid-configuration", "oauth", get_openid_configuration, true},
    Route{"GET", "/oauth2/jwks.json", "oauth", get_jwks, true},
    Route{"POST", "/oauth2/token", "oauth", post_token, true},
};

/// Consul's parameters that would change a response. All others that no handler reads are ignored.
constexpr std::array<std::string_view, 1> kUnsupportedParameters = {"peer"};

std::optional<HttpReply> refusal_of_datacenter(const HttpRequest& request, const Datacenter& own) {
  constexpr std::size_t kShown = 64;
  for (const std::string_view parameter : {"dc", "datacenter"})
    for (const std::string& asked : request.parameters(parameter))
      if (!asked.empty() && !own.has_name(asked))
        return http_error(400, fmt::format("No path to datacenter {:?}. Ask a broker of that datacenter. If this "
                                           "broker is one, give it the setting `datacenter`",
                                           asked.substr(0, kShown)));
  return std::nullopt;
}

HttpReply refusal_of_path(const HttpRequest& request, std::string_view path) {
  std::string allowed;
  for (const Route& route : kRoutes)
    if (route.has_path(path) && allowed.find(route.method) == std::string::npos)
      allowed += fmt::format("{}{}", allowed.empty() ? "" : ", ", route.method);
  if (!allowed.empty()) {
    HttpReply reply = http_error(405, fmt::format("this path takes {}, and not {}", allowed, request.method));
    reply.headers = fmt::format("Allow: {}\r\n", allowed);
    return reply;
  }
  // Clients know this answer from a Consul without ACLs.
  if (path.starts_with("/v1/acl/") || path.starts_with("/v1/agent/token/"))
    return http_error(401, "ACL support disabled. Sluice has its own users and rights: see `sluice auth`");
  if (path.starts_with("/v1/"))
    return http_error(400,
                      "Sluice does not support this call of Consul's API. It has the key/value store, locks, and "
                      "services with their checks. It has no prepared queries or mesh");
  return http_error(404,
                    "this is Sluice. It serves /v1/kv/KEY, /v1/health/service/NAME, /prometheus/sd and "
                    "/spring/NAME/PROFILES here, and /metrics at the "
                    "address of the setting metrics.listen");
}

}  // namespace

HttpSettings platform_http_settings(std::size_t max_connections) {
  HttpSettings settings;
  settings.only_get = false;
  settings.keep_alive = true;
  settings.max_connections = max_connections;
  // Go's client drops its idle connections after 90 s, and never repeats a PUT that met a closing one.
  settings.idle_timeout = std::chrono::minutes(5);
  settings.handler_timeout = Blocking::kMostWait + std::chrono::minutes(2);
  return settings;
}

PlatformServer::PlatformServer(BrokerApi& broker, TableViews& views, Clock& clock, Random& random,
                               std::vector<std::string> names, const HttpSettings& settings, DiscoveryOptions discovery)
    : broker_(broker),
      views_(views),
      clock_(clock),
      names_(std::move(names)),
      discovery_(std::move(discovery)),
      server_(std::make_unique<HttpServer>(
          clock, [this](const HttpRequest& request, HttpDone done) { receive(request, std::move(done)); }, settings)),
      queries_(broker, views, clock, random, server_->memory()) {}

HttpStats PlatformServer::stats() const { return {stats_->apis, server_->session_count(), server_->evictions()}; }

HttpDone PlatformServer::counted(std::string_view api, bool timed, HttpDone done) {
  return [stats = stats_, &clock = clock_, began = clock_.steady(), api, timed,
          done = std::move(done)](HttpReply reply) mutable {
    HttpApiStats& of_api = stats->apis[api];
    ++of_api.requests[reply.status];
    if (timed) of_api.answer_ns.record(static_cast<std::uint64_t>((clock.steady() - began).count()));
    reply.headers += "X-Content-Type-Options: nosniff\r\n";
    done(std::move(reply));
  };
}

PlatformServer::Held PlatformServer::hold(const HttpRequest& request, HttpDone done,
                                          void (PlatformServer::*next)(const HttpRequest&, HttpDone)) {
  constexpr std::size_t kMostHeldBytes = 32U << 20, kBytesOfHead = 2U << 10;
  const std::size_t bytes = kBytesOfHead + request.query.size() + request.body.size();
  if (held_bytes_ + bytes > kMostHeldBytes) {
    counted("other", false,
            std::move(done))(http_error(503, "too many requests wait for the other nodes or for an issuer; retry"));
    return nullptr;
  }
  held_bytes_ += bytes;
  HttpRequest held = request;
  held.wait.reset();
  return [this, alive = std::weak_ptr(alive_), held = std::move(held), wait = std::weak_ptr(request.wait), bytes, next,
          done = std::move(done)](const Result<void>& outcome) mutable {
    if (alive.expired()) return;
    held_bytes_ -= bytes;
    if (!outcome) return counted("other", false, std::move(done))(http_error(503, outcome.error().message));
    held.wait = wait.lock();
    if (held.wait) (this->*next)(held, std::move(done));
  };
}

void PlatformServer::receive(const HttpRequest& request, HttpDone done) {
  AccessApi& access = broker_.access();
  const bool may_lack_keys = access.view().takes_outside_tokens() || views_.may_lag();
  auto credential = request.confidential && may_lack_keys ? credential_of(request) : std::nullopt;
  if (!credential || !access.lacks_key(credential->text)) return take(request, std::move(done));
  if (Held held = hold(request, std::move(done), &PlatformServer::take))
    access.await_key(std::move(credential->text), [held = std::move(held)]() mutable { held({}); });
}

void PlatformServer::take(const HttpRequest& request, HttpDone done) {
  // The console has to answer at once at a node that is cut off, too. Its changes are conditional.
  if (const std::string& path = request.path;
      path == "/" || path == "/ui" || path.starts_with("/ui/") || path.starts_with("/api/")) {
    done = counted("console", false, std::move(done));
    return console_ ? console_(request, std::move(done))
                    : done(http_error(404, "the console is turned off on this node, by http.console = false"));
  }
  const bool is_consuls = request.path.starts_with("/v1/");
  const bool is_local = request.path.starts_with("/v1/status/") || request.path.starts_with("/v1/operator/") ||
                        request.path == "/v1/agent/self" || request.path == "/v1/agent/members";
  const auto is_read = [&] {
    return request.method == "GET" || request.method == "HEAD" ||
           (request.path == "/v1/txn" && txn_only_reads(request.body));
  };
  if (!views_.may_lag() || is_local || (request.parameter("stale") && is_read()))
    return handle(request, std::move(done));
  if (Held held = hold(request, std::move(done), &PlatformServer::handle))
    views_.catch_up([held = std::move(held), is_consuls](const Result<void>& newest) mutable {
      held(is_consuls ? newest : Result<void>());
    });
}

void PlatformServer::handle(const HttpRequest& request, HttpDone done) {
  const std::string path = request.path == "/v1/kv" ? "/v1/kv/" : percent_decoded(request.path);
  const std::string_view method = request.method == "HEAD" ? "GET" : std::string_view(request.method);
  const auto* const route =
      std::ranges::find_if(kRoutes, [&](const Route& one) { return one.method == method && one.has_path(path); });
  done = counted(route == kRoutes.end() ? "other" : route->api,
                 !request.parameter("index") && !request.parameter("hash"), std::move(done));
  if (auto refusal = refusal_of_page(request, names_)) return done(std::move(*refusal));
  if (route == kRoutes.end()) return done(refusal_of_path(request, path));
  for (const std::string_view name : kUnsupportedParameters)
    if (!request.parameter(name).value_or("").empty())
      return done(http_error(400, fmt::format("Sluice does not support Consul's parameter `{}`", name)));
  const bool is_stranger = route->without_login != nullptr && lacks_login(request);
  const bool is_public = route->is_public || is_stranger;
  const auto handler = is_stranger ? route->without_login : route->handler;
  const CallerPtr caller = is_public ? caller_named(nullptr, {}, request.peer, request.wait) : log_in(request, done);
  if (!caller) return;
  if (path.starts_with("/v1/"))
    if (auto refusal = refusal_of_datacenter(request, discovery_.datacenter)) return done(std::move(*refusal));
  // Consul redirects `/v1/kv//a` to `/v1/kv/a`.
  const std::size_t rest = std::min(path.find_first_not_of('/', route->path.size()), path.size());
  auto dispatch = [this, handler, caller, rest = path.substr(rest)](const HttpRequest& asked, HttpDone answer) {
    PlatformCall call{asked, rest, caller, broker_, views_, queries_, clock_, discovery_, std::move(answer)};
    handler(call);
  };
  if (method != "GET" || is_public) return dispatch(request, std::move(done));
  handle_waiting(request, caller, std::move(dispatch), std::move(done));
}

}  // namespace sluice::broker
