#include "tests/sim/client/gateway/gateway_machine.h"

#include "tests/sim/client/gateway/site.h"

namespace sluice::gateway::sim {

void GatewayMachine::boot() {
  if (phase_ != Phase::off) return;
  phase_ = Phase::serving;
  owners_.clear();
  const auto connect = [this] { return site_.new_client(owners_, site_.nats ? "front" : ""); };
  Clients clients{connect(), connect(), connect(), connect(), {}, site_.nats ? connect() : Client()};
  const auto host = site_.new_host();
  owners_.push_back(host->owner());
  server_.emplace(host->clock(), web::ServerOptions(), static_cast<web::Handler&>(*this));
  server_->listen(site_.network.listen(host->owner(), "127.0.0.1", port));
  NatsOptions nats_options = site_.nats.value_or(NatsOptions());
  if (site_.nats) {
    nats_options.listen = {"nats://127.0.0.1:" + std::to_string(nats.port)};
    nats_listener_ = site_.network.listen(host->owner(), nats.host, nats.port);
    nats_listener_->start([this](web::StreamPtr stream) { gateway_->serve_nats(std::move(stream), nats); });
  }
  gateway_ =
      Gateway::make({.listen = {"http://127.0.0.1:" + std::to_string(port)},
                     .webhook_allow = {web::IpRange::parse("127.0.0.1").value()},
                     .access_log = site_.random.one_in(4),
                     .bounds = bounds_,
                     .nats = nats_options},
                    {*host, outside_.emplace(pool_.emplace(*host)), host->random(), host}, std::move(clients), problems,
                    *server_, {[] {}, [this](std::string why) { site_.promises.broken(std::move(why)); }});
}

/// The connections break first, so nobody hears what the destructors say.
void GatewayMachine::kill() {
  if (std::exchange(phase_, Phase::off) == Phase::off) return;
  for (const auto& [route, count] : std::exchange(calls_of_life_, {})) crashed_calls[route] += count;
  for (const OwnerId owner : owners_) site_.network.cut_all(owner);
  server_->close();
  nats_listener_.reset();
  gateway_.reset();
  pool_.reset();
  server_.reset();
}

void GatewayMachine::stop() {
  if (phase_ != Phase::serving) return;
  gateway_->drain();
  nats_listener_.reset();
  server_->wind_down();
  gateway_->end_streams(200ms);
  gateway_->end_nats_connections(200ms);
  phase_ = Phase::winding_down;
  phase_ends_ = site_.scheduler.now() + 2s;
}

void GatewayMachine::look() {
  const bool is_over = site_.scheduler.now() >= phase_ends_;
  if (phase_ == Phase::winding_down &&
      (is_over || (server_->connections() + gateway_->nats_connections() == 0 && !gateway_->is_posting()))) {
    server_->close();
    gateway_->finish();
    phase_ = Phase::finishing;
    phase_ends_ = site_.scheduler.now() + 2s;
  } else if (phase_ == Phase::finishing && (is_over || gateway_->is_settled())) {
    if (gateway_->is_settled()) calls_of_life_.clear();
    kill();
  }
}

void GatewayMachine::serve(web::Exchange& exchange) {
  if (gateway_->is_ready())
    for (Calls* counted : {&calls, &calls_of_life_}) ++(*counted)[std::string(exchange.request().path().substr(1))];
  gateway_->serve(exchange);
}

}  // namespace sluice::gateway::sim
