// HttpServer accepts connections, owns their sessions and ends them. The handler decides what is served.
//
// Without keep-alive, the listeners pause at max_connections, and more connections wait in the backlog. With it, a
// connection beyond the limit ends the one that has been idle longest. If none is idle, the limit has a margin of 1 %,
// so that writers get in beside a crowd of long polls. Beyond the margin the oldest long poll is answered early and its
// connection ends. The listeners pause at twice the margin.
// Thread safety: one thread. The Clock outlives it; handlers may still answer after its end.
#pragma once

#include <list>
#include <memory>
#include <unordered_map>
#include <vector>

#include "broker/http/session.h"

namespace sluice::broker {

class HttpServer {
 public:
  HttpServer(Clock& clock, HttpHandler handler, HttpSettings settings = {});
  ~HttpServer();
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  /// Serves the connections of one more listener, which is not started yet. With `tls`, its clients may use TLS.
  void listen(std::unique_ptr<Listener> listener, std::shared_ptr<TlsServer> tls = nullptr);
  /// Stops listening, and answers the requests under way. Calls `done` when all connections have ended, or after
  /// `limit`; perhaps inside this call.
  void drain(Nanos limit, UniqueFunction<void()> done);
  std::size_t session_count() const { return sessions_.size(); }
  /// The number of connections that were ended to make room for others.
  std::uint64_t evictions() const { return evictions_; }
  HttpMemory& memory() { return *shared_.memory; }

  /// The most connections that are ever open with these settings.
  static std::size_t most_open(const HttpSettings& settings);

 private:
  using Queue = std::list<HttpSession*>;
  struct Entry {
    std::shared_ptr<HttpSession> session;
    Queue* queue = nullptr;  ///< idle_, waiting_ or none
    Queue::iterator place = {};
    SteadyTime since{0};
  };

  void accept(std::unique_ptr<Stream> stream, std::shared_ptr<TlsServer> tls);
  void make_room();
  /// Takes a descriptor for one more connection, if need be that of a connection that waits.
  bool has_descriptor();
  void changed(HttpSession& session, HttpSession::Doing doing);
  void pause_or_resume();
  void watch_stalls();
  std::vector<std::shared_ptr<HttpSession>> all_sessions() const;

  HttpSession::Shared shared_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::unordered_map<HttpSession*, Entry> sessions_;
  Queue idle_, waiting_;  ///< the oldest first
  bool paused_ = false;
  std::uint64_t evictions_ = 0;
  Clock::TimerId stall_timer_ = 0, drain_timer_ = 0;
  UniqueFunction<void()> drained_;
};

}  // namespace sluice::broker
