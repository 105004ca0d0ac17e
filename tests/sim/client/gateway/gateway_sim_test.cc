// Runs gateways against simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include <fmt/core.h>
#include <gtest/gtest.h>

#include "tests/sim/client/gateway/gateway_world.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::gateway::sim {
namespace {

class GatewaySimulation : public sluice::sim::SeededSimulation {
 protected:
  using Counts = std::map<std::string, std::uint64_t>;

  GatewaySimulation() : SeededSimulation("gateway_sim_test") {}

  /// A simulation in which nothing happens proves nothing. So each event has a least count for 100 seeds.
  void run_with(std::size_t nodes, Counts least) {
    least.insert({{"publishes with 200", 3'000},
                  {"events", 5'000},
                  {"large events", 300},
                  {"half events", 20},
                  {"resumed streams", 1'000},
                  {"gaps", 20},
                  {"aborts", 50},
                  {"added partitions", 20},
                  {"taken posts", 2'000},
                  {"failed posts", 100},
                  {"hanging posts", 10},
                  {"dead jobs", 10},
                  {"lost jobs", 10},
                  {"changed URLs", 20},
                  {"exact usages", 10},
                  {"killed nodes", 50},
                  {"cut-off nodes", 30},
                  {"killed gateways", 50},
                  {"stopped gateways", 20},
                  {"cut-off gateways", 50},
                  {"killed receivers", 20}});
    Counts sums;
    const std::uint64_t seeds = run_every_seed([nodes](std::uint64_t seed) { return GatewayWorld(seed, nodes); },
                                               [&](const GatewayWorld& world) {
                                                 for (const auto& [event, count] : world.counts()) sums[event] += count;
                                               });
    for (const auto& [event, count] : sums) fmt::print("{} {}; ", count, event);
    fmt::print("{} seeds\n", seeds);
    for (const auto& [event, count] : least)
      EXPECT_TRUE(seeds < 100 || sums[event] * 100 >= count * seeds) << "too few " << event;
  }
};

TEST_F(GatewaySimulation, OutlivesACrashingNodeUnderEverySeed) {
  run_with(1, {{"publishes that waited in vain", 20}, {"publishes with 504", 10}, {"stored after 504", 5}});
}

TEST_F(GatewaySimulation, OutlivesFailoversUnderEverySeed) { run_with(3, {}); }

TEST_F(GatewaySimulation, IsTheSameForTheSameSeed) {
  run_twice([](std::uint64_t seed) { return GatewayWorld(seed, seed % 2 == 0 ? 3 : 1); });
}

}  // namespace
}  // namespace sluice::gateway::sim
