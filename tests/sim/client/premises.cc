#include "tests/sim/client/premises.h"

#include <fmt/format.h>

#include "broker/core/cluster/cluster_health.h"
#include "client/core/core.h"
#include "protocol/base/log.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

constexpr Nanos kTurn = 10ms;
/// It covers the longest pause of a webhook.
constexpr Nanos kSettlesWithin = 6min;

}  // namespace

Premises::Premises(std::uint64_t seed, std::size_t node_count, Nanos begins_at, broker::Settings settings)
    : random(seed * 6'151 + node_count),
      scheduler(sluice::sim::TieBreak::seeded, seed),
      network(scheduler, seed, {.window_bytes = 12U << 10, .receive_bytes = 12U << 10}),
      settings_(std::move(settings)) {
  scheduler.run_for(begins_at);
  start_nodes(node_count);
  std::vector<OwnerId> owners;
  client = new_client(owners);
}

void Premises::shut_down() {
  client = {};
  scheduler.run_for(kTurn);  // the clients close
  nodes.clear();
  for (OwnerId owner = scheduler.new_owner(); owner > 0; --owner) scheduler.cancel_owner(owner);
}

void Premises::start_nodes(std::size_t number) {
  settings_.data_dir = "data";
  settings_.journal_file_bytes = 512U << 10;
  settings_.journal_capacity_bytes = 2U << 20;
  settings_.kafka_max_request_bytes = 136U << 10;  // a cluster's chunk fits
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

std::string Premises::lack_of_cluster() const {
  for (const auto& node : nodes) {
    if (!node->serves()) return node->host() + " does not serve";
    const auto health = broker::health_of(node->life()->api(0).cluster(), node->id());
    if (nodes.size() > 1 && (!health.whole || health.without_failover > 0))
      return node->host() + " sees no whole cluster";
  }
  return {};
}

SimRuntime& Premises::new_runtime() {
  return *runtimes_.emplace_back(std::make_shared<SimRuntime>(scheduler, network, random.next()));
}

Client Premises::new_client(std::vector<OwnerId>& owners, const std::string& user) {
  ClientOptions options{.brokers = {}, .reconnect_most = 1s};
  for (const auto& node : nodes)
    options.brokers.push_back(user.empty() ? node->host()
                                           : fmt::format("sluice://{0}:{0}@{1}:4150", user, node->host()));
  std::swap(options.brokers.front(), options.brokers[random.below(nodes.size())]);
  owners.push_back(new_runtime().owner());
  options.log = [owner = owners.back()](LogLevel, std::string_view line) { log_info("client {}: {}", owner, line); };
  return make_client(make_core(std::move(options), runtimes_.back()));
}

void Premises::run_for(Nanos time) {
  for (const SteadyTime end = scheduler.now() + time; promises.kept() && scheduler.now() < end;) {
    scheduler.run_for(kTurn);
    for (const auto& node : nodes) node->look();
    look_at_programs_();
    each_step();
  }
}

void Premises::run_until(const std::function<std::string()>& missing) {
  for (const SteadyTime start = scheduler.now(); promises.kept(); run_for(kTurn + (scheduler.now() - start) / 20)) {
    const std::string what = missing();
    if (what.empty()) return;
    if (scheduler.now() >= start + kSettlesWithin) promises.broken("it does not come right: " + what);
  }
}

void Premises::separate(const std::vector<OwnerId>& some, const std::vector<OwnerId>& others, Nanos time) {
  separated_until = std::max(separated_until, scheduler.now() + time + 100ms);
  for (const OwnerId one : some)
    for (const OwnerId other : others) {
      network.block(one, other);
      scheduler.schedule_after(time, network.owner(), [this, one, other] { network.unblock(one, other); });
    }
}

std::vector<OwnerId> Premises::node_owners() const {
  std::vector<OwnerId> owners;
  for (const auto& node : nodes)
    if (node->is_on()) owners.push_back(node->owner());
  return owners;
}

void Premises::count(const std::string& event, std::uint64_t times) {
  log_info("---- {} ms: {}", scheduler.now() / 1ms, event);
  promises.note(counts[event] += times, static_cast<std::uint64_t>(scheduler.now().count()));
}

std::string Premises::summary(std::uint64_t seed) const {
  std::string text = fmt::format("seed {}: {} ms, hash {:016x}", seed, scheduler.now() / 1ms, promises.hash());
  for (const auto& [event, count] : counts) text += fmt::format(", {} {}", count, event);
  return text;
}

}  // namespace sluice::client::sim
