#include "broker/group/replica_context.h"

#include <algorithm>

#include "broker/group/capture.h"
#include "broker/group/group_log.h"
#include "broker/group/outstanding_trims.h"
#include "protocol/base/log.h"

namespace sluice::broker {

bool ReplicaContext::journal_is_shared() const {
  constexpr Nanos kSharedFor = std::chrono::milliseconds(20);
  return journal_shared > SteadyTime(0) && clock.steady() < journal_shared + kSharedFor;
}

bool GroupShared::ready() const { return !stopped && !closed && log.ready(); }

bool GroupShared::is_newest_leader() const {
  // A leader that hands over takes no entries, and its successor may have acknowledged some already.
  if (!ready() || (log.replicated() && !log.takes(0))) return false;
  // Other nodes may have the default election timeout, whatever this one has.
  const Millis timeout(std::min(context.raft_options.election_timeout_ms, RaftOptions().election_timeout_ms));
  const GroupReplicas replicas = log.replicas(timeout / 2);
  // The answers that a leader reads after a pause may be as old as the pause.
  const auto resumed = log.raft().resumed_at();
  if (replicas.voters.size() > 1 && resumed && context.clock.steady() < *resumed + timeout) return false;
  const auto is_in_sync = [&](NodeId node) { return std::ranges::binary_search(replicas.in_sync, node); };
  return 2 * std::ranges::count_if(replicas.voters, is_in_sync) > std::ssize(replicas.voters);
}

void GroupShared::before_change(Partition& partition) const {
  if (capture) capture->before_change(partition);
}

bool GroupShared::much_captured_early() const {
  constexpr std::size_t kMostCapturedEarly = 4U << 20;
  return capture && capture->early_bytes() > kMostCapturedEarly;
}

std::unique_ptr<storage::PartitionLog> GroupShared::make_log(const PartitionId& partition,
                                                             const TopicSettings& settings) {
  storage::LogOptions options = context.log_options;
  options.segment_bytes = settings.segment_bytes;
  options.segment_ms = settings.segment_ms;
  // The loss of old records stops only their partition. Its new records are acknowledged, so they still need a segment.
  options.outlives_loss = [this, partition](const Error& loss) {
    if (may_have_outstanding_trims(log))
      log_info("{}; that counts as damage unless a trim or a deletion follows", loss.message);
    else
      read_failed(partition, loss);
    return true;
  };
  return std::make_unique<storage::PartitionLog>(context.files, directory + "/" + partition.text(), options);
}

Error GroupShared::read_failed(const PartitionId& partition, Error why) {
  Partition* const damaged = find(partition);
  if (damaged == nullptr || !damaged->log || (why.code != Errc::corrupt && why.code != Errc::io_error)) return why;
  if (!std::exchange(damaged->failed, true)) {
    log_error("{} stops serving: {}", context.observer.text_of(partition), why.message);
    ++context.counters.stopped_partitions;
    damaged_partitions.insert(partition);
    damaged_at = context.clock.steady();
  }
  return log.replicated() ? damage_error(partition) : std::move(why);
}

/// Clients look for another leader while the group is handed over. If nobody takes it, they get the cause.
Error GroupShared::damage_error(const PartitionId& partition) const {
  constexpr Nanos kHandedOverWithin = std::chrono::seconds(3);
  const SteadyTime since = std::max<SteadyTime>(damaged_at, log.led_since());
  const bool moves = log.replicated() && context.clock.steady() - since < kHandedOverWithin;
  return {moves ? Errc::not_leader : Errc::io_error,
          "partition " + partition.text() + " stopped serving after a disk error; see the broker's log",
          moves ? nullptr : base::shared({base::Cause::damaged_partition})};
}

}  // namespace sluice::broker
