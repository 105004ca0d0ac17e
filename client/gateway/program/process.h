// Gives a Gateway its real surroundings: the loop, the ports, TLS and the clients. The first callers wait in the
// system's queue until the gateway is ready. If that takes long, they get 503.
//
//   connecting -> serving -> draining: /readyz fails -> winding down: the ports are closed -> finishing -> ended
//
// Thread safety: stop(), repeat_stop() and report() from any thread. All else on the thread that calls run(), or before it. Owner: main.cc.
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include "client/gateway/alerts/alerter.h"
#include "client/gateway/gateway.h"
#include "client/gateway/nats/port.h"
#include "client/gateway/program/certificate_files.h"
#include "client/gateway/program/flags.h"
#include "client/gateway/program/pooled_random.h"
#include "client/gateway/visits/refusal.h"
#include "protocol/transport/web/curl/curl_fetcher.h"

namespace sluice::gateway {

class Process {
 public:
  /// `certificates` is null without TLS.
  Process(Flags flags, std::shared_ptr<CertificateFiles> certificates);

  /// Errors: config, in_use, io_error.
  base::Result<void> listen();
  /// Serves until the end of a stop(). Errors: config (the gateway can't work with its login).
  base::Result<void> run();
  /// Begins an orderly end. With `now` the ports close at once. A second call ends the calls under way.
  void stop(bool now);
  /// For a signal that may be a mere copy of the first. It ends no call, and only shortens a delay above the default.
  void repeat_stop();
  /// Takes the result of CertificateFiles::read().
  void report(std::vector<Problem> problems);

 private:
  enum class State : std::uint8_t { serving, draining, winding_down, finishing };
  struct Loop final : Mailbox {
    void post(UniqueFunction<void()> work) override { events.post(std::move(work)); }
    broker::EventLoop events{{.spin = {}}};
  };
  struct Front final : web::Handler {
    void serve(web::Exchange& exchange) override;
    void refuse(web::Exchange& exchange, int status, std::string_view why) override;
    PooledRandom random;
    std::unique_ptr<Gateway> gateway;
  };
  /// Of ports with a protocol of their own.
  struct SideFront final : web::Handler {
    using Serve = void (Gateway::*)(web::Exchange&);
    using Refuse = void (*)(web::Exchange&, const Refusal&);
    SideFront(const Front& of, Serve serving, Refuse refusing) : front(of), serves(serving), refuses(refusing) {}
    void serve(web::Exchange& exchange) override;
    void refuse(web::Exchange& exchange, int status, std::string_view why) override;
    const Front& front;
    const Serve serves;
    const Refuse refuses;
  };
  struct Port {
    std::unique_ptr<broker::Listener> listener;
    web::BeginTls begin_tls;
    web::Handler* handler;
  };
  struct NatsPort : nats::Listening {
    std::unique_ptr<broker::Listener> listener;
    bool is_open = false;
  };
  struct AdminPages final : web::Handler {
    explicit AdminPages(Process& of) : process(of) {}
    void serve(web::Exchange& exchange) override;
    void refuse(web::Exchange& exchange, int status, std::string_view why) override;
    Process& process;
  };

  /// Adds the port to the ready line. With `urls` it is for callers, and is added there behind `scheme`.
  base::Result<std::unique_ptr<broker::Listener>> bind(const broker::HostPort& address, std::string_view label,
                                                       std::vector<std::string>* urls, const char* scheme);
  base::Result<void> listen_for_nats(const broker::HostPort& address);
  base::Result<void> listen_at(const broker::HostPort& address, std::string_view label, web::Handler& handler,
                               broker::TlsServer* tls);
  void open_ports();
  void connect(Client& into, const std::string& job);
  void begin_alerts();
  void on_connected();
  void enter(State state, Nanos longest);
  void step_towards_end();
  void give_up(std::string why);

  Flags flags_;
  const std::shared_ptr<Loop> loop_ = std::make_shared<Loop>();
  web::LoopNetwork inside_{loop_->events};
  const std::unique_ptr<web::Fetcher> outside_ = web::make_curl_fetcher(loop_->events);
  std::optional<broker::TlsServer> tls_, tls_with_certificates_;
  Problems problems_;
  std::deque<ProblemSlot> certificate_problems_;
  ProblemSlot no_broker_{problems_};
  Clients clients_;
  int missing_clients_ = 0;
  std::deque<NatsPort> nats_ports_;
  Front front_;
  SideFront otlp_front_, registry_front_;
  std::unique_ptr<alerts::Alerter> alerter_;
  AdminPages admin_pages_{*this};
  web::Server server_, admin_server_;
  std::vector<Port> unopened_;
  std::string ready_line_ = "sluice-gateway ready";
  State state_ = State::serving;
  SteadyTime state_ends_{0};
  Deadline next_step_{loop_->events, [this] { step_towards_end(); }};
  base::Result<void> outcome_;
};

}  // namespace sluice::gateway
