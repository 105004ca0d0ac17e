#include "broker/service/jobs/trimmed_jobs.h"

#include <algorithm>
#include <utility>

#include "broker/group/queue_machine.h"
#include "broker/service/spool/spool.h"
#include "broker/service/spool/spool_site.h"
#include "broker/service/work/queue_leaders.h"

namespace sluice::broker {
namespace {

constexpr Millis kTrimPollsEvery{20}, kTrimWaitsForMove{2'000};

struct WaitingTrim {
  PartitionId partition;
  Offset before;
  UniqueFunction<void()> done;
  Offset read_below{-1}, saved_below{-1};
  SteadyTime gives_up{0};
};

void await_saved_jobs(ServiceContext& context, WaitingTrim trim) {
  const std::vector<QueueLeader*> leaders = context.service<QueueLeaders>().in(trim.partition);
  if (leaders.empty() || context.draining || leaders.front()->replica()->lacks_room()) return trim.done();
  Replica& replica = *leaders.front()->replica();
  Offset read = trim.before;
  for (QueueLeader* const leader : leaders) read = std::min(read, leader->read_for_trim(trim.before));
  const Offset start = std::min(replica.find(trim.partition)->state.start_offset(), read);
  const Offset first = replica.queues().first_job_for_spool(trim.partition, {start, read});
  if (read > trim.read_below || first > trim.saved_below) {
    trim.read_below = std::max(trim.read_below, read);
    trim.saved_below = std::max(trim.saved_below, first);
    trim.gives_up = context.clock.steady() + kTrimWaitsForMove;
  }
  if (first == trim.before || context.clock.steady() >= trim.gives_up) return trim.done();
  for (QueueLeader* const leader : leaders) leader->spool().free_below(trim.before);
  context.clock.call_after(
      kTrimPollsEvery, [&context, trim = std::move(trim)]() mutable { await_saved_jobs(context, std::move(trim)); });
}

void count_damaged(SpoolSite& site, std::uint64_t jobs, Offset last) {
  site.board().count_lost(jobs, last, site.now_ms());
  site.may_end_command();
}

/// A running job may still be done.
void give_up_in_topic(SpoolSite& site, const LostOffsets& lost) {
  JobBoard& board = site.board();
  for (Offset from = lost.from; from < lost.to;) {
    const auto at = board.jobs().from(from);
    if (at == board.jobs().ranges().end() || at->first >= lost.to) break;
    const OffsetRange jobs{std::max(at->first, from), std::min(at->second.to, lost.to)};
    from = jobs.to;
    if (const OpenJob& job = at->second.job; !job.is_spooled() && job.state != JobState::running)
      count_damaged(site, board.erase(jobs), jobs.from);
  }
}

/// The reader counts the scanned ones. An unfinished trim lists its last ranges again, and these must not count twice.
void give_up_unread(SpoolSite& site, std::span<const LostOffsets> lost) {
  const OffsetRange counted = site.state().counted_damage();
  if (lost.empty() || (counted.from <= lost.front().from && counted.to == lost.back().to)) return;
  std::uint64_t jobs = 0;
  for (const LostOffsets& range : lost)
    jobs += size_of({std::clamp(site.state().scanned().end, range.from, range.to), range.to});
  site.board().set_counted_damage({lost.front().from, lost.back().to});
  count_damaged(site, jobs, lost.back().from);
}

/// The part keeps the run's times and offsets as bounds. Its first read corrects its head.
SpoolRun part_of_run(const SpoolRun& run, const OffsetRange& places) {
  SpoolRun part = run;
  part.last = places.to.plus(-1);
  part.jobs = static_cast<std::uint32_t>(size_of(places));
  part.bytes = run.bytes / run.jobs * part.jobs;
  if (run.kind == RunKind::blocked) part.next_due_ms += places.from.value - run.next().value;  // numbers in a line
  return part;
}

void give_up_in_spool(SpoolSite& site, const LostOffsets& lost) {
  JobBoard& board = site.board();
  const RunSet& runs = site.state().runs;
  while (runs.from(lost.from) != nullptr && runs.from(lost.from)->next() < lost.to) {
    const SpoolRun run = *runs.from(lost.from);
    std::vector<SpoolRun> edit{run.last < lost.to ? run.removed() : part_of_run(run, {lost.to, run.last.next()})};
    if (run.next() < lost.from) edit.push_back(part_of_run(run, {run.next(), lost.from}));
    board.edit_runs(encode_runs(edit));
    count_damaged(site, size_of({std::max(run.next(), lost.from), std::min(run.last.next(), lost.to)}), run.head);
  }
  std::vector<Offset> open;
  for (const auto& [place, job] : board.index().places)
    if (lost.from <= place && place < lost.to) open.push_back(job);
  for (const Offset job : open) count_damaged(site, board.erase(range_of(job)), job);
}

}  // namespace

void save_jobs_from_trim(ServiceContext& context, const PartitionId& partition, Offset before,
                         UniqueFunction<void()> done) {
  const std::vector<QueueLeader*> leaders = context.service<QueueLeaders>().in(partition);
  if (leaders.empty() || leaders.front()->replica()->lacks_room()) return done();
  // The boards may have delayed jobs that are not applied yet. One commit covers all queues of the Raft group.
  leaders.front()->commit(
      [&context, trim = WaitingTrim{partition, before, std::move(done)}](const Result<void>&) mutable {
        context.defer([&context, trim = std::move(trim)]() mutable { await_saved_jobs(context, std::move(trim)); });
      });
}

std::vector<PartitionId> logs_with_jobs(ServiceContext& context, const PartitionId& partition) {
  std::vector<PartitionId> logs{partition};
  for (const QueueLeader* const leader : context.service<QueueLeaders>().in(partition))
    if (const auto& spool = leader->state().spool) logs.push_back(*spool);
  return logs;
}

std::uint64_t spooled_jobs_at(ServiceContext& context, const PartitionId& partition, const PartitionId& log,
                              std::span<const LostOffsets> lost) {
  std::uint64_t jobs = 0;
  for (QueueLeader* const leader : context.service<QueueLeaders>().in(partition)) {
    if (log != leader->state().spool) continue;
    const RunSet& runs = leader->state().runs;
    for (const auto& [from, to] : lost) {
      for (const SpoolRun* run = runs.from(from); run != nullptr && run->next() < to; run = runs.from(run->last.next()))
        jobs += size_of({std::max(run->next(), from), std::min(run->last.next(), to)});
      for (const auto& [place, job] : leader->board().index().places) jobs += from <= place && place < to ? 1 : 0;
    }
  }
  return jobs;
}

void give_up_damaged_jobs(ServiceContext& context, const PartitionId& partition, const PartitionId& log,
                          std::span<const LostOffsets> lost, UniqueFunction<void(const Result<void>&)> done) {
  const std::vector<QueueLeader*> leaders = context.service<QueueLeaders>().in(partition);
  if (leaders.empty()) return done({});
  for (QueueLeader* const leader : leaders) {
    for (const LostOffsets& range : lost) {
      if (log == partition) give_up_in_topic(leader->spool().site(), range);
      if (log == leader->state().spool) give_up_in_spool(leader->spool().site(), range);
    }
    if (log == partition) give_up_unread(leader->spool().site(), lost);
    leader->wake();
  }
  leaders.front()->commit(std::move(done));
}

}  // namespace sluice::broker
