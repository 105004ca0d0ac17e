// The events that every world with queues must have.
#pragma once

#include "tests/sim/queues/workload.h"
#include "tests/sim/stage/coverage.h"

namespace sluice::broker::sim::queues {

inline void expect_all_kinds(Coverage& coverage) {
  coverage.print();
  for (const char* const event : {"done jobs", "jobs of members", "jobs of native workers", "jobs moved to runs",
                                  "jobs taken from runs", "states compared"})
    coverage.expect(event, 1'000);
  for (const char* const event : {"dead jobs", "redriven jobs", "purged jobs", "lost jobs", "blocked jobs", "renewals",
                                  "lost leases", "leases without an outcome", "look-ups", "peeked jobs"})
    coverage.expect(event, 100);
  for (const char* const event :
       {"expired jobs", "compacted jobs", "aborted records skipped", "cuts by retention", "outcomes at a new leader",
        "jobs of members at a new leader", "workers that closed", "pauses", "added partitions", "deleted queues",
        "wrong clocks", "blocked jobs taken from runs"})
    coverage.expect(event, 5);
  for (const WeakMoment& moment : kWeakMoments) coverage.expect(moment.stop, 1);
}

}  // namespace sluice::broker::sim::queues
