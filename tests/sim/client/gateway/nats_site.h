// A guarded Site with NATS ports, and a client of that protocol. Thread safety: one thread. Owner: a world or a test.
#pragma once

#include "client/gateway/nats/parser.h"
#include "protocol/transport/web/wire.h"
#include "tests/sim/client/gateway/site.h"

namespace sluice::gateway::sim {

/// `ann` and `bob` may use the names that begin with their own, and with `all`. The queue `ann` has the topic `ann.jobs`.
void add_nats_users(Site& site);

class NatsClient : web::Wire::Events {
 public:
  NatsClient(Site& site, std::string as) : user(std::move(as)), site_(site), host_(site.new_host()) {}

  virtual ~NatsClient() = default;

  /// Sends CONNECT before the commands, unless it has no user.
  void open(std::size_t gateway, std::string commands);
  void close();
  bool is_open() const { return wire_.has_value(); }
  void send(std::string_view commands);
  void publish(std::string_view subject, std::string_view body, std::string_view reply = {});

  const std::string user;
  bool answers_pings = true;
  std::vector<std::string> lines;  ///< all but INFO and messages
  std::function<void(std::string_view sid, const nats::Msg&)> on_message = [](auto, auto) {};

 private:
  void on_input() override;
  void on_input_end(const base::Result<void>&) override { close(); }
  void on_drained() override {}
  void on_output_end(const base::Error&) override {}
  bool take_line();

  Site& site_;
  const std::shared_ptr<Host> host_;
  std::optional<web::Wire> wire_;
  std::string input_;
  Lifetime life_;
};

}  // namespace sluice::gateway::sim
