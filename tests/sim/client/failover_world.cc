#include "tests/sim/client/failover_world.h"

#include <fmt/format.h>

#include "broker/core/cluster/cluster_health.h"
#include "protocol/base/log.h"

namespace sluice::client::sim {
namespace {

/// A step is long, because the programs publish in each one, and elections take hundreds of milliseconds.
constexpr Millis kFailoverStep{10};
constexpr Nanos kComesRightWithin = std::chrono::seconds(90);

}  // namespace

FailoverWorld::FailoverWorld(std::uint64_t seed)
    : seed_(seed),
      random_(seed * 7'907 + 1),
      scheduler_(sluice::sim::TieBreak::seeded, seed),
      network_(scheduler_, seed) {
  settings_.data_dir = "data";
  settings_.journal_file_bytes = 512U << 10;
  settings_.journal_capacity_bytes = 2U << 20;
  settings_.kafka_max_request_bytes = 128U << 10;
  settings_.memory_budget_bytes = 128U << 20;
  settings_.disk_min_free_bytes = 1U << 20;
  settings_.disk_reserve_bytes = 64U << 10;
  // Writers get a new producer id after a few transactions.
  settings_.tune_services = [](broker::ServiceOptions& options) { options.transactions.first_epoch = INT16_MAX - 8; };
  settings_.cluster_hand_back_ms = 200;
  users_.emplace(scheduler_, network_, random_, promises_, fmt::format("machine-1:{}", broker::sim::kSimNativePort));
  users_->flow->allow_disorder_in_memory();
}

std::string FailoverWorld::summary() const {
  return fmt::format("seed {}: {} failures; {}; {} ms, hash {:016x}", seed_, failures_, users_->summary(),
                     std::chrono::duration_cast<Millis>(scheduler_.now()).count(), promises_.hash());
}

std::string FailoverWorld::run() {
  add_machine();
  machines_.front()->invite();
  run_for(Millis(random_.below(1'000)));
  add_machine();
  add_machine();
  for (std::uint64_t more = random_.below(3);; --more) {
    run_until([this] { return lack_of_cluster(); });
    if (failures_ == 0 || random_.one_in(2)) run_for(Millis(1'100 + random_.below(600)));
    if (!promises_.kept()) return promises_.violation();
    ++failures_;
    users_->jobs->allow_repeats();
    Machine& victim = *machines_[random_.below(machines_.size())];
    if (more == 0) {
      kill(victim);
      break;
    }
    strike(victim);
  }
  run_for(Millis(random_.below(1'500)));
  busy_ = false;
  run_until([this] { return users_->unsettled(); });
  if (promises_.kept()) users_->close();
  run_until([this] { return users_->closed() ? "" : "a producer, subscriber or service does not close"; });
  return promises_.violation();
}

void FailoverWorld::add_machine() {
  const broker::sim::MachineSeams seams{scheduler_, network_, random_, settings_,
                                        [this](const std::string& what) { promises_.broken(what); }};
  std::vector<broker::HostPort> invitation;
  if (!machines_.empty()) invitation.push_back({machines_.front()->host(), broker::sim::kSimPeerPort});
  machines_.push_back(std::make_unique<Machine>(seams, fmt::format("machine-{}", machines_.size() + 1), invitation));
  machines_.back()->boot();
}

void FailoverWorld::step() {
  scheduler_.run_for(kFailoverStep);
  for (const auto& machine : machines_) machine->look();
  if (busy_ && random_.one_in(200) && network_.cut_one()) users_->jobs->allow_repeats();
  users_->step(busy_);
}

void FailoverWorld::run_for(Nanos time) {
  for (const SteadyTime end = scheduler_.now() + time; promises_.kept() && scheduler_.now() < end;) step();
}

void FailoverWorld::run_until(const std::function<std::string()>& missing) {
  for (const SteadyTime end = scheduler_.now() + kComesRightWithin; promises_.kept(); run_for(5 * kFailoverStep)) {
    const std::string what = missing();
    if (what.empty()) return;
    if (scheduler_.now() >= end) promises_.broken("it does not come right: " + what);
  }
}

std::string FailoverWorld::lack_of_cluster() const {
  for (const auto& machine : machines_) {
    if (!machine->serves()) return machine->host() + " does not serve";
    const auto health = broker::health_of(machine->life()->api(0).cluster(), machine->id());
    if (!health.whole || health.without_failover > 0) return machine->host() + " sees no whole cluster";
  }
  return {};
}

void FailoverWorld::set_cut(OwnerId owner, bool cut) {
  std::vector<OwnerId> others = users_->owners();
  for (const auto& machine : machines_)
    if (machine->is_on() && machine->owner() != owner) others.push_back(machine->owner());
  for (const OwnerId other : others) cut ? network_.block(owner, other) : network_.unblock(owner, other);
}

/// A machine without power closes no connection.
void FailoverWorld::kill(Machine& machine) {
  const bool without_power = random_.one_in(2);
  if (without_power) set_cut(machine.owner(), true);
  machine.die(without_power);
}

void FailoverWorld::strike(Machine& machine) {
  const Millis time(1 + random_.below(2'500));
  const OwnerId owner = machine.owner();
  switch (random_.below(4)) {
    case 0: kill(machine); break;
    case 1:
      machine.stop();
      run_until([&] { return machine.is_on() ? "the node does not stop" : ""; });
      break;
    case 2:
      log_info("---- node {} hangs", machine.id().value);
      machine.pause(time);
      break;
    default: log_info("---- node {} is cut off", machine.id().value); set_cut(owner, true);
  }
  run_for(time);
  machine.is_on() ? set_cut(owner, false) : machine.boot();
}

}  // namespace sluice::client::sim
