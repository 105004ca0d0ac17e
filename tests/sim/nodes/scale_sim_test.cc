// Runs clusters of more than three simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/sim/nodes/scale_world.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::broker::sim {
namespace {

struct ScaleSimulation : sluice::sim::SeededSimulation {
  ScaleSimulation() : SeededSimulation(4) {}
};

ScaleWorld large_world_of(std::uint64_t seed) { return ScaleWorld(seed); }

TEST_F(ScaleSimulation, KeepsItsPromisesUnderEverySeed) {
  EventCounts all;
  const std::uint64_t count = run_every_seed(large_world_of, [&](const ScaleWorld& world) {
    for (const auto& [event, times] : world.events()) all[event] += times;
  });
  if (count < 20) return;
  fmt::print("{} seeds: {}\n", count, text_of(all));
  EXPECT_GT(all["answers"], 50 * count);
  EXPECT_GT(all["servers that left"], count);
  std::uint64_t aimed = 0;
  for (const char* const event :
       {"deaths of founders", "deaths of invited nodes", "deaths in copies", "deaths in listings",
        "deaths in deletions", "removed nodes", "replaced nodes", "repairs", "upgrades"}) {
    EXPECT_GE(all[event], count / 150) << "too few " << event << "; it usually comes in a tenth of the seeds";
    aimed += all[event];
  }
  EXPECT_GT(aimed, count / 4);
}

TEST_F(ScaleSimulation, IsTheSameForTheSameSeed) { run_twice(large_world_of); }

}  // namespace
}  // namespace sluice::broker::sim
