// One client: its greeting, TLS, login and commands.
//
// Invariants: commands take effect in their order. While one has to wait, nothing more is read. Only a lasting cause
// gets -ERR, because the clients of Python and Go do not connect again after one.
// Thread safety: the loop's thread. Owner: Connections.
#pragma once

#include "client/gateway/nats/port.h"
#include "client/gateway/nats/switchboard.h"

namespace sluice::gateway::nats {

class Session final : public Connection {
 public:
  /// It keeps `newcomer` until its CONNECT.
  Session(Connections& all, Switchboard& board, BrokerLogins& logins, Listening& at, web::StreamPtr stream,
          std::shared_ptr<void> newcomer);
  ~Session() override;

  void greet();
  /// Acts on the times that have passed.
  void look();
  /// After a change of the users.
  void review_login();
  /// Tells the client that the gateway stops, and closes after this time, or after its last duty.
  void end_after(Nanos time);
  void unsubscribe(std::string_view sid) override;
  std::size_t subscriptions() const { return subscriptions_.size(); }

 private:
  enum class State : std::uint8_t { greeting, reading, waiting, ending };

  void send_info();
  bool is_confidential() const;
  void on_drained() override;
  void read(std::size_t wanted_bytes);
  void on_first_bytes();
  void run_commands();
  /// Returns false if the command has to wait.
  bool run(const Command& command);
  bool publish(const Command& command);
  void subscribe(const Command& command);
  Hold hold();
  void connect(std::string_view json);
  void refuse_login(const Stranger& stranger);
  void acknowledge();
  void end_with(const char* cause, std::string_view error, std::string_view why = {});
  void end();
  void wind_down();

  Switchboard& board_;
  BrokerLogins& logins_;
  Listening& at_;
  std::shared_ptr<void> newcomer_;
  CallerPtr caller_;
  State state_ = State::greeting;
  bool has_spoken_ = false, has_left_groups_ = false;
  unsigned open_pings_ = 0;
  Input input_;
  std::map<std::string, Subscription, std::less<>> subscriptions_;  ///< by sid
  std::weak_ptr<void> hold_;
  SteadyTime hold_ends_{0}, next_ping_, ends_ = SteadyTime::max();
  SteadyTime large_since_ = SteadyTime::max();  ///< when its present command has got counted memory
  Deadline resume_{hub_.clock, [this] { run_commands(); }};
};

}  // namespace sluice::gateway::nats
