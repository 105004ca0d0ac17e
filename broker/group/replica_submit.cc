// Replica, the leader's side: requests become entries in the journal's flush buffer.
#include <fmt/format.h>

#include <algorithm>

#include "broker/group/queue_machine.h"
#include "broker/group/replica.h"
#include "broker/group/share_keeper.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
/// For the removals of objects while disks are full. It is small, because the leader can't see what its followers have left.
constexpr std::size_t kMostRemovalBytesWithoutRoom = 4U << 20;
}  // namespace

void Replica::produce(AppendRequest request) {
  if (group_.closed)
    return request.done(fail(Errc::not_leader, fmt::format("group {} is being recovered", group_.id.value)));
  if (!lacks_room()) {
    removal_bytes_ = 0;
  } else if (request.removes_objects && !context_.disk_exhausted && removal_bytes_ < kMostRemovalBytesWithoutRoom) {
    removal_bytes_ += request.batch.size();  // an exhausted disk has no room for the compaction that frees the space
  } else if (log_.leads()) {
    const Partition* const partition = find(request.partition);
    const Error of_others{Errc::no_space, "the disks of other replicas are full; producing goes on once there is room"};
    if (partition == nullptr || partition->log)
      return refuse(std::move(request), context_.disk_full() ? disk_full_error() : of_others);
  }
  append(std::move(request));
}

void Replica::append(AppendRequest request) {
  if (group_.stopped || log_.leader() != context_.self || !log_.leads())
    return request.done(fail(Errc::not_leader, fmt::format("group {} is not led here", group_.id.value)));
  load_bytes_ += request.batch.size() + kLoadOfBatch;
  Partition* const partition = find(request.partition);
  if (partition != nullptr && partition->memory) return memory_.add(*partition, std::move(request));
  if (partition != nullptr && partition->table_feed)
    return request.done(
        fail(Errc::invalid_topic, "a table's topic takes what is written to the table, and nothing else"));
  if (context_.reserve_spent && !request.header.control()) return refuse(std::move(request), disk_full_error());
  if (partition != nullptr && shares_->keeps(request.partition)) return shares_->add(*partition, std::move(request));
  group_.queued_bytes += request.batch.size();
  direct_.count_arrival(request.batch.size());
  appends_.push(std::move(request));
  context_.wake();
}

void Replica::append_marker(const PartitionId& id, const Marker& marker, UniqueFunction<void(Result<void>)> done) {
  // A memory topic takes no transactional batch, but a client may have added it.
  if (const Partition* const partition = find(id); partition != nullptr && partition->memory) return done({});
  const SharedBytes batch = SharedBytes::take(encode_marker(marker, group_.wall_ms()));
  append({id, *parse_batch_header(batch), batch, false,
          [done = std::move(done)](const Result<AppendResult>& result) mutable {
            done(result.map([](const AppendResult&) {}));
          }});
}

void Replica::submit(Command command, UniqueFunction<void(Result<std::uint64_t>)> done) {
  // A checkpoint may leave out a partition that is deleted behind its index. The controller repeats these commands.
  if (is_marking_before(RoundMark::Stage::taken) && mark_->delays_deletions &&
      (std::holds_alternative<DeletePartitionCommand>(command) || std::holds_alternative<DetachQueueCommand>(command)))
    return done(fail(Errc::busy, fmt::format("group {} takes a checkpoint for the archive", group_.id.value)));
  appends_.submit(std::move(command), std::move(done));
}

bool Replica::wants_to_append() const { return group_.queued_bytes > 0 || queues_->wants_to_submit(); }

bool Replica::submit_pending(std::size_t append_entries) {
  bool worked = log_.write_waiting();
  if (group_.stopped || !log_.ready() || log_.waits_for_journal()) return worked;
  if (mark_ && (!passes_mark() || log_.waits_for_journal())) return worked;
  // The changes of queues are paced like appends, because other commands need the journal's reserve.
  if (append_entries > 0 && queues_->wants_to_submit()) queues_->submit();
  worked |= appends_.submit_commands();
  for (; append_entries > 0 && appends_.submit_appends(); --append_entries) worked = true;
  return worked;
}

Result<LogIndex> Replica::change_members(const RaftConfiguration& next) {
  if (group_.stopped) return fail(Errc::not_leader, fmt::format("group {} is not led here", group_.id.value));
  return log_.change_members(next);
}

void Replica::answer_unwritten(const Error& why, bool journal) {
  if (journal || (log_.has_committed() && spill_.refused())) appends_.answer_pending(why);
  if (journal) appends_.refuse_queued(why);
}

void Replica::delete_records(const PartitionId& id, Offset before, UniqueFunction<void(Result<Offset>)> done) {
  Partition* const partition = find(id);
  if (partition == nullptr || !partition->memory) {
    // A full follower may have to drop these records before it can reach the entry (broker/shard/reclaimer.h).
    if (partition != nullptr && log_.voters_room() == VotersRoom::lacking)
      partition->trims_below = std::max(partition->trims_below, before);
    return submit(AdvanceStartCommand{id, before},
                  [this, id, done = std::move(done)](Result<std::uint64_t> start) mutable {
                    if (Partition* const untrimmed = start ? nullptr : find(id)) untrimmed->trims_below = Offset(0);
                    if (!start) return done(fail(std::move(start.error())));
                    done(Offset(static_cast<std::int64_t>(*start)));
                  });
  }
  if (!ready()) return done(fail(Errc::not_leader, fmt::format("group {} is not led here", group_.id.value)));
  partition->memory->log.advance_start(before);
  if (partition->state.apply_advance_start(before)) context_.observer.partition_changed(id, false);
  done(partition->state.start_offset());
}

}  // namespace sluice::broker
