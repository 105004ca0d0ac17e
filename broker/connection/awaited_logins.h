// The connections of one ConnectionServer that have not logged in. They share the node's few places for such
// connections (ConnectionLimit), and each has kLoginTimeout.
//
// When all places are taken, the connection that has owed bytes longest is closed, if that is kLeastOwed or more.
// The oldest connection is a bad choice: after a restart, that is the client that is about to finish its login.
// Until a place is free the server does not accept, and clients wait in the listeners' backlog.
//
// Each thread closes only its own connections. So that one server can't keep all places, it stops at its share while
// another server waits below its own. A server without a place may always take one, even beyond the limit.
// Invariants: no timer runs while nobody is awaited. Thread safety: the shard's thread. Owner: ConnectionServer.
#pragma once

#include <list>
#include <memory>
#include <unordered_map>

#include "broker/connection/connection_limit.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

class Connection;

class AwaitedLogins {
 public:
  static constexpr Nanos kLoginTimeout = std::chrono::seconds(10);
  static constexpr Nanos kLeastOwed = std::chrono::seconds(1);

  /// `pause` stops and resumes the server's listeners.
  AwaitedLogins(Clock& clock, std::shared_ptr<ConnectionLimit> limit, UniqueFunction<void(bool)> pause);
  /// All connections must have been removed.
  ~AwaitedLogins();
  AwaitedLogins(const AwaitedLogins&) = delete;
  AwaitedLogins& operator=(const AwaitedLogins&) = delete;

  /// Neither of these closes a connection.
  void add(Connection& connection);
  void remove(Connection& connection);
  bool paused() const { return paused_; }
  ConnectionLimit& limit() const { return *limit_; }

 private:
  struct Entry {
    Connection* connection;
    SteadyTime since;
  };
  std::size_t share() const;
  bool has_room() const;
  void pause_or_resume();
  void look_after(Nanos delay);
  void look();
  bool evict();

  Clock& clock_;
  const std::shared_ptr<ConnectionLimit> limit_;
  LoginPlaces& places_ = limit_->logins();
  UniqueFunction<void(bool)> pause_;
  std::list<Entry> entries_;  ///< the oldest first
  std::unordered_map<Connection*, std::list<Entry>::iterator> place_;
  bool paused_ = false;
  bool starving_ = false;  ///< it pauses below its share
  Clock::TimerId timer_ = 0;
};

}  // namespace sluice::broker
