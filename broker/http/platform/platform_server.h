// The server at `http.listen`: Consul's API and Spring's, on the platform's tables. platform_server.cc has a row for
// each call. Thread safety: the platform's thread. Owner: broker/app, which keeps the broker alive longer.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "broker/api/broker_api.h"
#include "broker/core/registry/discovery_options.h"
#include "broker/http/platform/queries.h"
#include "broker/http/platform/stats.h"
#include "broker/http/server.h"

namespace sluice::broker {

inline constexpr std::size_t kMostHttpConnections = 10'000;

HttpSettings platform_http_settings(std::size_t max_connections = kMostHttpConnections);

class PlatformServer {
 public:
  /// `names` are the node's host names, which browsers may use.
  PlatformServer(BrokerApi& broker, TableViews& views, Clock& clock, Random& random, std::vector<std::string> names,
                 const HttpSettings& settings = platform_http_settings(), DiscoveryOptions discovery = {});
  ~PlatformServer() { server_.reset(); }  // the sessions own polls, which belong to queries_
  PlatformServer(const PlatformServer&) = delete;
  PlatformServer& operator=(const PlatformServer&) = delete;

  /// `console` gets the requests for /, /ui/ and /api/.
  void serve_console(HttpHandler console) { console_ = std::move(console); }
  HttpServer& server() { return *server_; }
  HttpStats stats() const;

 private:
  using Dispatch = std::function<void(const HttpRequest&, HttpDone)>;

  using Held = UniqueFunction<void(const Result<void>&)>;
  /// Keeps a request that waits. The result passes it to `next`, or refuses it with an error. nullptr: too many
  /// requests wait, and this one is refused.
  Held hold(const HttpRequest& request, HttpDone done, void (PlatformServer::*next)(const HttpRequest&, HttpDone));
  /// A request waits a moment if the issuer of its token may have a new key.
  void receive(const HttpRequest& request, HttpDone done);
  /// In a cluster, a request waits until this node has what others have acknowledged, unless it allows stale data.
  void take(const HttpRequest& request, HttpDone done);
  void handle(const HttpRequest& request, HttpDone done);
  /// Whether the node requires a login, and the only fault of the request is that it has no credential.
  bool lacks_login(const HttpRequest& request);
  /// Returns the caller of a request. nullptr: the request is refused, and `done` is used.
  CallerPtr log_in(const HttpRequest& request, HttpDone& done);
  /// Calls the handler of a request that may wait. Its reply obeys the rules that hold when the wait ends.
  void handle_waiting(const HttpRequest& request, const CallerPtr& caller, Dispatch dispatch, HttpDone done);
  HttpDone counted(std::string_view api, bool timed, HttpDone done);

  BrokerApi& broker_;
  TableViews& views_;
  Clock& clock_;
  const std::vector<std::string> names_;
  const DiscoveryOptions discovery_;
  const std::shared_ptr<HttpStats> stats_ = std::make_shared<HttpStats>();  ///< writes may end after the server
  std::unique_ptr<HttpServer> server_;
  Queries queries_;
  HttpHandler console_;
  std::size_t held_bytes_ = 0;  ///< of the requests that hold() keeps
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
