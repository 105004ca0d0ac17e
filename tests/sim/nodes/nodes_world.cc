#include "tests/sim/nodes/nodes_world.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/cluster/cluster_health.h"
#include "protocol/base/log.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

constexpr Nanos kStorm = 5s, kCalm = 60s;
/// Elections may split. The test of all seeds checks that nearly all failovers take less than a second.
constexpr Nanos kLongestFailover = 3s;

}  // namespace

NodesWorld::NodesWorld(std::uint64_t seed, Plot plot) : Fleet(seed, Millis(100)), plot_(plot) {
  if (plot != Plot::general || seed % 4 == 0)
    add_shared_workload(has_queues(), Millis(plot == Plot::general ? 800 : 250));
}

std::string NodesWorld::summary() {
  if (plot_ != Plot::general)
    return fmt::format("seed {}: {} ms, {} events, {}", seed_, scheduler_.now() / 1ms, scheduler_.events_run(),
                       text_of(stage().all_counts()));
  return fmt::format("seed {}: {} answers, {} deaths, {} copies, {} replaced, failover in {} ms, {} events", seed_,
                     counts_.answers, counts_.deaths, counts_.copies, counts_.replaced,
                     std::chrono::duration_cast<Millis>(counts_.failover).count(), scheduler_.events_run());
}

std::string NodesWorld::run() {
  plot_ == Plot::general ? play_all() : play_short_plot();
  return violation_;
}

void NodesWorld::play_all() {
  add_machine().boot();
  users_->begin([this] {
    if (shared_) shared_->begin();
  });
  scheduler_.schedule_after(up_to(1s), 0, [this] { machines_.front()->invite(); });
  for (int joins = 0; joins < 2; ++joins) scheduler_.schedule_after(up_to(2s), 0, [this] { add_machine().boot(); });
  storm();
  run_until(kCalm, [this] { return health_of_all(); });
  if (ok()) inequality();
  if (ok()) begin_maintenance();
  storm();
  end_maintenance();
  if (has_queues()) {  // their witness would take the entries of an old copy or of a recovery for the true ones
    run_until(kCalm, [this] { return health_of_all(); });
    end_shared_workload();
    check_shared_workload();
  }
  make_one_wrong();
  users_->wind_down();
  end_shared_workload();
  run_until(kCalm, [this] { return users_->waits_for(); });
  run_until(kCalm, [this] {
    const std::string lack = health_of_all();
    return lack.empty() ? disagreement() : lack;
  });
  check_shared_workload();
  if (ok()) fail_over();
  if (ok()) users_->check_everything();
  run_until(kCalm, [this] { return users_->waits_for(); });
  if (ok() && random_.one_in(3)) recover_survivor();
  for (const auto& machine : machines_) counts_.copies += machine->copies();
}

void NodesWorld::after_step() {
  for (const auto& machine : machines_)
    if (revives_ && random_.one_in(80)) machine->boot();
  if (random_.one_in(20)) ask_for_change();
}

// ---- The operator ----

void NodesWorld::begin_maintenance() {
  Machine& chosen = any_machine();
  switch (random_.below(6)) {
    case 0:
      log_info("---- the machine of node {} is rebuilt", chosen.id().value);
      die(chosen);
      chosen.rebuild(invitation());
      ++counts_.replaced;
      break;
    case 1:
      log_info("---- node {} is replaced", chosen.id().value);
      to_remove_ = chosen.id();
      add_machine().boot();
      ++counts_.replaced;
      break;
    case 2: to_drain_ = chosen.id(); break;
    case 3:
      to_restore_ = &chosen;
      chosen.back_up();
      break;
    case 4: upgrades_ = true; break;
    default:;
  }
}

/// A node that has forgotten acknowledged entries is safe only while no other node fails.
void NodesWorld::end_maintenance() {
  const auto whole = [this] { return health_of_all(); };
  if (to_restore_ != nullptr) {
    run_until(kCalm, whole);
    log_info("---- node {} is restored from an old copy", to_restore_->id().value);
    revives_ = false;
    die(*to_restore_);
    run_until(kCalm, [this] { return leaderless(); });
    to_restore_->restore();
    revives_ = true;
  }
  if (!upgrades_) return;
  const auto level_at = [](const Machine& machine) { return machine.life()->api(0).cluster().level(); };
  for (const auto& machine : machines_) {
    run_until(kCalm, whole);
    if (ok() && level_at(*machine) != kLevel) violate("the level has risen before the last upgrade");
    revives_ = false;
    random_.one_in(2) ? machine->stop() : die(*machine);
    run_until(kCalm, [&] { return machine->is_on() ? "the node still runs" : ""; });
    machine->install(kLevel + 1);
    revives_ = true;
  }
  run_until(kCalm, whole);
  run_until(kCalm, [&] { return level_at(any_machine()) == kLevel + 1 ? "" : "the level does not rise"; });
}

void NodesWorld::ask_for_change() {
  const Machine& asked = any_machine();
  if (!asked.serves()) return;
  Members& members = asked.life()->api(0).members();
  if (to_remove_ != NodeId()) members.remove(to_remove_, {}, [](const Result<void>&) {});
  if (to_drain_ != NodeId()) members.drain(to_drain_, true, {}, [](const Result<void>&) {});
}

// ---- The nemesis ----

void NodesWorld::storm() {
  if (random_.one_in(5)) return kill_whenever_allowed();
  revives_ = true;
  const std::uint64_t trouble_one_in = 20 + random_.below(100);
  for (const SteadyTime end = scheduler_.now() + kStorm; ok() && scheduler_.now() < end; step())
    if (random_.one_in(trouble_one_in)) trouble();
  run_for(2s);  // all trouble ends
}

// ---- Checks ----

/// Names the first node that does not see three members with all their replicas.
std::string NodesWorld::health_of_all() {
  for (const auto& machine : machines_) {
    if (machine->id() == to_remove_ && to_remove_ != NodeId()) {
      if (!machine->dismissed()) return "the removed node still runs";
      continue;
    }
    if (!machine->serves()) return machine->host() + " does not serve";
    const ClusterHealth health = health_of(machine->life()->api(0).cluster(), machine->id());
    if (!health.whole || health.members.size() != kMostVoters)
      return fmt::format("node {} sees {} members, and {} groups that lack a replica", machine->id().value,
                         health.members.size(), health.lacking_replicas);
    for (const ClusterHealth::Member& member : health.members)
      if (member.row.id == to_drain_ && (!member.row.drained || member.leads > 0)) return "the node is not drained";
  }
  return {};
}

void NodesWorld::fail_over() {
  revives_ = false;
  const NodeId controller = running().front()->life()->api(0).cluster().leadership(kControllerGroup).leader;
  for (Machine* const node : running())
    if (node->id() == controller) die(*node);
  const SteadyTime died = scheduler_.now();
  run_until(kLongestFailover, [this] { return leaderless(); });
  counts_.failover = scheduler_.now() - died;
}

}  // namespace sluice::broker::sim
