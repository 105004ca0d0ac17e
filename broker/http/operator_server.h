// OperatorServer answers the tools of operators by HTTP: /metrics, /livez and /readyz. It runs
// on the thread of long requests, so that it answers while shards read their data at a start,
// and when a shard is stuck. The first shard's thread makes the metrics and hands over their
// pieces. Thread safety: its loop's thread. Owner: Node, which keeps all loops alive longer.
#pragma once

#include <memory>
#include <vector>

#include "broker/http/health.h"
#include "broker/http/server.h"
#include "protocol/transport/net/event_loop.h"

namespace sluice::broker {

class OperatorServer {
 public:
  /// `metrics` answers on the thread of `metrics_loop` while the node serves.
  OperatorServer(EventLoop& loop, std::vector<Health::AskShard> shards, EventLoop& metrics_loop, HttpHandler metrics);

  void listen(std::unique_ptr<Listener> listener, std::shared_ptr<TlsServer> tls = nullptr) {
    server_.listen(std::move(listener), std::move(tls));
  }
  Health& health() { return health_; }

 private:
  void get(const HttpRequest& request, UniqueFunction<void(HttpReply)> done);
  void get_metrics(const HttpRequest& request, UniqueFunction<void(HttpReply)> done);

  EventLoop& loop_;
  EventLoop& metrics_loop_;
  const std::shared_ptr<HttpHandler> metrics_;  ///< only the other thread uses it
  Health health_;
  HttpServer server_;
};

}  // namespace sluice::broker
