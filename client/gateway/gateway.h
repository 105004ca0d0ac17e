// A gateway without its sockets and threads, so that the simulator can run it. It follows the routes, the webhooks and the
// users, and answers the requests of a web::Server.
//
// Invariants: it keeps no state that another gateway of its set lacks for a request. It serves nothing as an administrator.
// Thread safety: the loop's thread. Close the server before the gateway ends. Owner: the program.
#pragma once

#include <memory>

#include "client/gateway/base/context.h"
#include "client/gateway/definitions/usage.h"
#include "protocol/transport/web/server/server.h"

namespace sluice::gateway {

namespace nats {
struct Listening;
}

class Gateway : public web::Handler {
 public:
  struct Events {
    UniqueFunction<void()> ready;               ///< once, when it has its routes and users
    UniqueFunction<void(std::string)> refuses;  ///< its user is an administrator, so the program must end
  };

  /// It only reads the figures of `server`.
  static std::unique_ptr<Gateway> make(Options options, Seams seams, Clients clients, Problems& problems,
                                       const web::Server& server, Events events);
  virtual ~Gateway() = default;

  /// Only while it is ready, and only with Options::otlp_listen.
  virtual void serve_otlp(web::Exchange& exchange) = 0;
  /// Only while it is ready, and only with RegistryOptions::listen.
  virtual void serve_registry(web::Exchange& exchange) = 0;
  /// Only with NatsOptions::listen.
  virtual void serve_nats(web::StreamPtr stream, nats::Listening& at) = 0;
  virtual std::size_t nats_connections() const = 0;

  virtual bool is_ready() const = 0;
  virtual Figures figures() = 0;

  // The steps of an orderly end.
  /// Tells the broker that this instance drains, and takes no more jobs.
  virtual void drain() = 0;
  /// Whether a webhook waits for its receiver.
  virtual bool is_posting() const = 0;
  /// Ends streams and tunnels at random times, so that their clients do not all connect again at once.
  virtual void end_streams(Nanos within) = 0;
  /// The same for NATS' clients, which get a warning first.
  virtual void end_nats_connections(Nanos within) = 0;
  /// After the server's close: writes the last totals and figures.
  virtual void finish() = 0;
  /// Whether the broker has answered for all records and jobs.
  virtual bool is_settled() const = 0;
  virtual UsageRecords unstored_usage() const = 0;
};

/// Answers for a gateway that is not ready, or does not exist yet.
void refuse_as_starting(web::Exchange& exchange, Random& random);

}  // namespace sluice::gateway
