// One move: it copies jobs to the end of the spool, and then changes the board in one command. A crash in between leaves
// garbage. A job that has changed meanwhile is left out, which splits the new run.
#pragma once

#include <optional>
#include <vector>

#include "broker/service/spool/spool_reads.h"

namespace sluice::broker {

/// A move has jobs of at most so many lines, or so many runs with keys.
inline constexpr std::size_t kMostMovedLines = 128;

/// It has either open jobs or runs.
struct MovePlan {
  std::optional<RunKind> kind = {};  ///< of the new run; nullopt: the jobs stay open, and only get new places
  std::vector<SeenJob> jobs = {};
  std::vector<SpoolRun> runs = {};
  std::size_t most_bytes = 0;  ///< of open jobs; the last one may exceed it
  std::size_t spare_runs = 0;  ///< so many may be added
  bool in_place = false;       ///< nothing is appended: each job becomes an amended run at the place that it has

  bool empty() const { return jobs.empty() && runs.empty(); }
  bool needs_level() const {
    return kind >= RunKind::blocked || in_place || (kind && !jobs.empty() && jobs.front().job.line != 0);
  }
};

struct Moved {
  std::size_t jobs = 0;
  std::size_t compacted = 0;           ///< these jobs have no records any more, and count as lost
  std::vector<Offset> unmovable = {};  ///< these fit no entry, or have no record
};

/// The spool exists. `done` is guarded by the site. Errors: those of reading and of Replica::produce().
void move_jobs(SpoolSite& site, MovePlan plan, UniqueFunction<void(Result<Moved>)> done);

}  // namespace sluice::broker
