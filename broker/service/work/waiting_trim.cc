#include "broker/service/work/waiting_trim.h"

#include <algorithm>
#include <utility>

#include "broker/group/queue_machine.h"
#include "broker/group/replica.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/spool/spool.h"
#include "broker/service/work/queue_leaders.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

constexpr Millis kTrimPollsEvery{20}, kTrimWaitsForMove{2'000}, kHeldTrimPollsEvery{200};
/// Of a shard. A transaction may last an hour, and clients repeat their trims meanwhile.
constexpr std::size_t kMostHeldTrims = 1'000;

struct WaitingTrim {
  PartitionId partition;
  Offset before;
  UniqueFunction<void(const Result<void>&)> done;
  Offset read_below{-1}, saved_below{-1};
  SteadyTime gives_up{0};
};

void await_saved_jobs(ServiceContext& context, WaitingTrim trim);

/// A partition that damage has stopped may need this trim before the transaction can end.
bool is_held_by_transaction(const Partition& partition, const std::vector<QueueLeader*>& leaders, Offset before) {
  return !partition.failed && partition.state.last_stable_offset() < std::min(before, partition.state.end_offset()) &&
         std::ranges::any_of(
             leaders,
             [before](const QueueLeader* leader) {
               return leader->state().rules.isolation == Isolation::read_committed && leader->state().next < before;
             });
}

void await_transaction(ServiceContext& context, WaitingTrim trim) {
  std::size_t& held = context.service<QueueLeaders>().held_trims();
  if (held >= kMostHeldTrims)
    return trim.done(fail(Errc::busy,
                          "an open transaction holds back jobs of a queue, and too many trims wait already; retry when "
                          "`sluice transaction list` no longer shows it"));
  ++held;
  trim.gives_up = context.clock.steady() + kTrimWaitsForMove;
  context.clock.call_after(kHeldTrimPollsEvery, [&context, trim = std::move(trim)]() mutable {
    --context.service<QueueLeaders>().held_trims();
    await_saved_jobs(context, std::move(trim));
  });
}

void await_saved_jobs(ServiceContext& context, WaitingTrim trim) {
  const std::vector<QueueLeader*> leaders = context.service<QueueLeaders>().in(trim.partition);
  if (leaders.empty() || leaders.front()->replica()->lacks_room()) return trim.done({});
  Replica& replica = *leaders.front()->replica();
  Offset read = trim.before;
  for (QueueLeader* const leader : leaders) read = std::min(read, leader->read_for_trim(trim.before));
  const Partition& partition = *replica.find(trim.partition);
  const Offset start = std::min(partition.state.start_offset(), read);
  const Offset first = replica.queues().first_job_for_spool(trim.partition, {start, read});
  if (read > trim.read_below || first > trim.saved_below) {
    trim.read_below = std::max(trim.read_below, read);
    trim.saved_below = std::max(trim.saved_below, first);
    trim.gives_up = context.clock.steady() + kTrimWaitsForMove;
  }
  if (first != trim.before && context.draining)
    return trim.done(fail(Errc::not_leader, "this node stops before the queues have saved their jobs; retry"));
  const bool is_held = is_held_by_transaction(partition, leaders, trim.before);
  if (first == trim.before || (!is_held && context.clock.steady() >= trim.gives_up)) return trim.done({});
  for (QueueLeader* const leader : leaders) leader->spool().free_below(trim.before);
  if (is_held) return await_transaction(context, std::move(trim));
  context.clock.call_after(
      kTrimPollsEvery, [&context, trim = std::move(trim)]() mutable { await_saved_jobs(context, std::move(trim)); });
}

/// The offset is in the note of the expired jobs, whose reason belongs to JobProgress.
Offset last_trim_of(const QueueState* queue) { return queue->tally(JobEvent::expired).last.offset; }

}  // namespace

void save_jobs_from_trim(ServiceContext& context, const PartitionId& partition, Offset before,
                         UniqueFunction<void(const Result<void>&)> done) {
  const std::vector<QueueLeader*> leaders = context.service<QueueLeaders>().in(partition);
  if (leaders.empty() || leaders.front()->replica()->lacks_room()) return done({});
  // A leader of an earlier release would ignore the offset, so the trim could take effect much later.
  if (check_formats(context, kSpoolFormats, Errc::unsupported, "stored trims"))
    for (QueueLeader* const leader : leaders)
      if (std::max(leader->state().next, last_trim_of(&leader->state())) < before)
        leader->board().note(JobEvent::expired,
                             {.offset = before, .reason = leader->state().tally(JobEvent::expired).last.reason});
  // The boards may have delayed jobs that are not applied yet. One commit covers all queues of the Raft group.
  leaders.front()->commit(
      [&context, trim = WaitingTrim{partition, before, std::move(done)}](const Result<void>&) mutable {
        context.defer([&context, trim = std::move(trim)]() mutable { await_saved_jobs(context, std::move(trim)); });
      });
}

void resume_trim(ServiceContext& context, Replica& replica, const QueueState& queue) {
  const Offset before = last_trim_of(&queue);
  const PartitionId partition = queue.partition;
  if (before <= replica.find(partition)->state.start_offset()) return;
  // One queue resumes it for all.
  if (std::ranges::max(replica.queues().in(partition), {}, last_trim_of) != &queue) return;
  context.defer([&context, group = replica.group(), partition, before] {
    save_jobs_from_trim(context, partition, before, [&context, group, partition, before](const Result<void>& saved) {
      if (Replica* const leading = context.shard->replica(group); saved && leading != nullptr && leading->ready())
        leading->delete_records(partition, before, [](const Result<Offset>&) {});
    });
  });
}

}  // namespace sluice::broker
