// The events that every world with transactions must have.
#pragma once

#include <string_view>

#include "tests/sim/stage/coverage.h"
#include "tests/sim/transactions/commit_steps.h"

namespace sluice::broker::sim::txn {

inline void expect_all_kinds(Coverage& coverage) {
  coverage.print();
  for (const char* const event :
       {"commits of v1", "commits of v2", "aborts", "fenced writers", "epoch overflows", "positions read",
        "fetches with aborts", "conditional appends", "conflicts", "passes", "purges", "true states"})
    coverage.expect(event, 100);
  coverage.expect("views that missed a purge", 10);
  for (const std::string_view step : kCommitSteps) coverage.expect(step, 1);
}

}  // namespace sluice::broker::sim::txn
