// One HTTP connection. It answers one request at a time. The pieces of a body that is made while it is sent go out as
// chunks; a client of HTTP/1.0 gets them bare, up to the end of the connection.
//
//   idle -> reading -> (waiting for memory for the body) -> handling -> writing -> idle, or closed
//   after a refusal: writing -> draining what the client still sends -> closed
//
// Invariants: every state has a deadline. While a request is answered, at most one buffer of the next ones is read.
// Thread safety: one thread. Owner: HttpServer, by shared pointer; a reply that is being made holds the session weakly.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/connection/connection_limit.h"
#include "broker/http/memory.h"
#include "broker/http/reply.h"
#include "broker/http/request.h"
#include "protocol/base/clock.h"
#include "protocol/base/line_budget.h"
#include "protocol/transport/net/stream.h"

namespace sluice::broker {

class TlsServer;

/// The defaults are those for operators' tools.
struct HttpSettings {
  bool only_get = true;     ///< other methods than GET and HEAD are refused
  bool keep_alive = false;  ///< a connection may have more than one request
  std::size_t max_connections = 16;
  /// If descriptors are scarce, only so many connections have their own. Each further one needs a place of `lender`.
  std::size_t own_connections = SIZE_MAX;
  std::shared_ptr<ConnectionLimit> lender = {};
  std::size_t max_bytes_in_flight = 64U << 20;
  Nanos idle_timeout = std::chrono::seconds(5);      ///< until a request begins
  Nanos request_timeout = std::chrono::seconds(5);   ///< for a head
  Nanos body_timeout = std::chrono::seconds(30);     ///< for a body, including its wait for memory
  Nanos handler_timeout = std::chrono::seconds(60);  ///< until the reply is made
  Nanos reply_timeout = std::chrono::seconds(60);    ///< until the client has taken the reply, or one of its `pieces`
  Nanos drain_timeout = std::chrono::seconds(1);     ///< for a refused client to hang up
  Nanos stalled_under_pressure = std::chrono::seconds(2);  ///< for a body or a reply, while others wait for memory
};

class HttpSession final : public std::enable_shared_from_this<HttpSession> {
 public:
  /// The state of a session, as far as the server needs it.
  enum class Doing : std::uint8_t {
    nothing,  ///< it waits for a request
    work,
    long_wait,  ///< its handler has filled in the HttpWait
    closed,
  };
  /// The parts that the sessions of a server share. They outlive the open sessions.
  struct Shared {
    Clock& clock;
    const HttpSettings settings;
    HttpHandler handler;
    std::shared_ptr<HttpMemory> memory;
    UniqueFunction<void(HttpSession&, Doing)> changed;  ///< never called inside the constructor
    LineBudget lines{100, std::chrono::seconds(1)};     ///< of the log
  };

  HttpSession(std::unique_ptr<Stream> stream, Shared& shared) : stream_(std::move(stream)), shared_(shared) {}

  /// Begins to read. Called once, after a shared pointer holds the session. With `tls`, a ClientHello begins TLS.
  void start(std::shared_ptr<TlsServer> tls = nullptr) {
    tls_ = std::move(tls);
    await_request();
  }
  void close();
  /// Closes the connection after the current request, and ends a long wait.
  void close_soon();
  /// Closes the connection if it holds memory, and has not moved for a while.
  void close_if_stalled();

 private:
  enum class State : std::uint8_t { idle, reading, waiting_for_memory, handling, writing, draining, closed };

  void await_request();
  void read();
  void on_read(const Result<std::size_t>& size);
  void switch_to_tls();
  void take_unread();
  void take_head();
  void begin_body();
  void handle();
  void refuse(HttpReply reply);
  void answer(HttpReply reply);
  std::string head_of(const HttpReply& reply) const;
  void write_next_shared();
  void write_next_piece();
  void write_piece(HttpBody::Piece piece);
  void write(std::vector<SharedBytes> pieces, void (HttpSession::*then)());
  void finish();
  void enter(State state, Nanos timeout);
  void log(std::string_view what);

  std::unique_ptr<Stream> stream_;
  std::shared_ptr<TlsServer> tls_;  ///< set until the first bytes have come
  Shared& shared_;
  State state_ = State::idle;
  Clock::TimerId deadline_ = 0;
  SteadyTime moved_at_{0};

  HttpRequestReader reader_;
  std::vector<char> buffer_;
  std::string_view unread_;  ///< in buffer_
  bool reading_ = false;
  bool client_ended_ = false;
  HttpMemory::Held body_memory_;  ///< or the wait for it

  std::shared_ptr<HttpWait> wait_;
  std::unique_ptr<HttpBody> body_;
  std::vector<SharedBytes> pieces_;  ///< that are not written yet, the next one last
  bool large_reply_ = false;
  bool chunked_ = true;
  bool head_only_ = false;  ///< a HEAD request: the reply has no body
  bool last_ = false;       ///< the connection ends with this request
  bool refused_ = false;
};

}  // namespace sluice::broker
