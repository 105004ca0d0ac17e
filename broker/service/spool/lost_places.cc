#include "broker/service/spool/lost_places.h"

#include <algorithm>

namespace sluice::broker {
namespace {

/// The part keeps the run's times and offsets as bounds. Its first read corrects its head.
SpoolRun part_of_run(const SpoolRun& run, const OffsetRange& places) {
  SpoolRun part = run;
  part.last = places.to.plus(-1);
  part.jobs = static_cast<std::uint32_t>(size_of(places));
  part.bytes = run.bytes / run.jobs * part.jobs;
  if (run.kind == RunKind::blocked) part.next_due_ms += places.from.value - run.next().value;  // numbers in a line
  return part;
}

}  // namespace

void count_damaged(SpoolSite& site, std::uint64_t jobs, Offset last) {
  site.board().count_lost(jobs, last, site.now_ms());
  site.may_end_command();
}

void give_up_places(SpoolSite& site, const OffsetRange& lost) {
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

}  // namespace sluice::broker
