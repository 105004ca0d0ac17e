#include "broker/service/spool/spool_sweeper.h"

#include <algorithm>

#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kSweptAtOnce = 512;
constexpr std::size_t kSweptPageBytes = 256U << 10;
}  // namespace

void SpoolSweeper::tick() {
  if (std::exchange(busy_, true)) return;
  drop_missing();
  const std::int64_t retention_ms = site_.partition().settings().retention_ms;
  if (site_.state().keeps() || retention_ms < 0 || !site_.context.shard->trusts_clock()) return advance_start();
  expire(site_.now_ms() - retention_ms);
}

/// A copy of a group lacks the part of the spool that its source has deleted since the checkpoint. If the copy is recovered
/// before it has caught up, its state still names those jobs.
void SpoolSweeper::drop_missing() {
  const Offset start = site_.spool() == nullptr ? Offset(INT64_MAX) : site_.spool()->log->start_offset();
  JobBoard& board = site_.board();
  std::uint64_t lost = 0;
  Offset last;
  for (std::size_t steps = 0; steps < kSweptAtOnce && site_.oldest_place().value_or(start) < start; ++steps) {
    if (const SpoolRun* const run = site_.state().runs.at(*site_.oldest_place())) {
      SpoolRun rest = *run;
      rest.jobs = run->last < start ? 0 : static_cast<std::uint32_t>(run->last.next().value - start.value);
      lost += run->jobs - rest.jobs;
      last = run->head;
      board.edit_runs(encode_runs({&rest, 1}));
    } else {
      last = board.index().places.begin()->second;
      lost += board.erase(range_of(last));
    }
  }
  if (lost == 0) return;
  log_warn("queue {:?} has lost {} jobs, which this replica's spool lacks", site_.state().name, lost);
  board.count_lost(lost, last, site_.now_ms());
  site_.commit([] {});
}

void SpoolSweeper::expire(std::int64_t died_by_ms) {
  JobBoard& board = site_.board();
  const std::set<DueOrder>& open = board.index().dead;
  std::uint64_t expired = 0;
  for (std::size_t steps = 0; steps < kSweptAtOnce && !open.empty() && open.begin()->first <= died_by_ms; ++steps) {
    const Offset first = open.begin()->second;
    expired += board.erase({first, board.jobs().from(first)->second.to});
  }
  const std::vector<SpoolRun> runs = site_.state().runs.earliest(true, died_by_ms, kSweptAtOnce);
  std::vector<SpoolRun> edit;
  for (const SpoolRun& run : runs) {
    if (run.last_due_ms > died_by_ms) continue;
    expired += run.jobs;
    edit.push_back(run.removed());
  }
  if (expired == 0) return runs.empty() ? advance_start() : expire_head(runs.front(), died_by_ms);
  board.edit_runs(encode_runs(edit));
  board.count(JobEvent::expired, expired);
  site_.commit([this, died_by_ms] { expire(died_by_ms); });
}

void SpoolSweeper::expire_head(const SpoolRun& run, std::int64_t died_by_ms) {
  read_page(site_, {run.next(), run.last, kSweptPageBytes}, [this, run, died_by_ms](const Result<SpoolPage>& page) {
    if (!page || !site_.state().runs.contains(run)) return advance_start();
    const auto younger = std::ranges::upper_bound(page->jobs, died_by_ms, {}, &SpooledJob::due_ms);
    const SpoolRun rest = run_behind(run, page->jobs, static_cast<std::size_t>(younger - page->jobs.begin()));
    site_.board().edit_runs(encode_runs({&rest, 1}));
    site_.board().count(JobEvent::expired, run.jobs - rest.jobs);
    site_.commit([this, died_by_ms] { expire(died_by_ms); });
  });
}

void SpoolSweeper::advance_start() {
  busy_ = false;
  const Partition* const spool = site_.spool();
  if (spool == nullptr) return;
  const Offset end = spool->state.end_offset();
  const Offset start = std::min({end, site_.oldest_place().value_or(end), site_.move_begins_at.value_or(end)});
  if (start <= spool->state.start_offset()) return;
  busy_ = true;
  // The board is ahead of the log, and the next leader may not get its last changes.
  site_.commit([this, start] {
    site_.replica().submit(AdvanceStartCommand{*site_.state().spool, start},
                           site_.guarded([this](const Result<std::uint64_t>&) { busy_ = false; }));
  });
}

}  // namespace sluice::broker
