// One connection of the server. Its first bytes choose TLS, and then the session of HTTP/1 or HTTP/2. A client that has
// agreed on HTTP/2 by ALPN begins with the same preface as one that knew before.
//
// Invariants: close() destroys nothing. The server does that in its next turn.
// Thread safety: the loop's thread. Owner: Server. Only this folder includes it.
#pragma once

#include <memory>

#include "protocol/transport/web/server/server.h"
#include "protocol/transport/web/wire.h"

namespace sluice::web {

inline constexpr std::size_t kMostHeadBytes = 32U << 10;
inline constexpr Nanos kLongestHead = std::chrono::seconds(10);
/// Load balancers keep their connections for up to ten minutes, and must be the first to close them.
inline constexpr Nanos kLongestIdle = std::chrono::minutes(11);
/// A server that winds down waits so long for requests that are on their way.
inline constexpr Nanos kLastCall = std::chrono::seconds(1);

class Session {
 public:
  virtual ~Session() = default;
  virtual void on_input() = 0;
  virtual void on_half_close() = 0;
  virtual void on_drained() = 0;
  virtual void on_deadline() = 0;
  /// It must not close the connection inside this call.
  virtual void wind_down() = 0;
};

std::unique_ptr<Session> make_http1_session(ServerConnection& connection);
std::unique_ptr<Session> make_http2_session(ServerConnection& connection);

class ServerConnection final : Wire::Events {
 public:
  /// `place` is among the server's idle connections.
  ServerConnection(Server& server, Server::Connections::iterator place, Peer peer, StreamPtr stream,
                   Server::Port& port);

  Wire& wire() { return wire_; }
  /// It calls the session's on_deadline().
  Deadline& deadline() { return deadline_; }
  Clock& clock() { return server_.clock_; }
  Handler& handler() { return port_.handler; }
  const Peer& peer() const { return peer_; }
  std::string_view date() { return server_.date(); }
  bool winds_down() const { return server_.winds_down_; }
  bool is_local_grpc() const { return server_.options_.local_grpc; }
  bool is_closed() const { return is_closed_; }

  /// Checks the rules that all versions share, and passes the exchange to the handler.
  void serve(Exchange& exchange);
  /// A connection is busy while it has an exchange. The server never closes it for a new one then.
  void set_busy(bool busy);
  /// Counts a stream of HTTP/2. Returns false at a limit.
  bool add_stream();
  void remove_streams(std::size_t count);
  void wind_down();
  void close();

 private:
  void on_input() override;
  void on_input_end(const Result<void>& outcome) override { outcome&& session_ ? session_->on_half_close() : close(); }
  void on_drained() override { session_->on_drained(); }
  void on_output_end(const Error&) override { close(); }

  Server& server_;
  const Server::Connections::iterator place_;
  Peer peer_;
  Server::Site& site_;  ///< valid until close()
  const std::list<ServerConnection*>::iterator place_in_site_;
  Server::Port& port_;
  bool is_busy_ = false, is_closed_ = false;
  std::size_t streams_ = 0;
  Wire wire_;
  Deadline deadline_;
  std::unique_ptr<Session> session_;
};

}  // namespace sluice::web
