// Runs the users of a bucket against simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include "tests/sim/client/counted_simulation.h"
#include "tests/sim/client/objects/object_world.h"

namespace sluice::images::sim {
namespace {

class ObjectSimulation : public client::sim::CountedSimulation {
 protected:
  explicit ObjectSimulation(std::uint64_t fewer = 2) : CountedSimulation(fewer) {}

  void run_with(std::size_t nodes) {
    const Counts least = {{"puts", 300},
                          {"refused puts", 30},
                          {"reads", 300},
                          {"resumed uploads", 150},
                          {"uploads that a rival continued", 1},
                          {"uploads that ended under their writers", 10},
                          {"indexes", 200},
                          {"mounts", 60},
                          {"tags that did not move", 30},
                          {"lasting manifests and tags", 150},
                          {"pushes that lost a reference", 100},
                          {"removals that met a change", 100},
                          {"rescued links", 150},
                          {"rescued objects", 80},
                          {"trashed objects", 700},
                          {"spared repositories", 80},
                          {"abandoned uploads", 80},
                          {"stray chunks", 2},
                          {"crashes within jobs", 80},
                          {"stalls", 150},
                          {"wrong clocks", 100},
                          {"unknown outcomes", 8},
                          {"killed nodes", 40}};
    run_and_count([nodes](std::uint64_t seed) { return ObjectWorld(seed, nodes); }, least);
  }
};

class ObjectClusterSimulation : public ObjectSimulation {
 protected:
  ObjectClusterSimulation() : ObjectSimulation(8) {}
};

TEST_F(ObjectSimulation, OutlivesACrashingNodeUnderEverySeed) { run_with(1); }

TEST_F(ObjectClusterSimulation, OutlivesFailoversUnderEverySeed) { run_with(3); }

TEST_F(ObjectClusterSimulation, ANodeThatLagsDoesNotDenyANewBucket) { EXPECT_EQ(ObjectWorld(497, 3).run(), ""); }

TEST_F(ObjectSimulation, IsTheSameForTheSameSeed) {
  run_twice([](std::uint64_t seed) { return ObjectWorld(seed, seed % 2 == 0 ? 3 : 1); });
}

}  // namespace
}  // namespace sluice::images::sim
