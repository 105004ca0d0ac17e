#include "tests/sim/nodes/scale_world.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "protocol/base/log.h"

namespace sluice::broker::sim {

using namespace std::chrono_literals;

ScaleWorld::ScaleWorld(std::uint64_t seed) : ScaleCluster(seed) {
  size_ = seed % 500 == 0 ? 50 : 4 + random_.below(random_.one_in(3) ? 9 : 3);
  zones_ = std::array<std::size_t, 6>{0, 0, 2, 3, 3, 4}[random_.below(6)];
  acts_ = {any_act(), any_act()};
  if (seed % 10 == 3 || seed % 10 == 6) add_shared_workload(seed % 10 == 6, 1'000ms);
  if (seed % 10 == 9) settings_.level = 1;
  if (std::ranges::count(acts_, "damaged partitions", &Act::event) > 0)
    settings_.tune_shard = [tune = settings_.tune_shard](ShardOptions& options) {
      if (tune) tune(options);
      options.scrub_period = 2s;
    };
}

std::string ScaleWorld::summary() const {
  return fmt::format("seed {}: {} nodes in {} zones, {} ms, {} events, {}", seed_, size_, zones_,
                     scheduler_.now() / 1ms, scheduler_.events_run(), text_of(events_));
}

std::string ScaleWorld::run() {
  found(random_.one_in(3) ? 2 : 1, next_zone());
  watch_disk(*machines_.front());
  if (settings_.level < kLevel) upgrade();
  traps_left_ = random_.below(4);
  set_trap();
  grow_to(size_);
  for (const Act& act : acts_) {
    await_safety();
    if (!ok()) break;
    log_info("---- an act begins: {}", act.event);
    ++events_[act.event];
    (this->*act.play)();
    kept_off_.clear();
  }
  traps_left_ = 0;
  finish();
  events_["answers"] = counts_.answers;
  events_["groups"] = rows().size();
  return violation_;
}

void ScaleWorld::after_step() {
  if (trap_.sprung) {
    Machine& victim = *trap_.victim;
    victim.die(false);
    victim.restore();
    if (random_.one_in(2)) victim.store().crash(random_);
    watch_disk(victim);
    set_trap();
  }
  ScaleCluster::after_step();
  for (const auto& machine : machines_)
    if (!machine->is_on() && !kept_off_.contains(machine.get()) && random_.one_in(30)) machine->boot();
}

// ---- The operator ----

std::string ScaleWorld::next_zone() const {
  return zones_ == 0 ? "" : fmt::format("zone-{}", machines_.size() % zones_);
}

/// The second and the third node differ in their shards.
void ScaleWorld::grow_to(std::size_t nodes) {
  for (const Millis pause(random_.one_in(3) ? 600 : 30); ok() && machines_.size() < nodes; run_for(up_to(pause))) {
    const std::uint64_t shards = machines_.size() < 3 ? machines_.size() : random_.one_in(4) ? 2 + random_.below(2) : 1;
    watch_disk(join(static_cast<std::uint32_t>(shards), next_zone()));
  }
}

void ScaleWorld::upgrade() {
  ++events_["upgrades"];
  grow_to(std::min(size_, 3 + random_.below(kMostFullCopies - 2)));
  settings_.level = kLevel;
  const bool rolls = random_.one_in(2);
  await_safety();
  for (const auto& machine : machines_) {
    if (rolls) await_safety();
    if (!rows().empty()) violate("there are rows before the last upgrade");
    machine->install(kLevel);
    kept_off_ = {machine.get()};
    rolls ? switch_off(*machine) : die(*machine);
    machine->boot();
  }
  kept_off_.clear();
  await([this] { return rows().empty() ? "the upgraded cluster gets no rows" : ""; });
}

void ScaleWorld::await_safety() {
  await([this] { return unsafety(); });
}

Machine& ScaleWorld::any_member() {
  const std::vector<Machine*> nodes = members();
  return *nodes[random_.below(nodes.size())];
}

// ---- Traps ----

void ScaleWorld::set_trap() {
  constexpr std::array<Trap, 5> kTraps{{{"deaths of founders", ".new/checkpoint", 20},
                                        {"deaths of invited nodes", ".new/invited", 20},
                                        {"deaths in copies", ".new/invited", 80},
                                        {"deaths in listings", "node.json", 12},
                                        {"deaths in deletions", ".removed-", 8}}};
  trap_ = kTraps[random_.below(kTraps.size())];
  trap_.operations = random_.below(trap_.operations);
}

void ScaleWorld::watch_disk(Machine& machine) {
  machine.store().set_watch(
      [this, &machine](sluice::sim::SimOp, const std::string& path) { before_operation(machine, path); });
}

/// A process can't end within a call. So its disk is copied here, and nothing that it does later reaches another node.
void ScaleWorld::before_operation(Machine& machine, const std::string& path) {
  if (traps_left_ == 0 || trap_.sprung || !machine.serves()) return;
  const auto has = [&](std::string_view part) { return path.find(part) != std::string::npos; };
  if (trap_.victim == nullptr && has(trap_.path) && random_.one_in(has("node.json") ? 100 : 6)) trap_.victim = &machine;
  if (trap_.victim != &machine || has("shard-") || trap_.operations-- > 0) return;
  log_info("---- node {} is trapped at {}", machine.id().value, path);
  ++events_[trap_.event];
  --traps_left_;
  trap_.sprung = true;
  machine.back_up();
  machine.pause(1h);
  set_apart({&machine}, true);
}

}  // namespace sluice::broker::sim
