#include "broker/service/jobs/trim.h"

#include <fmt/format.h>

#include "broker/group/replica.h"
#include "broker/service/ask_leaders.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/jobs/trimmed_jobs.h"
#include "broker/service/records/part_questions.h"
#include "broker/service/work/waiting_trim.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// `log` is the partition or one of its spools. The places of a spool mean nothing to a client, so they are left out.
DeleteRecordsResult damage_at_leader(ServiceContext& owner, const PartitionRoute& to, const PartitionId& log,
                                     DamageRequest request) {
  auto report = owner.shard->damage_of(to.group, log, request);
  if (!report) return {std::move(report.error())};
  report->spooled_jobs = spooled_jobs_at(owner, to.id, log, report->lost);
  if (log != to.id) report->lost.clear();
  return {std::nullopt, Offset(-1), std::move(*report)};
}

/// Returns the partition itself if all is sound.
PartitionId first_damaged_log(ServiceContext& owner, const PartitionRoute& to) {
  for (const PartitionId& log : logs_with_jobs(owner, to.id))
    if (damage_at_leader(owner, to, log, DamageRequest::list).damage.state != DamageState::sound) return log;
  return to.id;
}

/// The queues count their jobs first, so that a crash hides no loss.
void trim_damaged_log(ServiceContext& owner, const PartitionRoute& to, const PartitionId& log,
                      UniqueFunction<void(DeleteRecordsResult)> done) {
  const auto lost_now = [&owner, to, log] {
    return owner.shard->damage_of(to.group, log, DamageRequest::list).value_or(DamageReport()).lost;
  };
  const std::vector<LostOffsets> lost = lost_now();
  give_up_damaged_jobs(owner, to.id, log, lost,
                       [&owner, to, log, lost, lost_now, done = std::move(done)](const Result<void>& counted) mutable {
                         if (!counted) return done({counted.error()});
                         if (lost_now() != lost) return done({std::nullopt, Offset(-1), {DamageState::healing}});
                         done(damage_at_leader(owner, to, log, DamageRequest::trim));
                       });
}

/// It also serves compacted topics and the broker's own, because it drops only records that nobody can read.
void remove_damaged(ServiceContext& owner, const PartitionRoute& to, const DeleteRecordsPart& part,
                    UniqueFunction<void(DeleteRecordsResult)> done) {
  constexpr std::string_view kFeature = "repairs of damaged segments";
  if (auto allowed = check_formats(owner, kRepairFormats, Errc::unsupported, kFeature); !allowed)
    return done({std::move(allowed.error())});
  if (is_led_elsewhere(owner, to.group)) return forward_part(owner, to, part, std::move(done));
  const PartitionId log = first_damaged_log(owner, to);
  DeleteRecordsResult listed = damage_at_leader(owner, to, log, DamageRequest::list);
  for (const PartitionId& other : logs_with_jobs(owner, to.id))
    if (other != log)
      listed.damage.spooled_jobs += damage_at_leader(owner, to, other, DamageRequest::list).damage.spooled_jobs;
  if (part.damaged == DamageRequest::list || listed.damage.state != DamageState::needs_trim)
    return done(std::move(listed));
  allow_formats(owner, kRepairFormats, Errc::unsupported, kFeature,
                [&owner, to, log, done = std::move(done)](const Result<void>& allowed) mutable {
                  allowed ? trim_damaged_log(owner, to, log, std::move(done)) : done({allowed.error()});
                });
}

/// A partition that damage has stopped may lose its oldest records, too. That can remove the damage.
Result<LocalPartition> partition_to_trim(Shard& shard, const PartitionRoute& to) {
  Replica* const replica = shard.replica(to.group);
  Partition* const partition = replica != nullptr && replica->ready() ? replica->find(to.id) : nullptr;
  if (partition != nullptr && partition->failed) return LocalPartition{replica, partition, LeaderEpoch(-1)};
  return local_partition(shard, to.group, to.id);
}

void move_start(ServiceContext& owner, const PartitionRoute& to, Offset before,
                UniqueFunction<void(DeleteRecordsResult)> done) {
  const auto local = partition_to_trim(*owner.shard, to);
  if (!local) return done({local.error()});
  local->replica->delete_records(to.id, before, [done = std::move(done)](Result<Offset> start) mutable {
    DeleteRecordsResult moved;
    if (start)
      moved.log_start_offset = *start;
    else
      moved.error = start.error();
    done(std::move(moved));
  });
}

void remove_local(ServiceContext& owner, const PartitionRoute& to, const DeleteRecordsPart& part,
                  UniqueFunction<void(DeleteRecordsResult)> done) {
  if (part.damaged != DamageRequest::none) return remove_damaged(owner, to, part, std::move(done));
  DeleteRecordsResult result;
  const auto refuse = [&](Error error) {
    result.error = std::move(error);
    done(std::move(result));
  };
  if (to.internal) return refuse({Errc::invalid_topic, "records of the broker's own topics can't be deleted"});
  if (is_led_elsewhere(owner, to.group)) return forward_part(owner, to, part, std::move(done));
  const auto local = partition_to_trim(*owner.shard, to);
  if (!local) return refuse(local.error());
  const PartitionState& state = local->partition->state;
  if (!state.settings().deletes())
    return refuse({Errc::against_policy,
                   "the topic has cleanup.policy=compact, which keeps the last record of each key; write a tombstone "
                   "to delete a key, or set cleanup.policy=compact,delete"});
  const Offset end = state.end_offset();
  const Offset before = part.before.value_or(end);
  if (before < Offset(0) || before > end)
    return refuse({Errc::offset_out_of_range,
                   fmt::format("records before offset {} can't be deleted: {} has offsets from {} to {}", before.value,
                               to.id.text(), state.start_offset().value, end.value)});
  if (before <= state.start_offset()) {
    result.log_start_offset = state.start_offset();
    return done(std::move(result));
  }
  save_jobs_from_trim(owner, to.id, before,
                      [&owner, to, before, done = std::move(done)](const Result<void>& saved) mutable {
                        saved ? move_start(owner, to, before, std::move(done)) : done({saved.error()});
                      });
}

}  // namespace

void trim_partitions(ServiceContext& context, std::vector<DeleteRecordsPart> parts, Millis limit,
                     UniqueFunction<void(std::vector<DeleteRecordsResult>)> done) {
  ask_leaders<DeleteRecordsPart, DeleteRecordsResult>(context, std::move(parts), limit, remove_local, std::move(done));
}

}  // namespace sluice::broker
