#include "tests/sim/client/gateway/site.h"

namespace sluice::gateway::sim {

Site::Site(const SiteOptions& options) : Premises(options.seed, options.nodes, options.begins_at) {
  look_at_programs_ = [this] {
    for (const auto& gateway : gateways) gateway->look();
  };
  pool = std::make_unique<web::Pool>(*new_host());
  for (std::size_t nth = 0; nth < options.gateways; ++nth)
    gateways.emplace_back(std::make_unique<GatewayMachine>(*this, 8'000 + nth, options.bounds))->boot();
}

Site::~Site() {
  calls_.clear();
  pool.reset();
  gateways.clear();
  shut_down();
}

void Site::create_topic(std::uint32_t partitions) {
  (void)await([&] { return client.admin().create_topic({kTopic, partitions}); });
}

void Site::add_route(const std::string& name, Route route) {
  route.place.path = "/" + name;
  route.is_public = true;
  (void)await([&] { return client.admin().write_config({{Names().route_keys() + name, encode_route(route)}}); });
  run_for(100ms);
}

std::string Site::add_webhook(const std::string& name, const Webhook& webhook, std::vector<Setting> settings) {
  const std::string key = Names().webhook_keys() + name;
  settings.push_back({"keep", "false"});
  (void)await([&] { return client.admin().create_queue({Names().queue_of(name), {webhook.topic}, settings}); });
  (void)await([&] { return client.admin().write_config({{key, encode_webhook(webhook)}}); });
  const auto secrets = await([&] { return client.admin().webhook_secrets(key); });
  return secrets ? secrets->front() : "";
}

void Site::call(std::size_t gateway, std::string target, std::string body,
                std::function<void(const web::Fetched&)> done) {
  const auto place = calls_.emplace(calls_.end(), std::move(body), nullptr);
  place->second =
      web::PoolFetcher(*pool).fetch({.url = {false, "127.0.0.1", gateways[gateway]->port, std::move(target)},
                                     .timeout = 30s,
                                     .method = place->first.empty() ? "GET" : "POST",
                                     .body = place->first},
                                    [this, place, done = std::move(done)](const web::FetchOutcome& answer) {
                                      calls_.erase(place);
                                      done(answer.value_or(web::Fetched()));
                                    });
}

}  // namespace sluice::gateway::sim
