// SpoolMover's choice of the blocked jobs that leave the memory, so that the leader can read on to the jobs of other keys.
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
std::vector<OpenLine> longest_lines(const JobIndex& index, std::size_t least_jobs) {
  std::vector<OpenLine> lines;
  for (auto job = index.blocked.begin(); job != index.blocked.end();) {
    OpenLine line{0, std::get<0>(*job)};
    for (; job != index.blocked.end() && std::get<0>(*job) == line.key; ++job) ++line.jobs;
    if (line.jobs >= least_jobs) lines.push_back(line);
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

MovePlan SpoolMover::plan_lines() {
  const JobIndex& index = site_.board().index();
  const bool is_full = pressed_ && site_.host.room() == 0;
  if (!has_level_ || lines_stay_ || (!is_full && !has_crowding_lines())) return {};
  // A run with a single job would save too little.
  std::vector<OpenLine> lines = longest_lines(index, is_full ? 2 : long_line_of(site_.options()));
  lines_stay_ = lines.empty() ? is_full && !index.blocked.empty() : !has_spare_disk();
  if (lines.empty() || lines_stay_) return {};
  lines.resize(std::min({lines.size(), kMostMovedLines, spare_small_runs()}));
  obstacles_.run_limit = lines.empty() && is_full;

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
