// The server of HTTP/1.1 and HTTP/2. It accepts and limits connections, and gives each request to its handler.
//
// Invariants: no peer but a trusted proxy has more than `most_of_a_site` connections. The requests of HTTP/2 count too,
// with twice the limits of connections. Thread safety: the loop's thread. Owner: a program.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <vector>

#include "protocol/base/deadline.h"
#include "protocol/transport/web/network.h"
#include "protocol/transport/web/server/exchange.h"

namespace sluice::web {

class ServerConnection;

struct ServerOptions {
  std::size_t most_connections = 50'000;
  std::size_t most_of_a_site = 1'000;  ///< see IpAddress::site()
  std::vector<IpRange> trusted_proxies = {};
  /// For gRPC's streams on a private Unix socket. A request of HTTP/2 may pause for any time, and its head is not
  /// checked, because Java names the socket's path as the authority. The handler must not forward such requests.
  bool local_grpc = false;
};

/// As broker::TlsServer::upgrade().
using BeginTls = UniqueFunction<Result<void>(StreamPtr& stream, ByteSpan received)>;

class Server {
 public:
  Server(Clock& clock, ServerOptions options, Handler& handler);
  ~Server();

  /// With `begin_tls`, the port takes both TLS and plaintext. A `handler` takes the place of the server's own.
  void listen(std::unique_ptr<broker::Listener> listener, BeginTls begin_tls = {}, Handler* handler = nullptr);
  /// Accepts no more connections. The others end behind their requests.
  void wind_down();
  /// Ends all connections and their exchanges now.
  void close();

  std::size_t connections() const { return idle_.size() + busy_.size(); }
  /// Counts the connections that a limit has closed.
  std::uint64_t shed_connections() const { return shed_; }

 private:
  friend class ServerConnection;
  using Connections = std::list<std::unique_ptr<ServerConnection>>;
  struct Port {
    std::unique_ptr<broker::Listener> listener;
    BeginTls begin_tls;
    Handler& handler;
  };
  struct Site {
    std::list<ServerConnection*> idle, busy;
    std::size_t streams = 0;
  };

  void accept(StreamPtr stream, Port& port);
  /// Closes the longest idle connection if a limit is reached. Returns false if there is none.
  bool make_room(const Peer& peer);
  /// The present time, as the value of the field Date.
  std::string_view date();

  Clock& clock_;
  const ServerOptions options_;
  Handler& handler_;
  std::list<Port> ports_;
  std::map<IpAddress, Site> sites_;  ///< each has a connection
  Connections idle_, busy_;          ///< the oldest first
  Connections closed_;               ///< they are destroyed in the next turn
  Deadline burial_;
  std::size_t streams_ = 0;
  std::uint64_t shed_ = 0;
  bool winds_down_ = false;
  std::string date_;
  std::int64_t date_seconds_ = -1;
};

}  // namespace sluice::web
