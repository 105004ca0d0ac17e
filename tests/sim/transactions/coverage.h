// Sums the events of many seeds. A simulation in which nothing happens proves nothing.
#pragma once

#include <fmt/core.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string_view>

#include "tests/sim/transactions/commit_steps.h"
#include "tests/sim/transactions/workload.h"

namespace sluice::broker::sim::txn {

class Coverage {
 public:
  void add(const Workload& workload) {
    ++seeds_;
    for (const auto& [event, count] : workload.counts()) counts_[event] += count;
  }
  /// A run of fewer than 100 seeds is not judged.
  void expect(std::string_view event, std::uint64_t in_100_seeds) {
    EXPECT_TRUE(seeds_ < 100 || counts_[event] * 100 >= in_100_seeds * seeds_) << "too few " << event;
  }
  /// The events that every world must have.
  void expect_all_kinds() {
    fmt::print("{} seeds: {}\n", seeds_, text_of(counts_));
    for (const char* const event :
         {"commits of v1", "commits of v2", "aborts", "fenced writers", "epoch overflows", "positions read",
          "fetches with aborts", "conditional appends", "conflicts", "passes", "purges", "true states"})
      expect(event, 100);
    expect("views that missed a purge", 10);
    for (const std::string_view step : kCommitSteps) expect(step, 1);
  }

 private:
  std::uint64_t seeds_ = 0;
  Counts counts_;
};

}  // namespace sluice::broker::sim::txn
