// SpoolMover's choice of the jobs in keys' lines that leave the memory, so that the leader can read on to other keys.
#include <algorithm>
#include <functional>
#include <vector>

#include "broker/service/spool/spool_mover.h"

namespace sluice::broker {
namespace {

/// The first jobs of a line stay open, because they would come back soon.
constexpr std::size_t kMostKeptOfLine = 64;

struct OpenLine {
  std::size_t jobs = 0;
  std::uint64_t key = 0;
  friend auto operator<=>(const OpenLine&, const OpenLine&) = default;
};

/// Returns the lines with at least so many open blocked jobs. The longest one is first.
/// A single job is worth a run only if the job before it waits in the spool, too.
std::vector<OpenLine> longest_lines(const JobBoard& board, std::size_t least_jobs) {
  const JobIndex& index = board.index();
  std::vector<OpenLine> lines;
  for (auto job = index.blocked.begin(); job != index.blocked.end();) {
    OpenLine line{0, std::get<0>(*job)};
    for (; job != index.blocked.end() && std::get<0>(*job) == line.key; ++job) ++line.jobs;
    if (line.jobs >= least_jobs && (line.jobs > 1 || board.spooled_lines().holder(line.key))) lines.push_back(line);
  }
  std::ranges::sort(lines, std::greater());
  return lines;
}

/// A line of this length is worth a move before a limit is full.
std::size_t long_line_of(const SpoolOptions& options) { return options.move_at_jobs / 4 + 2; }

}  // namespace

bool SpoolMover::has_crowding_lines() const {
  const JobIndex& index = site_.board().index();
  return index.memory.blocked_bytes > index.memory.share_bytes / 4 &&
         index.blocked.size() >= long_line_of(site_.options());
}

bool SpoolMover::has_crowding_retries() const {
  const JobIndex& index = site_.board().index();
  return index.memory.used_bytes > index.memory.common_bytes() / 4 * 3 &&
         index.retrying.size() > site_.context.options.queues.least_open_jobs;
}

MovePlan SpoolMover::plan_lines() {
  const bool is_full = pressed_ && site_.host.room() == 0 && has_resting_lines(site_.board().index());
  const bool moves_blocked = is_full || has_crowding_lines(), moves_holders = is_full || has_crowding_retries();
  if (!has_level_ || lines_stay_ || (!moves_blocked && !moves_holders)) return {};
  const std::size_t most_lines = std::min(kMostMovedLines, spare_small_runs());
  obstacles_.run_limit = most_lines == 0 && is_full;
  if (most_lines == 0) return {};
  MovePlan blocked = moves_blocked && has_spare_disk() ? plan_blocked(is_full, most_lines) : MovePlan();
  MovePlan holders = moves_holders ? plan_holders(most_lines) : MovePlan();
  lines_stay_ = is_full && blocked.empty() && holders.empty();
  return std::move(holders.jobs.size() > blocked.jobs.size() ? holders : blocked);
}

/// The waiting jobs that block their keys. They go by their offsets, so that a move reads few batches.
MovePlan SpoolMover::plan_holders(std::size_t most_lines) const {
  const std::set<DueOrder>& retrying = site_.board().index().retrying;
  const std::int64_t soon = soon_ms();
  const std::size_t most = std::min(most_lines, most_jobs());
  MovePlan plan;
  if (retrying.empty() || retrying.rbegin()->first <= soon) return plan;
  for (const auto& [first, range] : site_.board().jobs().ranges())
    if (const OpenJob& job = range.job; job.state == JobState::waiting && job.line != 0 && job.time_ms > soon &&
                                        !add_range(plan, first, range.to, most))
      break;
  return plan;
}

MovePlan SpoolMover::plan_blocked(bool is_full, std::size_t most_lines) const {
  const JobIndex& index = site_.board().index();
  std::vector<OpenLine> lines = longest_lines(site_.board(), is_full ? 1 : long_line_of(site_.options()));
  lines.resize(std::min(lines.size(), most_lines));
  MovePlan plan;
  const std::size_t most = most_jobs() / 2 + 1;  // the runs need room in the command, too
  for (const OpenLine& line : lines) {
    if (!plan.empty() && 2 * line.jobs < lines.front().jobs) break;
    auto job = index.blocked.lower_bound({line.key, 0, Offset(0)});
    for (std::size_t nth = 0; nth < line.jobs; ++nth, ++job) {
      const Offset offset = std::get<Offset>(*job);
      if (nth >= std::min(kMostKeptOfLine, line.jobs / 4) && !add_range(plan, offset, offset.next(), most)) return plan;
    }
  }
  return plan;
}

}  // namespace sluice::broker
