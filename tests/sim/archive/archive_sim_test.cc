// Runs the archive and the recovery of lost groups on many seeds (tests/sim/seeds/seeds.h).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/sim/archive/archive_world.h"
#include "tests/sim/archive/recovery_world.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::broker::sim {
namespace {

template <class World>
struct DisasterSimulation : sluice::sim::SeededSimulation {
  DisasterSimulation() : SeededSimulation(4) {}

  static World world_of(std::uint64_t seed) { return World(seed); }

  void run_and_expect(std::initializer_list<const char*> events) {
    EventCounts all;
    const std::uint64_t count = run_every_seed(world_of, [&](const World& world) {
      for (const auto& [event, times] : world.events()) all[event] += times;
    });
    if (count < 20) return;
    fmt::print("{} seeds: {}\n", count, text_of(all));
    for (const char* const event : events) EXPECT_GE(all[event], count / 100) << "too few " << event;
  }

  static void expect_failing_seed(ArchiveOptions::Without rule, std::string_view violation) {
    std::string found;
    std::uint64_t seed = 1;
    for (; seed <= 200 && found.empty(); seed += 2) found = World(seed, rule).run();
    fmt::print("seed {}: {}\n", seed - 2, found);
    EXPECT_NE(found.find(violation), std::string::npos) << found;
  }
};
using ArchiveSimulation = DisasterSimulation<ArchiveWorld>;
using RecoverySimulation = DisasterSimulation<RecoveryWorld>;

TEST_F(ArchiveSimulation, KeepsItsPromisesUnderEverySeed) {
  run_and_expect({"exact points", "mixed points", "deleted objects", "lost objects", "clones", "damaged segments",
                  "deletions at marks", "faults at marks", "interrupted restores", "restores on several nodes"});
}
TEST_F(ArchiveSimulation, IsTheSameForTheSameSeed) { run_twice(world_of); }
TEST_F(ArchiveSimulation, FailsIfLeadersDoNotPause) {
  expect_failing_seed(ArchiveOptions::Without::pause, "is not exact");
}
TEST_F(ArchiveSimulation, FailsIfAListMissesPurges) {
  expect_failing_seed(ArchiveOptions::Without::test_of_purges, "the point");
}
TEST_F(ArchiveSimulation, FailsIfSharedObjectsAreDeleted) {
  expect_failing_seed(ArchiveOptions::Without::earlier_objects, "the kept point");
}

TEST_F(RecoverySimulation, KeepsItsPromisesUnderEverySeed) {
  run_and_expect(
      {"groups from replicas", "groups from parts", "lagging survivors", "faults in recoveries", "positions"});
}
TEST_F(RecoverySimulation, IsTheSameForTheSameSeed) { run_twice(world_of); }
TEST_F(RecoverySimulation, FailsIfAnOlderSourceIsTaken) {
  expect_failing_seed(ArchiveOptions::Without::newest_source, "without committed");
}

}  // namespace
}  // namespace sluice::broker::sim
