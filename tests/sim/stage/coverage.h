// Sums the events of many seeds. A simulation in which nothing happens proves nothing.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string_view>

#include "tests/sim/stage/stage.h"

namespace sluice::broker::sim {

class Coverage {
 public:
  void add(const Stage& stage) {
    ++seeds_;
    for (const auto& [event, count] : stage.all_counts()) counts_[event] += count;
  }
  void print() const { fmt::print("{} seeds: {}\n", seeds_, text_of(counts_)); }
  /// A run of fewer than 100 seeds is not judged.
  void expect(std::string_view event, std::uint64_t in_100_seeds) {
    EXPECT_TRUE(seeds_ < 100 || counts_[event] * 100 >= in_100_seeds * seeds_) << "too few " << event;
  }

 private:
  std::uint64_t seeds_ = 0;
  EventCounts counts_;
};

}  // namespace sluice::broker::sim
