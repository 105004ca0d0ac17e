// The ports of --nats. They behave like a nats-server without JetStream, and also reach Sluice's topics, requests and
// queues. docs/internals/nats.md has the design.
//
// Invariants: no client is admitted before the users and the topics are known. Thread safety: the loop's thread. Owner: Gateway.
#pragma once

#include "client/gateway/routing/broker_logins.h"
#include "protocol/transport/web/server/server.h"

namespace sluice::gateway::nats {

/// One address of --nats. It outlives its connections.
struct Listening {
  std::string host;
  int port = 0;
  web::BeginTls begin_tls = {};  ///< empty: the gateway has no certificate
};

class Port {
 public:
  /// It calls `started` when has_started() becomes true. The connections of `http` count for the same limit.
  static std::unique_ptr<Port> make(Desk& desk, Admission& admission, const FollowedKeys& auth, const web::Server& http,
                                    std::function<void()> started);
  virtual ~Port() = default;

  /// Whether it admits clients, or has waited so long that the gateway's other ports should open without it.
  virtual bool has_started() const = 0;
  virtual void accept(web::StreamPtr stream, Listening& at) = 0;
  /// After a change of `_auth`.
  virtual void review_users() = 0;
  virtual std::size_t connections() const = 0;
  virtual NatsFigures figures() const = 0;

  // The steps of an orderly end, as those of Gateway.
  virtual void drain() = 0;
  virtual void end_connections(Nanos within) = 0;
  virtual void finish() = 0;
  virtual bool is_settled() const = 0;
};

}  // namespace sluice::gateway::nats
