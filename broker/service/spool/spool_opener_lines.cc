// SpoolOpener, the rounds for blocked jobs: each key whose next job is in a run gets the head of that run.
#include <algorithm>
#include <vector>

#include "broker/service/spool/spool_opener.h"

namespace sluice::broker {
namespace {
/// One read serves so many jobs beyond those that can run at once.
constexpr std::size_t kOpenedAheadOfLine = 64;
}  // namespace

void SpoolOpener::begin_round_of_lines() {
  const SpooledLines& lines = site_.board().spooled_lines();
  const std::size_t keys = std::min({lines.due_keys.size(), kRunsOfRound, room()});
  // Jobs that stay blocked leave room for others, and never exceed a limit.
  const std::size_t all_jobs = std::min<std::size_t>(wanted_jobs(), site_.host.room() / 2);
  std::vector<SpoolRun> runs;
  std::vector<PageRange> heads;
  for (auto key = lines.due_keys.upper_bound(last_key_); runs.size() < keys; ++key) {
    if (key == lines.due_keys.end()) key = lines.due_keys.begin();
    const SpoolRun& run = runs.emplace_back(*site_.state().runs.from(lines.first(*key)->run));
    const std::size_t jobs = std::clamp<std::size_t>(
        std::min(all_jobs / keys, site_.state().rules.per_key + kOpenedAheadOfLine), 1, run.jobs);
    heads.push_back({run.next(), run.next().plus(static_cast<std::int64_t>(jobs) - 1),
                     std::min(jobs * (run.bytes / run.jobs), kMostHeadBytes) + site_.options().batch_bytes});
  }
  read_heads(std::move(heads),
             [this, runs = std::move(runs)](const std::vector<SpoolPage>& pages) { open_lines(runs, pages); });
}

void SpoolOpener::open_lines(const std::vector<SpoolRun>& runs, const std::vector<SpoolPage>& pages) {
  JobBoard& board = site_.board();
  std::size_t bytes = 0;
  for (std::size_t nth = 0; nth < pages.size() && bytes < site_.step_bytes() && room() > 0; ++nth) {
    const SpoolRun& run = runs[nth];
    if (!site_.state().runs.contains(run)) continue;
    // Jobs after the head of the key's next run would only take the room that this head needs.
    const auto later = board.spooled_lines().after(SpooledLines::part_of(run));
    std::size_t taken = 0;
    for (const SpooledJob& job : pages[nth].jobs) {
      OpenJob blocked = site_.opened(job, run);
      if ((later && blocked.line > later->line) || bytes >= site_.step_bytes() || (taken > 0 && site_.host.room() == 0))
        break;
      bytes += (taken++ == 0 ? 2 : 1) * (kOpenedJobChangeBytes + job.reason.size());  // the first one is unblocked, too
      board.put(range_of(job.record.offset), std::move(blocked));
      cache(job);
    }
    const SpoolRun rest = run_behind(run, pages[nth].jobs, taken);
    board.edit_runs(encode_runs({&rest, 1}));
    board.unblock(run.key, site_.now_ms());
    bytes += sizeof(SpoolRun);
    last_key_ = run.key;
  }
}

}  // namespace sluice::broker
