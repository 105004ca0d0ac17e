#include "broker/http/api/console_server.h"

#include <fmt/format.h>

#include "broker/api/new_topics.h"
#include "broker/core/tables/tables.h"
#include "broker/http/platform/browser_guard.h"
#include "broker/http/platform/credentials.h"

namespace sluice::broker {
namespace {

constexpr std::string_view kApiPath = "/api/v1/", kPagesPath = "/ui/";

struct ApiRoute {
  std::string_view method, name;
  void (*handler)(const ApiCallPtr&);
};
/// Names are arguments and no parts of a path, because browsers resolve `..` there.
constexpr std::array kApiRoutes = {
    ApiRoute{"GET", "status", get_status},
    ApiRoute{"GET", "nodes", get_nodes_of_cluster},
    ApiRoute{"GET", "history", get_history},
    ApiRoute{"GET", "changes", get_changes},
    ApiRoute{"GET", "topics", get_topics},
    ApiRoute{"GET", "topic", get_topic},
    ApiRoute{"GET", "clients", get_clients},
    ApiRoute{"GET", "records", get_records},
    ApiRoute{"GET", "record", get_record},
    ApiRoute{"GET", "groups", get_groups},
    ApiRoute{"GET", "group", get_group},
    ApiRoute{"GET", "queues", get_queues},
    ApiRoute{"GET", "queue", get_queue},
    ApiRoute{"GET", "backlog", get_backlog},
    ApiRoute{"GET", "jobs", get_jobs},
    ApiRoute{"GET", "job", get_job},
    ApiRoute{"GET", "transactions", get_transactions},
    ApiRoute{"GET", "transaction", get_transaction},
    ApiRoute{"GET", "buckets", get_buckets},
    ApiRoute{"GET", "objects", get_objects},
    ApiRoute{"GET", "images", get_images},
    ApiRoute{"GET", "services", get_service_list},
    ApiRoute{"GET", "service", get_service},
    ApiRoute{"GET", "subjects", get_subjects},
    ApiRoute{"GET", "connections", get_connections},
    ApiRoute{"GET", "schemas", get_schemas},
    ApiRoute{"GET", "settings", get_settings},
    ApiRoute{"GET", "sessions", get_sessions},
    ApiRoute{"GET", "access", get_access},
    ApiRoute{"GET", "me", get_me},
    ApiRoute{"POST", "login", post_login},
    ApiRoute{"POST", "topics/create", post_topic_create},
    ApiRoute{"POST", "topic/settings", post_topic_settings},
    ApiRoute{"POST", "topic/trim", post_topic_trim},
    ApiRoute{"POST", "topic/schema", post_topic_schema},
    ApiRoute{"POST", "topic/delete", post_topic_delete},
    ApiRoute{"POST", "records/send", post_records_send},
    ApiRoute{"POST", "records/copy", post_records_copy},
    ApiRoute{"POST", "group/reset", post_group_reset},
    ApiRoute{"POST", "group/delete", post_group_delete},
    ApiRoute{"POST", "group/mute", post_group_mute},
    ApiRoute{"POST", "group/remove-member", post_group_remove_member},
    ApiRoute{"POST", "queue/pause", post_queue_pause},
    ApiRoute{"POST", "queue/redrive", post_queue_redrive},
    ApiRoute{"POST", "queue/purge", post_queue_purge},
    ApiRoute{"POST", "transaction/abort", post_transaction_abort},
    ApiRoute{"POST", "service/drain", post_service_drain},
    ApiRoute{"POST", "session/end", post_session_end},
    ApiRoute{"POST", "node/drain", post_node_drain},
    ApiRoute{"POST", "balance/pause", post_cluster_balance},
    ApiRoute{"POST", "connection/close", post_connection_close},
    ApiRoute{"POST", "settings/write", post_settings_write},
    ApiRoute{"POST", "settings/rollback", post_settings_rollback},
};

/// Calls the handler when this node has all acknowledged changes, because another node may just have created what the
/// call names. A read waits only briefly, because the console must also show a cluster that is losing its leader.
void handle_when_caught_up(const ApiRoute& route, const ApiCallPtr& call, std::weak_ptr<const void> alive) {
  constexpr Millis kMostCatchUp{500};
  const auto handle = [&route, alive = std::move(alive), waiting = std::make_shared<ApiCallPtr>(call)] {
    if (const ApiCallPtr due = std::exchange(*waiting, nullptr); due && !alive.expired()) route.handler(due);
  };
  if (route.method == "GET") call->clock.call_after(kMostCatchUp, [handle] { handle(); });
  call->views.catch_up([handle](const Result<void>&) { handle(); });
}

}  // namespace

void ConsoleServer::handle(const HttpRequest& request, HttpDone done) {
  const std::string_view path = request.path;
  if (path.starts_with("/api/"))
    return call_api(request, path.starts_with(kApiPath) ? path.substr(kApiPath.size()) : path,
                    [this, alive = std::weak_ptr(alive_), is_change = request.method == "POST",
                     done = std::move(done)](HttpReply reply) mutable {
                      if (!alive.expired()) done(completed(std::move(reply), is_change));
                    });
  if (auto refusal = refusal_of_page(request, names_)) return done(std::move(*refusal));
  if (path.starts_with(kPagesPath)) return done(pages_.get(request, path.substr(kPagesPath.size())));
  // The address is relative, so that it works behind a proxy with any prefix.
  HttpReply reply = http_error(302, "the console is at ui/");
  reply.headers = "Location: ui/\r\n";
  done(std::move(reply));
}

void ConsoleServer::call_api(const HttpRequest& request, std::string_view name, HttpDone done) {
  if (const auto why = objection_to_host(request, names_)) return done(api_error(421, "unknown_host", *why));
  if (const auto why = objection_to_site(request, names_)) return done(api_error(403, "cross_site", *why));
  if (name == "openapi.json") return done(embedded_reply(request, api_files(), name));
  const auto* const route = std::ranges::find(kApiRoutes, name, &ApiRoute::name);
  if (route == kApiRoutes.end())
    return done(api_error(404, "not_found", "there is no such call; /api/v1/openapi.json lists them"));
  if (route->method != (request.method == "HEAD" ? "GET" : request.method)) {
    HttpReply reply = api_error(405, "wrong_method", fmt::format("this call takes {}", route->method));
    reply.headers = fmt::format("Allow: {}\r\n", route->method);
    return done(std::move(reply));
  }
  AccessApi& access = broker_.access();
  if (!request.confidential && access.view().policy().login)
    return done(api_error(403, "https_required",
                          "a client on another machine may log in only over TLS: use https, on the same port"));
  auto caller =
      caller_of(access, request, {.client_id = is_of_browser(request) ? "console" : "", .renews = name == "login"});
  if (caller && (*caller)->login.is_subject())
    return done(api_error(403, "unauthorized",
                          "only a local user may use the console: `sluice auth user link NAME ISSUER SUBJECT` makes a "
                          "subject log in as one"));
  if (caller) {
    const auto call =
        std::make_shared<ApiCall>(request, std::move(*caller), broker_, console_, views_, clock_, std::move(done));
    call->is_of_page = is_of_browser(request);
    const bool waits = can_catch_up(broker_.cluster(nullptr), broker_.self());
    return waits ? handle_when_caught_up(*route, call, alive_) : route->handler(call);
  }
  const LoginRefusal& refusal = caller.error();
  clock_.call_after(
      refusal.delay,
      [reply = api_error(refusal.status, refusal.status == 401 ? "unauthenticated" : "https_required", refusal.why),
       done = std::move(done)]() mutable { done(std::move(reply)); });
}

HttpReply ConsoleServer::completed(HttpReply reply, bool is_change) {
  if (reply.text.size() > HttpMemory::kSmallBytes) {
    // A change has been made, so its answer goes out in any case.
    if (!is_change && !memory_.has_room(reply.text.size()))
      return completed(api_error(503, "busy", "other large answers have not been read yet; retry"), false);
    struct Held {
      std::string text;
      HttpMemory::Held memory;
    };
    const std::size_t size = reply.text.size();
    const auto held = std::make_shared<const Held>(std::exchange(reply.text, {}), memory_.charge(size));
    reply.pieces = {SharedBytes(held, as_bytes(held->text), size)};
  }
  // A page asks for the list of changes again when the revision moves.
  const std::uint64_t revision = broker_.cluster(nullptr).topics_revision() +
                                 views_.table(nullptr, kConfigTable).revision() + broker_.access().view().changes();
  if (reply.headers.find("Cache-Control") == std::string::npos) reply.headers += "Cache-Control: no-store\r\n";
  reply.headers += fmt::format("Sluice-Build: {}\r\n", pages_.build());
  if (reply.status == 200) reply.headers += fmt::format("Sluice-Revision: {}\r\n", revision);
  return reply;
}

}  // namespace sluice::broker
