// A simulation whose worlds count their events by name. Owner: tests/sim/client.
#pragma once

#include <fmt/format.h>

#include <map>

#include "tests/sim/seeds/seeds.h"

namespace sluice::client::sim {

class CountedSimulation : public sluice::sim::SeededSimulation {
 protected:
  using SeededSimulation::SeededSimulation;
  using Counts = std::map<std::string, std::uint64_t>;

  /// A simulation in which nothing happens proves nothing. So each event has a least count for 100 seeds.
  template <class Make>
  void run_and_count(Make make, const Counts& least) {
    Counts sums;
    const std::uint64_t seeds = run_every_seed(make, [&](const auto& world) {
      for (const auto& [event, count] : world.counts()) sums[event] += count;
    });
    for (const auto& [event, count] : sums) fmt::print("{} {}; ", count, event);
    fmt::print("{} seeds\n", seeds);
    for (const auto& [event, count] : least)
      EXPECT_TRUE(seeds < 100 || sums[event] * 100 >= count * seeds) << "too few " << event;
  }
};

}  // namespace sluice::client::sim
