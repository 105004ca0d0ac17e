// The short plot of NodesWorld. Only the clients of transactions run, and the faults aim at them.
#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "protocol/base/log.h"
#include "tests/sim/nodes/nodes_world.h"

namespace sluice::broker::sim {
namespace {

constexpr Nanos kEndsWithin = std::chrono::seconds(15);

LocalPartition table_on(const Machine& machine) {
  return txn::replica_on(*machine.life(), txn::kAddresses[txn::kTable]);
}

}  // namespace

void NodesWorld::play_transactions() {
  settings_.journal_file_bytes = 64U << 10;
  settings_.journal_capacity_bytes = 256U << 10;
  for (int nodes = 0; nodes < 3; ++nodes) {
    add_machine();
    machines_.front()->invite();
    run_until(kEndsWithin,
              [this] { return machines_.front()->accepts_nodes() ? "" : "the first node does not invite"; });
  }
  make_whole();
  transactions_->begin();
  run_until(kEndsWithin, [this] { return transactions_->has_begun() ? "" : transactions_->waits_for(); });
  run_for(up_to(Millis(500)));
  for (int acts = 0; acts < 2 && ok(); ++acts) {
    switch (random_.below(6)) {
      case 0: miss_purge(); break;
      case 1: squall(); break;
      case 2: spoil_machine(); break;
      default: interrupt_commit();
    }
    make_whole();
    run_for(up_to(Millis(300)));
  }
  end_transactions();
  run_until(kEndsWithin, [this] { return inequality(); });
  check_transactions();
}

void NodesWorld::make_whole() {
  run_until(kEndsWithin, [this] {
    for (const auto& machine : machines_) machine->boot();
    return health_of_all();
  });
}

void NodesWorld::end_transactions() {
  if (!transactions_) return;
  transactions_->wind_down();
  run_until(kEndsWithin, [this] { return transactions_->waits_for(); });
}

void NodesWorld::check_transactions() {
  if (transactions_ && ok()) transactions_->check_everything();
  end_transactions();
}

// ---- Acts ----

/// A coordinator that was paused sends its markers when the writer has long gone on.
void NodesWorld::interrupt_commit() {
  const NodeLife* const involved = transactions_->run_into_commit();
  for (Machine* const node : running())
    if (node->life() == involved) random_.one_in(2) ? die(*node) : node->pause(Millis(700) + up_to(Millis(700)));
  run_for(up_to(Millis(800)));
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
  txn::Eraser& eraser = transactions_->eraser();
  Machine& absent = any_machine();
  eraser.write();
  run_until(kEndsWithin, [&] {
    const Partition* const table = table_on(absent).partition;
    return table && eraser.end() && table->state.end_offset() >= *eraser.end() ? "" : "a replica lacks the value";
  });
  log_info("---- node {} misses a purge", absent.id().value);
  random_.one_in(2) ? absent.stop() : die(absent);
  run_until(kEndsWithin, [&] { return absent.is_on() ? "the node still runs" : ""; });
  eraser.erase();
  outrun_journals();
  const auto has_purged = [&](const Machine* node) {
    const Partition* const table = table_on(*node).partition;
    return table && eraser.end() && table->log->purged_below() >= *eraser.end();
  };
  run_until(kEndsWithin,
            [&] { return std::ranges::all_of(running(), has_purged) ? "" : "the tombstone is not purged"; });
  absent.boot();
  if (ok() && random_.one_in(2)) interrupt_copy(absent);
  make_whole();
  if (ok()) read_table_at(absent);
}

/// A node that is away now needs a copy of the table's group.
void NodesWorld::outrun_journals() {
  std::vector<std::pair<const Shard*, std::uint64_t>> laps;
  for (const Machine* const node : running())
    if (const Replica* const replica = table_on(*node).replica) {
      const Shard& shard = node->life()->shard(replica->group().value % node->life()->shard_count());
      laps.emplace_back(&shard, shard.report().journal.bytes + settings_.journal_capacity_bytes);
    }
  for (const auto& lap : laps)
    run_until(kEndsWithin,
              [&] { return lap.first->report().journal.bytes > lap.second ? "" : "a journal stands still"; });
}

void NodesWorld::interrupt_copy(Machine& follower) {
  for (const SteadyTime end = scheduler_.now() + Millis(500); scheduler_.now() < end; scheduler_.run_for(Millis(1)))
    if (const Replica* const replica = table_on(follower).replica; replica != nullptr && replica->held()) break;
  scheduler_.run_for(up_to(Millis(60)));
  die(random_.one_in(3) ? any_machine() : follower);
}

void NodesWorld::read_table_at(Machine& leader) {
  run_until(kEndsWithin, [&] {
    for (const Machine* const node : running()) {
      Replica* const replica = table_on(*node).replica;
      if (replica == nullptr || !replica->ready()) continue;
      if (node == &leader) return "";
      std::ignore = replica->hand_over(leader.id());
    }
    return "the node does not get the table";
  });
  txn::View& view = transactions_->view_of_table();
  view.reload();
  run_until(kEndsWithin, [&] { return view.has_true_state() ? "" : "the view does not catch up"; });
  transactions_->count("leaders that had missed a purge");
}

}  // namespace sluice::broker::sim
