// Runs all features together on many seeds (tests/sim/seeds/seeds.h).
#include "tests/sim/client/counted_simulation.h"
#include "tests/sim/combined/world.h"

namespace sluice::client::sim::combined {
namespace {

struct CombinedSimulation : CountedSimulation {};

World world_of(std::uint64_t seed) { return World(seed); }

TEST_F(CombinedSimulation, KeepsItsPromisesUnderEverySeed) {
  const Counts least = {{"records", 7000},
                        {"commits", 400},
                        {"aborts", 150},
                        {"done jobs", 3500},
                        {"consistent reads", 4000},
                        {"memory topics", 20},
                        {"checked groups", 150},
                        {"checked queues", 150},
                        {"checked views", 150},
                        {"reported losses", 3},
                        {"trims", 40},
                        {"deleted topics", 30},
                        {"added partitions", 20},
                        {"refused readers", 80},
                        {"grown clusters", 15},
                        {"refused writers", 15},
                        {"paused controllers", 50},
                        {"slow name servers", 15},
                        {"storms", 30},
                        {"neglected queues", 1},
                        {"neglected queues of clusters", 1},
                        {"neighbours", 8},
                        {"topics with retention.bytes", 30},
                        {"checked fetchers", 150},
                        {"repeated jobs", 500},
                        {"lost leases", 25},
                        {"closed workers", 100},
                        {"cut connections", 500},
                        {"planned restarts", 30},
                        {"advice for disk_full", 15},
                        {"advice for queue_topic_recreated", 8}};
  run_and_count(world_of, least);
}

TEST_F(CombinedSimulation, IsTheSameForTheSameSeed) { run_twice(world_of); }

}  // namespace
}  // namespace sluice::client::sim::combined
