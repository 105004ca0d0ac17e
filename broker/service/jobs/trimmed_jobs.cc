#include "broker/service/jobs/trimmed_jobs.h"

#include <algorithm>
#include <utility>

#include "broker/service/spool/lost_places.h"
#include "broker/service/spool/spool.h"
#include "broker/service/work/queue_leaders.h"

namespace sluice::broker {
namespace {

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

}  // namespace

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
      if (log == leader->state().spool) give_up_places(leader->spool().site(), {range.from, range.to});
    }
    if (log == partition) give_up_unread(leader->spool().site(), lost);
    leader->wake();
  }
  leaders.front()->commit(std::move(done));
}

}  // namespace sluice::broker
