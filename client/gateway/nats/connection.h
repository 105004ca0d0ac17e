// The sending half of a client's connection, which is all that the router and the bridges see. Session adds the rest.
//
// Invariants: the output of one turn goes out in one write. No call destroys a connection or changes its subscriptions.
// Thread safety: the loop's thread. Owner: Connections.
#pragma once

#include "client/gateway/base/roster.h"
#include "client/gateway/nats/buffers.h"
#include "client/gateway/nats/hub.h"
#include "client/gateway/nats/parser.h"

namespace sluice::gateway::nats {

class Connections;

class Connection : public RosterEntry {
 public:
  Connection(Connections& all, web::StreamPtr stream);
  virtual ~Connection() = default;

  /// All receivers of a large body share `shared_body`, which is empty for the first one.
  void deliver(std::string_view sid, const Msg& msg, SharedBytes& shared_body);
  void send(std::string_view text);
  /// Says `Permissions Violation`, because clients survive no other error. `action` is Publish or Subscription.
  void refuse(std::string_view action, std::string_view subject, std::string_view queue_group, std::string_view advice);
  /// Ends it now. A `cause` is counted, and logged with `why`.
  void close(const char* cause = nullptr, std::string_view why = {});
  bool is_closed() const { return is_closed_; }
  /// Ends a subscription. Never call it during a delivery.
  virtual void unsubscribe(std::string_view sid) = 0;

  const std::uint64_t id;
  UserPtr user;  ///< null before its login
  ConnectOptions options;
  std::size_t unstored_bytes = 0, unanswered_bytes = 0;  ///< of its records and its native requests
  Roster<RosterEntry> duties;                            ///< the jobs and native requests that it has to answer

 protected:
  /// All output has gone out, or never will.
  virtual void on_drained() = 0;
  bool is_drained() const { return !is_writing_ && output_.size_bytes() == 0; }
  void note_end(const char* cause, std::string_view why);

  Connections& all_;
  Hub& hub_;
  web::StreamPtr stream_;
  Lifetime life_;

 private:
  friend class Connections;
  void after_output();
  void flush();

  Output output_;
  SteadyTime last_written_{0};
  bool is_writing_ = false, is_mute_ = false, is_closed_ = false;
};

class Connections {
 public:
  using ById = std::map<std::uint64_t, std::unique_ptr<Connection>>;

  explicit Connections(Hub& of) : hub(of) {}
  void add(std::unique_ptr<Connection> connection) { by_id_.emplace(connection->id, std::move(connection)); }
  Connection* find(std::uint64_t id) const;
  const ById& by_id() const { return by_id_; }
  /// Sends what each connection takes at once, and destroys all.
  void clear();

  Hub& hub;
  CountedMemory input_memory;
  SteadyTime input_lacked{0};  ///< when a client has last waited for that memory

 private:
  friend class Connection;
  void make_due(Connection& connection);
  void flush();
  void shed_largest();

  CountedMemory output_memory_;
  std::uint64_t last_id_ = 0;
  Roster<Connection> due_;  ///< they have new output, or have closed
  Deadline next_flush_{hub.clock, [this] { flush(); }};
  ById by_id_;
};

}  // namespace sluice::gateway::nats
