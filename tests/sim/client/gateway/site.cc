#include "tests/sim/client/gateway/site.h"

#include <fmt/core.h>

#include "broker/core/cluster_health.h"
#include "client/core/core.h"
#include "protocol/base/log.h"

namespace sluice::gateway::sim {
namespace {

constexpr Nanos kStep = 10ms;
/// It covers the longest pause of a webhook.
constexpr Nanos kComesRightWithin = 6min;

}  // namespace

Site::Site(const SiteOptions& options)
    : random(options.seed * 6'151 + options.nodes),
      scheduler(sluice::sim::TieBreak::seeded, options.seed),
      network(scheduler, options.seed, {.window_bytes = 12U << 10, .receive_bytes = 12U << 10}) {
  scheduler.run_for(options.begins_at);
  start_nodes(options.nodes);
  std::vector<OwnerId> owners;
  client = new_client(owners);
  pool = std::make_unique<web::Pool>(*new_host());
  for (std::size_t nth = 0; nth < options.gateways; ++nth)
    gateways.emplace_back(std::make_unique<GatewayMachine>(*this, 8'000 + nth, options.bounds))->boot();
}

Site::~Site() {
  calls_.clear();
  pool.reset();
  gateways.clear();
  client = {};
  scheduler.run_for(kStep);  // the clients close
  nodes.clear();
  for (OwnerId owner = scheduler.new_owner(); owner > 0; --owner) scheduler.cancel_owner(owner);
}

void Site::start_nodes(std::size_t number) {
  settings_.data_dir = "data";
  settings_.journal_file_bytes = 512U << 10;
  settings_.journal_capacity_bytes = 2U << 20;
  settings_.kafka_max_request_bytes = 128U << 10;
  settings_.memory_budget_bytes = 256U << 20;
  settings_.disk_min_free_bytes = 1U << 20;
  settings_.disk_reserve_bytes = 64U << 10;
  settings_.cluster_hand_back_ms = 200;
  const broker::sim::MachineSeams seams{scheduler, network, random, settings_,
                                        [this](const std::string& what) { promises.broken(what); }};
  for (std::size_t nth = 0; nth < number; ++nth) {
    std::vector<broker::HostPort> invitation;
    if (nth > 0) invitation.push_back({nodes.front()->host(), broker::sim::kSimPeerPort});
    nodes.emplace_back(std::make_unique<broker::sim::Machine>(seams, fmt::format("machine-{}", nth + 1), invitation))
        ->boot();
  }
  if (number > 1) nodes.front()->invite();
  run_until([this] { return lack_of_cluster(); });
}

std::string Site::lack_of_cluster() const {
  for (const auto& node : nodes) {
    if (!node->serves()) return node->host() + " does not serve";
    const auto health = broker::health_of(node->life()->api(0).cluster(), node->id());
    if (nodes.size() > 1 && (!health.whole || health.without_failover > 0))
      return node->host() + " sees no whole cluster";
  }
  return {};
}

SimRuntime& Site::new_runtime() {
  return *runtimes_.emplace_back(std::make_shared<SimRuntime>(scheduler, network, random.next()));
}

Client Site::new_client(std::vector<OwnerId>& owners) {
  ClientOptions options{.brokers = {}, .reconnect_most = 1s};
  for (const auto& node : nodes) options.brokers.push_back(node->host());
  std::swap(options.brokers.front(), options.brokers[random.below(nodes.size())]);
  owners.push_back(new_runtime().owner());
  options.log = [owner = owners.back()](LogLevel, std::string_view line) { log_info("client {}: {}", owner, line); };
  return make_client(make_core(std::move(options), runtimes_.back()));
}

void Site::run_for(Nanos time) {
  for (const SteadyTime end = scheduler.now() + time; promises.kept() && scheduler.now() < end;) {
    scheduler.run_for(kStep);
    for (const auto& node : nodes) node->look();
    for (const auto& gateway : gateways) gateway->look();
    each_step();
  }
}

void Site::run_until(const std::function<std::string()>& missing) {
  for (const SteadyTime start = scheduler.now(); promises.kept(); run_for(kStep + (scheduler.now() - start) / 20)) {
    const std::string what = missing();
    if (what.empty()) return;
    if (scheduler.now() >= start + kComesRightWithin) promises.broken("it does not come right: " + what);
  }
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
  place->second = web::fetch(*pool,
                             {.url = {false, "127.0.0.1", gateways[gateway]->port, std::move(target)},
                              .timeout = 30s,
                              .method = place->first.empty() ? "GET" : "POST",
                              .body = place->first},
                             [this, place, done = std::move(done)](const base::Result<web::Fetched>& answer) {
                               calls_.erase(place);
                               done(answer.value_or(web::Fetched()));
                             });
}

void Site::separate(const std::vector<OwnerId>& some, const std::vector<OwnerId>& others, Nanos time) {
  separated_until = std::max(separated_until, scheduler.now() + time + 100ms);
  for (const OwnerId one : some)
    for (const OwnerId other : others) {
      network.block(one, other);
      scheduler.schedule_after(time, network.owner(), [this, one, other] { network.unblock(one, other); });
    }
}

std::vector<OwnerId> Site::node_owners() const {
  std::vector<OwnerId> owners;
  for (const auto& node : nodes)
    if (node->is_on()) owners.push_back(node->owner());
  return owners;
}

void Site::count(const std::string& event, std::uint64_t times) {
  log_info("---- {} ms: {}", scheduler.now() / 1ms, event);
  promises.note(counts[event] += times, static_cast<std::uint64_t>(scheduler.now().count()));
}

}  // namespace sluice::gateway::sim
