// Runs gateways against simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include <gtest/gtest.h>

#include "tests/sim/client/counted_simulation.h"
#include "tests/sim/client/gateway/gateway_world.h"

namespace sluice::gateway::sim {
namespace {

class GatewaySimulation : public client::sim::CountedSimulation {
 protected:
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
    run_and_count([nodes](std::uint64_t seed) { return GatewayWorld(seed, nodes); }, least);
  }
};

TEST_F(GatewaySimulation, OutlivesACrashingNodeUnderEverySeed) {
  run_with(1, {{"publishes that waited in vain", 20}, {"publishes with 504", 10}, {"stored after 504", 5}});
}

TEST_F(GatewaySimulation, OutlivesFailoversUnderEverySeed) { run_with(3, {}); }

TEST_F(GatewaySimulation, OutdatedBoundsOfATopicMakeNoGap) { EXPECT_EQ(GatewayWorld(460, 3).run(), ""); }

TEST_F(GatewaySimulation, IsTheSameForTheSameSeed) {
  run_twice([](std::uint64_t seed) { return GatewayWorld(seed, seed % 2 == 0 ? 3 : 1); });
}

}  // namespace
}  // namespace sluice::gateway::sim
