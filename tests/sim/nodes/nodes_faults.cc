// NodesWorld, while one node is alive and wrong. All partitions must serve again within three seconds, and the status of
// each node must name the fault. When the fault is over, a random node dies as soon as some status allows that.
#include <fmt/format.h>

#include <algorithm>

#include "broker/core/cluster/cluster_health.h"
#include "broker/shard/damage_stats.h"
#include "protocol/base/log.h"
#include "tests/sim/nodes/nodes_world.h"
#include "tests/sim/nodes/users.h"

namespace sluice::broker::sim {
namespace {

constexpr Nanos kServesWithin = std::chrono::seconds(3), kSettlesWithin = std::chrono::seconds(60);
constexpr Millis kDeathShowsWithin{1'000};

ClusterHealth health_at(const Machine& machine) { return health_of(machine.life()->api(0).cluster(), machine.id()); }

}  // namespace

void NodesWorld::make_one_wrong() {
  std::optional<std::pair<PartitionId, RaftGroupId>> first;
  run_until(kSettlesWithin, [&] {
    first = users_->first_partition();
    return first ? health_of_all() : "there are no records";
  });
  if (!ok() || !first) return;
  revives_ = false;
  const std::vector<Machine*> nodes = running();
  const std::size_t nth = random_.below(nodes.size());
  Machine& victim = *nodes[nth];
  const std::uint64_t kind = random_.below(nodes.front()->has_early_copy() ? 6 : 5);
  log_info("---- fault {} begins; node {} is chosen", kind, victim.id().value);
  switch (kind) {
    case 0: set_wrong_clock(victim); break;
    case 1: stall_disk(victim); break;
    case 2: fill_disk(victim); break;
    case 3: damage_segment(first->first, first->second); break;
    case 4: break_link(victim, *nodes[(nth + 1) % nodes.size()]); break;
    default: start_old_copy(*nodes.front());
  }
  log_info("---- the fault is over");
  if (ok()) kill_when_allowed();
  revives_ = true;
}

// ---- Faults ----

void NodesWorld::set_wrong_clock(Machine& victim) {
  if (random_.one_in(2)) die(victim);
  victim.set_wall_skew(std::chrono::minutes(random_.one_in(2) ? 2 : 8 * 24 * 60) * (random_.one_in(2) ? 1 : -1));
  victim.boot();
  expect_fault(victim, "clock_wrong");
  if (!ok()) return;
  const ClusterView& view = victim.life()->api(0).cluster();
  run_until(kServesWithin, [&] { return view.led_by(victim.id()).empty() ? "" : "a wrong clock leads"; });
  for (const Replica* const replica : victim.life()->replicas())
    if (WallTime(replica->group_time_ms()) > true_time() + std::chrono::seconds(1))
      violate("an entry has the time of the wrong clock");
  victim.set_wall_skew(Millis(0));
}

void NodesWorld::stall_disk(Machine& victim) {
  victim.store().stall("", Millis(random_.one_in(2) ? 1'500 : 5'000));
  expect_fault(victim, "disk_slow");
  victim.store().stall("", Nanos(0));
}

void NodesWorld::fill_disk(Machine& victim) {
  victim.store().set_capacity(1);
  expect_fault(victim, "disk_full");
  victim.store().set_capacity(0);
}

/// The damage shows when the node leads again, and somebody reads. The node then repairs it.
void NodesWorld::damage_segment(const PartitionId& partition, RaftGroupId group) {
  const std::vector<Machine*> nodes = running();
  const NodeId preferred =
      nodes.front()->life()->api(0).cluster().listed_replicas(group, nodes.front()->id()).all.front();
  const auto found = std::ranges::find(nodes, preferred, &Machine::id);
  if (found == nodes.end()) return violate("a group prefers a node that is no member");
  Machine& victim = **found;
  if (victim.id() == to_drain_) return fill_disk(victim);
  victim.stop();
  run_until(kSettlesWithin, [&] { return victim.is_on() ? "the node still runs" : ""; });
  const std::string path = fmt::format("/data/group-{}/{}/{:020}.log", group.value, partition.text(), 0);
  const auto sound = victim.store().read_view(path);
  victim.boot();
  if (!ok() || !sound) return;  // the replica had no record yet
  victim.die(false);
  const std::uint64_t kind = random_.below(3);
  if (kind == 0) victim.store().flip_bit(path, kBatchHeaderSize + 2, 0);
  if (kind == 1) victim.store().put_file(path, ByteSpan(*sound).first(kBatchHeaderSize));
  if (kind == 2) victim.remove_file(path);
  victim.boot();
  if (!ok()) return;
  const Shard& shard = victim.life()->shard(group.value % victim.life()->shard_count());
  run_until(kSettlesWithin, [&] {
    const bool leads = victim.life()->replica(group).ready() && victim.serves();
    return leads || shard.damage_stats().found > 0 ? "" : "the node does not get its group back";
  });
  expect_service();
  run_until(kSettlesWithin,
            [&] { return shard.damage_stats().repaired > 0 ? health_of_all() : "the segment is not repaired"; });
}

void NodesWorld::break_link(Machine& one, Machine& other) {
  random_.one_in(3) ? network_.block_one_way(one.owner(), other.owner()) : network_.block(one.owner(), other.owner());
  const SteadyTime broken = scheduler_.now();
  expect_fault(one.id() < other.id() ? one : other, "link_broken");
  run_until(broken + kServesWithin - scheduler_.now(), [this] { return leaderless(); });
  network_.unblock(one.owner(), other.owner());
}

/// Each start raises the terms of the copy.
void NodesWorld::start_old_copy(Machine& first) {
  die(first);
  first.swap_early_copy();
  for (std::uint64_t starts = random_.below(20); starts > 0; --starts) {
    first.boot();
    first.die(false);
  }
  first.boot();
  run_until(kServesWithin, [&] { return first.is_on() ? "the old copy still runs" : ""; });
  expect_service();
  first.die(false);
  first.swap_early_copy();
  first.boot();
}

// ---- Checks ----

void NodesWorld::expect_service() {
  users_->probe();
  run_until(kServesWithin, [this] { return users_->probes() ? "some partition is not served" : ""; });
}

void NodesWorld::expect_fault(const Machine& victim, std::string_view code) {
  const SteadyTime shown = scheduler_.now();
  expect_service();
  run_until(shown + kServesWithin - scheduler_.now(), [&] { return unnamed(victim.id(), code); });
}

std::string NodesWorld::unnamed(NodeId node, std::string_view code) const {
  for (const Machine* const asked : running()) {
    const ClusterHealth health = health_at(*asked);
    const auto is_it = [&](const ClusterHealth::Fault& fault) { return fault.node == node && fault.code == code; };
    if (health.whole || std::ranges::none_of(health.faults, is_it))
      return fmt::format("the status of node {} lacks {} of node {}", asked->id().value, code, node.value);
  }
  return {};
}

bool NodesWorld::may_one_die() const {
  return std::ranges::any_of(
      running(), [](const Machine* node) { return node->serves() && health_at(*node).without_failover == 0; });
}

/// Takes the place of a storm, so the status is tested while nodes join, leave and catch up.
void NodesWorld::kill_whenever_allowed() {
  for (int kills = 0; kills < 3 && ok(); ++kills) {
    for (const SteadyTime noticed = scheduler_.now() + kDeathShowsWithin; scheduler_.now() < noticed;) step();
    revives_ = true;
    kill_when_allowed();
  }
  revives_ = true;
}

void NodesWorld::recover_survivor() {
  to_remove_ = to_drain_ = {};
  const std::vector<Machine*> nodes = running();
  Machine& survivor = *nodes[random_.below(nodes.size())];
  const auto before = survivor.life()->api(0).cluster().groups();
  for (Machine* const node : nodes) die(*node);
  survivor.recover();
  survivor.boot();
  run_until(kSettlesWithin, [&] { return survivor.serves() ? "" : "the survivor does not serve"; });
  if (!ok()) return;
  const ClusterView& view = survivor.life()->api(0).cluster();
  if (view.node_rows().size() != 1) violate("the survivor knows other nodes");
  for (const auto& [group, was] : before)
    if (const Replica* const replica = survivor.life()->find_replica(group);
        replica == nullptr || replica->log().term() < was.term.plus(86'400))
      violate("a term of the lost nodes may come again");
  users_->expect_mended_position();
  users_->check_everything();
  expect_service();
  run_until(kSettlesWithin, [this] { return users_->waits_for(); });
  check_shared_workload();
}

void NodesWorld::kill_when_allowed() {
  run_until(kSettlesWithin, [this] { return may_one_die() && users_->first_partition() ? "" : "no node may die"; });
  revives_ = false;
  const std::vector<Machine*> nodes = running();
  die(*nodes[random_.below(nodes.size())]);
  expect_service();
}

}  // namespace sluice::broker::sim
