#include "tests/sim/combined/scene.h"

#include <fmt/format.h>

#include "broker/core/cluster/cluster_health.h"
#include "client/core/core.h"
#include "protocol/base/log.h"

namespace sluice::client::sim::combined {

bool is_passing(const Error& error) {
  return error.retriable || error.code == ErrorCode::connection_lost || error.code == ErrorCode::timed_out ||
         error.code == ErrorCode::outcome_unknown;
}

Scene::Scene(std::uint64_t seed) : Fleet(seed, 100ms) {
  network_.make_local();
  delay_look_ups(0s);
  settings_.topics_auto_create = false;
  settings_.cluster_copy_bytes_per_s = 4U << 20;
  settings_.disk_reserve_bytes = 256U << 10;
  settings_.checkpoint_idle_ms = 1'000;
  settings_.retention_check_ms = 500;
  settings_.groups_session_timeout_ms = 6'000;
  settings_.tune_shard = [](broker::ShardOptions& options) {
    options.compaction.pause = options.compaction.purge_pause_after_copy = 500ms;
    options.housekeeping = 250ms;
    options.clocks_agree_for = 1s;
  };
}

void Scene::shut_down() {
  calls_.clear();
  admin = {};
  client = {};
  scheduler_.run_for(kStep);  // the clients close
  machines_.clear();
  for (OwnerId owner = scheduler_.new_owner(); owner > 0; --owner) scheduler_.cancel_owner(owner);
}

void Scene::count(const std::string& event, const std::string& subject) {
  log_info("---- {} ms: {} {}", now() / 1ms, event, subject);
  ++events[event];
}

void Scene::after_step() {
  for (auto call = calls_.begin(); call != calls_.end();) call = (*call)() ? calls_.erase(call) : std::next(call);
  each_step();
}

void Scene::repeat(const std::string& what, const std::function<const Error*()>& attempt) {
  for (const SteadyTime end = now() + kPatience; ok(); run_for(100ms)) {
    const Error* const error = attempt();
    if (error == nullptr) return;
    log_info("---- {} ms: {} fails: {}", now() / 1ms, what, error->message);
    attempts_end_ = now() + 4s;  // as long as a storm
    if (!is_passing(*error) || now() >= end) violate(fmt::format("{} fails: {}", what, error->text()));
  }
}

void Scene::outwait_failed_attempts() { run_for(attempts_end_ - now()); }

// ---- Nodes ----

void Scene::grow_to(std::size_t nodes) {
  while (machines_.size() < nodes) {
    Machine& machine = add_machine();
    machine.set_shards(one_in(3) ? 2 : 1);
    machine.boot();
  }
  if (nodes > 1) machines_.front()->invite();
}

std::string Scene::lack_of_cluster() const {
  for (const auto& machine : machines_) {
    if (!machine->serves()) return machine->host() + " does not serve";
    const auto health = broker::health_of(machine->life()->api(0).cluster(), machine->id());
    if (machines_.size() > 1 && (!health.whole || health.without_failover > 0))
      return machine->host() + " sees no whole cluster";
  }
  return {};
}

// ---- Processes ----

Client Scene::log_in(const std::string& user) {
  ClientOptions options{.brokers = {}, .timeout = 10s, .connect_timeout = 1s, .reconnect_most = 500ms};
  for (const auto& machine : machines_) options.brokers.push_back(machine->host());
  std::swap(options.brokers.front(), options.brokers[below(machines_.size())]);
  options.brokers.front() =
      fmt::format("sluice://{0}:{0}@{1}:{2}", user, options.brokers.front(), broker::sim::kSimNativePort);
  const auto& runtime = runtimes_.emplace_back(std::make_shared<SimRuntime>(scheduler_, network_, random_.next()));
  runtime->delay_look_ups(network_.look_up_delay().value());
  options.log = [user, owner = runtime->owner()](LogLevel, std::string_view line) {
    log_info("client {} of {}: {}", owner, user, line);
  };
  return make_client(make_core(std::move(options), runtime));
}

void Scene::delay_look_ups(Nanos delay) {
  network_.delay_look_ups(delay);
  for (const auto& runtime : runtimes_) runtime->delay_look_ups(delay);
}

void Scene::disturb_network() {
  if (one_in(8) && network_.cut_one()) count("cut connections");
  if (!one_in(40)) return;
  // The first process is the operator's. A late copy of its command could undo the next one.
  const OwnerId process = runtimes_[1 + below(runtimes_.size() - 1)]->owner();
  const Millis time = between(5ms, 3s);
  count("processes that are cut off", std::to_string(process));
  for (const Machine* const machine : running()) {
    network_.block(process, machine->owner());
    scheduler_.schedule_after(time, 0, [this, process, node = machine->owner()] { network_.unblock(process, node); });
  }
}

}  // namespace sluice::client::sim::combined
