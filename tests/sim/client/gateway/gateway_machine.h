// A whole Gateway behind its web::Server, over all its lives. It takes the steps of client/gateway/program/process.h.
// Thread safety: one thread. Owner: Site, which calls look() often.
#pragma once

#include "client/gateway/gateway.h"
#include "client/gateway/nats/port.h"
#include "tests/sim/client/gateway/host.h"
#include "tests/sim/client/gateway/pool_fetcher.h"

namespace sluice::gateway::sim {

class Site;

class GatewayMachine final : web::Handler {
 public:
  using Calls = std::map<std::string, std::uint64_t>;  ///< by route

  GatewayMachine(Site& site, int at, const Bounds& bounds) : port(at), site_(site), bounds_(bounds) {}
  ~GatewayMachine() { kill(); }

  /// It does nothing while the gateway runs.
  void boot();
  void kill();
  /// Begins an orderly end.
  void stop();
  void look();
  bool serves() const { return phase_ == Phase::serving && gateway_->is_ready(); }
  /// Those of the clients `control`, `publishing`, `reading`, `logs` and perhaps `nats`, and that of the loop.
  const std::vector<OwnerId>& owners() const { return owners_; }

  const int port;
  nats::Listening nats{"127.0.0.1", port + 100};
  Problems problems;
  Calls calls;          ///< that have reached a ready gateway
  Calls crashed_calls;  ///< those of lives that ended before the broker had their last totals

 private:
  enum class Phase : std::uint8_t { off, serving, winding_down, finishing };

  void serve(web::Exchange& exchange) override;
  void refuse(web::Exchange& exchange, int status, std::string_view why) override {
    gateway_->refuse(exchange, status, why);
  }

  Site& site_;
  const Bounds bounds_;
  Phase phase_ = Phase::off;
  SteadyTime phase_ends_{0};
  Calls calls_of_life_;
  std::vector<OwnerId> owners_;
  std::optional<web::Server> server_;
  std::unique_ptr<broker::Listener> nats_listener_;
  std::optional<web::Pool> pool_;
  std::optional<web::PoolFetcher> outside_;
  std::unique_ptr<Gateway> gateway_;
};

}  // namespace sluice::gateway::sim
