// The listeners of one protocol on one shard. A ConnectionServer accepts connections, owns them and ends them.
// Invariants: connections beyond the node's limit are closed at once, so that clients notice. One
// timer checks the deadlines of all connections; it runs only while there are any, or while the sweep
// hook wants it. Another timer looks for connections that stall; it runs only while others wait for
// memory. Thread safety: the shard's thread. Owner: the protocol's server; the clock outlives it.
#pragma once

#include <list>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/connection/awaited_logins.h"
#include "broker/connection/connection.h"
#include "broker/connection/connection_limit.h"

namespace sluice::broker {

class ConnectionServer {
 public:
  struct Options {
    std::string_view what;                   ///< for log lines
    std::shared_ptr<ConnectionLimit> limit;  ///< of the node
    Nanos sweep_interval = std::chrono::seconds(5);
    Nanos pressed_sweep_interval = std::chrono::milliseconds(250);  ///< while others wait for memory
  };
  using Make =
      UniqueFunction<std::shared_ptr<Connection>(std::unique_ptr<Stream>, UniqueFunction<void(Connection&)> closed)>;
  ConnectionServer(Options options, Clock& clock, ConnectionStats& stats, Make make);
  ~ConnectionServer();
  ConnectionServer(const ConnectionServer&) = delete;
  ConnectionServer& operator=(const ConnectionServer&) = delete;

  /// Serves the connections of one more listener, which is not started yet. With `tls`, its clients may use TLS.
  void listen(std::unique_ptr<Listener> listener, std::shared_ptr<TlsServer> tls = nullptr);
  /// Serves the admin socket. Its listener never pauses, and owner() streams count towards no limit.
  void listen_for_owner(std::unique_ptr<Listener> listener);
  /// Serves one connection.
  void accept(std::unique_ptr<Stream> stream, std::shared_ptr<TlsServer> tls = nullptr);
  /// Stops accepting, lets work under way end, and closes the connections. After `limit`
  /// it closes those that are left. `done` is called once, never inside this call.
  void drain(Nanos limit, UniqueFunction<void()> done);

  /// Somebody waits for `memory`. Looks for connections that stall, again and again until nobody waits.
  void memory_pressed(const std::shared_ptr<ConnectionMemory>& memory);
  /// Every sweep calls `hook`. If it returns true, the sweeps go on even without connections.
  void set_sweep_hook(UniqueFunction<bool()> hook) { sweep_hook_ = std::move(hook); }

  std::size_t size() const { return connections_.size(); }
  /// The open connections. Some may close while the caller walks over them.
  std::vector<std::shared_ptr<Connection>> snapshot() const { return {connections_.begin(), connections_.end()}; }

 private:
  void forget(Connection& connection);
  void refuse(Stream& stream);
  void sweep();
  void finish_drain();

  const Options options_;
  Clock& clock_;
  ConnectionStats& stats_;
  Make make_;
  std::vector<std::unique_ptr<Listener>> listeners_;
  std::unique_ptr<Listener> owner_listener_;
  AwaitedLogins logins_;
  /// In the order of arrival, so that equal seeds give equal runs.
  std::list<std::shared_ptr<Connection>> connections_;
  std::unordered_map<Connection*, std::list<std::shared_ptr<Connection>>::iterator> place_;
  LineBudget refusal_lines_{1, std::chrono::seconds(10)};
  bool draining_ = false;
  UniqueFunction<bool()> sweep_hook_;
  Clock::TimerId sweep_timer_ = 0;
  Clock::TimerId pressed_timer_ = 0;
  Clock::TimerId drain_timer_ = 0;
  UniqueFunction<void()> drained_;
};

}  // namespace sluice::broker
