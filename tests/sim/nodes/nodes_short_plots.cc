// The short plots of NodesWorld. Only the clients of transactions or of queues run, and the faults aim at them.
#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/core/queues/spool_id.h"
#include "protocol/base/log.h"
#include "tests/sim/nodes/nodes_world.h"
#include "tests/sim/queues/workload.h"
#include "tests/sim/transactions/workload.h"

namespace sluice::broker::sim {
namespace {

constexpr Address kTableAddress = txn::kAddresses[txn::kTable];

LocalPartition replica_at(const Machine& machine, const Address& address) {
  return replica_on(*machine.life(), address);
}

const Shard& shard_of(const Machine& machine, const Replica& replica) {
  return machine.life()->shard(replica.group().value % machine.life()->shard_count());
}

}  // namespace

void NodesWorld::play_short_plot() {
  settings_.journal_file_bytes = 64U << 10;
  settings_.journal_capacity_bytes = 256U << 10;
  for (int nodes = 0; nodes < 3; ++nodes) {
    add_machine().boot();
    machines_.front()->invite();
    run_until(kEndsWithin,
              [this] { return machines_.front()->accepts_nodes() ? "" : "the first node does not invite"; });
  }
  make_whole();
  shared_->begin();
  run_until(kEndsWithin, [this] { return shared_->has_begun() ? "" : shared_->waits_for(); });
  run_for(up_to(Millis(500)));
  for (int acts = 0; acts < 2 && ok(); ++acts) {
    switch (random_.below(6)) {
      case 0: has_queues() ? miss_moves() : miss_purge(); break;
      case 1: squall(); break;
      case 2: spoil_machine(); break;
      default: hit_weak_moment();
    }
    make_whole();
    run_for(up_to(Millis(300)));
  }
  end_shared_workload();
  run_until(kEndsWithin, [this] { return inequality(); });
  check_shared_workload();
}

void NodesWorld::make_whole() {
  run_until(kEndsWithin, [this] {
    for (const auto& machine : machines_) machine->boot();
    return health_of_all();
  });
}

// ---- Acts ----

/// A node that was paused sends its markers or its jobs when the others have long gone on.
void NodesWorld::hit_weak_moment() {
  const NodeLife* const involved = shared_->run_to_weak_moment();
  for (Machine* const node : running()) {
    if (node->life() != involved) continue;
    if (has_queues() && random_.one_in(3)) return isolate(*node);
    random_.one_in(2) ? die(*node) : node->pause(Millis(700) + up_to(Millis(700)));
  }
  run_for(up_to(Millis(800)));
}

/// Only clients reach the node. It may not know yet that it is deposed.
void NodesWorld::isolate(Machine& leader) {
  for (const Machine* const other : running())
    if (other != &leader) network_.block(leader.owner(), other->owner());
  if (random_.one_in(2)) leader.pause(up_to(Millis(800)));
  run_for(Millis(500) + up_to(Millis(700)));
  for (const Machine* const other : running()) network_.unblock(leader.owner(), other->owner());
}

void NodesWorld::squall() {
  for (int troubles = 0; troubles < 3; ++troubles) {
    trouble();
    run_for(up_to(Millis(500)));
  }
}

void NodesWorld::spoil_machine() {
  Machine& victim = any_machine();
  switch (random_.below(3)) {
    case 0: victim.store().stall(random_.one_in(2) ? "" : ".log", up_to(Millis(1'500))); break;
    case 1: victim.store().set_capacity(victim.store().used_bytes()); break;
    default: victim.set_wall_skew(std::chrono::minutes(random_.one_in(2) ? 2 : -2));
  }
  run_for(up_to(Millis(1'500)));
  for (const char* const paths : {"", ".log"}) victim.store().stall(paths, Nanos(0));
  victim.store().set_capacity(0);
  victim.set_wall_skew(Millis(0));
}

/// A node has a value and an open transaction. It is away while the others purge their tombstone and abort marker.
/// Then it leads.
void NodesWorld::miss_purge() {
  auto& transactions = static_cast<txn::Workload&>(*shared_);
  txn::Eraser& eraser = transactions.eraser();
  Machine& absent = any_machine();
  eraser.write();
  run_until(kEndsWithin, [&] {
    const Partition* const table = replica_at(absent, kTableAddress).partition;
    return table && eraser.end() && table->state.end_offset() >= *eraser.end() ? "" : "a replica lacks the value";
  });
  log_info("---- node {} misses a purge", absent.id().value);
  switch_off(absent);
  eraser.erase();
  outrun_journals(kTableAddress);
  const auto has_purged = [&](const Machine* node) {
    const Partition* const table = replica_at(*node, kTableAddress).partition;
    return table && eraser.end() && table->log->purged_below() >= *eraser.end();
  };
  run_until(kEndsWithin,
            [&] { return std::ranges::all_of(running(), has_purged) ? "" : "the tombstone is not purged"; });
  return_and_lead(absent, kTableAddress);
  txn::View& view = transactions.view_of_table();
  view.reload();
  run_until(kEndsWithin, [&] { return view.has_true_state() ? "" : "the view does not catch up"; });
  ++shared_->stage().counts["leaders that had missed a purge"];
}

/// A node is away while jobs enter and leave a spool. Then it gets a copy, and leads.
void NodesWorld::miss_moves() {
  Machine& absent = any_machine();
  log_info("---- node {} misses moves", absent.id().value);
  switch_off(absent);
  outrun_journals(queues::kFirstAddress);
  return_and_lead(absent, queues::kFirstAddress);
  if (!ok()) return;
  const Replica& replica = *replica_at(absent, queues::kFirstAddress).replica;
  if (shard_of(absent, replica).report().counters.copies > 0 &&
      std::ranges::any_of(replica.partitions(), [](const auto& partition) { return is_spool(partition.first); }))
    ++shared_->stage().counts["leaders with a copied spool"];
}

/// A node that is away now needs a copy of the partition's group.
void NodesWorld::outrun_journals(const Address& address) {
  std::vector<std::pair<const Shard*, std::uint64_t>> laps;
  for (const Machine* const node : running())
    if (const Replica* const replica = replica_at(*node, address).replica) {
      const Shard& shard = shard_of(*node, *replica);
      laps.emplace_back(&shard, shard.report().journal.bytes + settings_.journal_capacity_bytes);
    }
  for (const auto& lap : laps)
    run_until(kEndsWithin,
              [&] { return lap.first->report().journal.bytes > lap.second ? "" : "a journal stands still"; });
}

void NodesWorld::interrupt_copy(Machine& follower, const Address& address) {
  for (const SteadyTime end = scheduler_.now() + Millis(500); scheduler_.now() < end; scheduler_.run_for(Millis(1)))
    if (const Replica* const replica = replica_at(follower, address).replica; replica != nullptr && replica->held())
      break;
  scheduler_.run_for(up_to(Millis(60)));
  die(random_.one_in(3) ? any_machine() : follower);
}

void NodesWorld::return_and_lead(Machine& absent, const Address& address) {
  absent.boot();
  if (ok() && random_.one_in(2)) interrupt_copy(absent, address);
  make_whole();
  run_until(kEndsWithin, [&] {
    for (const Machine* const node : running()) {
      Replica* const replica = replica_at(*node, address).replica;
      if (replica == nullptr || !replica->ready()) continue;
      if (node == &absent) return "";
      std::ignore = replica->hand_over(absent.id());
    }
    return "the node does not get the partition";
  });
}

}  // namespace sluice::broker::sim
