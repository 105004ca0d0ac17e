#include "tests/sim/transactions/commit_steps.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "broker/core/transactions/transaction_row.h"

namespace sluice::broker::sim::txn {
namespace {

enum CommitStep : std::size_t { kAsked, kDecided, kPartlyMarked, kMarked, kComplete };

const Partition* at_leader(Wire& wire, const Address& address) {
  NodeLife* const leader = wire.leader_of(address, Manner::current);
  return leader == nullptr ? nullptr : replica_on(*leader, address).partition;
}

bool has_marker(const Partition* partition, ProducerId producer) {
  std::vector<PartitionProducer> found;
  if (partition != nullptr) partition->state.describe_producers(producer, 1, found);
  return !found.empty() && found.front().transaction_start.value < 0;
}

std::optional<TransactionRow> applied_row(Wire& wire, std::string_view id) {
  const Partition* const rows = at_leader(wire, coordinator_of(id));
  const auto record = rows == nullptr ? std::nullopt : rows->latest->find(id);
  return record ? std::optional(decode_transaction(record->value).value()) : std::nullopt;
}

CommitStep step_of(Wire& wire, const Commit& commit, std::int64_t number) {
  const auto row = applied_row(wire, commit.author.id);
  if (row && (row->number > number || !is_open(row->state))) return kComplete;
  if (!row || row->state == TransactionState::ongoing) return kAsked;
  const auto marked = std::ranges::count_if(commit.partitions, [&](const Address& address) {
    return has_marker(at_leader(wire, address), commit.author.producer);
  });
  return marked == 0 ? kDecided : marked < std::ssize(commit.partitions) ? kPartlyMarked : kMarked;
}

}  // namespace

NodeLife* run_into_commit(SimScheduler& scheduler, Scene& scene, std::string_view id) {
  const auto runs_on = [&, end = scheduler.now() + Millis(300)] {
    return scheduler.now() < end && scheduler.run_next();
  };
  std::optional<Commit> commit;
  scene.on_commit = [&](Commit begun) {
    if (begun.author.id == id) commit = std::move(begun);
  };
  while (!commit && runs_on()) {
  }
  scene.on_commit = {};
  const auto row = applied_row(scene.wire, id);
  if (!commit || !row) return nullptr;
  for (const std::size_t wanted = scene.random.below(kCommitSteps.size());
       step_of(scene.wire, *commit, row->number) < wanted;)
    if (!runs_on()) return nullptr;
  for (std::uint64_t more = scene.random.one_in(2) ? scene.random.below(8) : 0; more > 0; --more) runs_on();
  ++scene.counts[kCommitSteps[step_of(scene.wire, *commit, row->number)]];
  const Address& partition = commit->partitions[scene.random.below(commit->partitions.size())];
  return scene.wire.leader_of(scene.random.one_in(4) ? partition : coordinator_of(id), Manner::current);
}

}  // namespace sluice::broker::sim::txn
