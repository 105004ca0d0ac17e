// Runs three simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/sim/cluster/cluster_world.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::broker::sim {
namespace {

struct ClusterSimulation : sluice::sim::SeededSimulation {};

ClusterWorld world_of(std::uint64_t seed) { return ClusterWorld(seed); }

TEST_F(ClusterSimulation, KeepsItsPromisesUnderEverySeed) {
  std::uint64_t acknowledged = 0, terms = 0, checkpoints = 0, files = 0, copies = 0, abandoned = 0, bytes = 0,
                replaced = 0, short_entries = 0, restored = 0, cancelled = 0;
  const std::uint64_t count = run_every_seed(world_of, [&](ClusterWorld& world) {
    acknowledged += world.history().acknowledgements();
    terms += world.history().terms();
    checkpoints += world.counts().checkpoints;
    files += world.counts().files_begun;
    copies += world.counts().copies;
    abandoned += world.counts().abandoned_copies;
    bytes += world.counts().copied_bytes;
    replaced += world.counts().replacements;
    short_entries += world.counts().short_entries;
    restored += world.counts().restored_entries;
    cancelled += world.counts().cancelled_runs;
  });
  if (count < 100) return;
  // A simulation in which nothing happens proves nothing.
  EXPECT_GT(acknowledged, count * 200);
  EXPECT_GT(terms, count * 10);
  EXPECT_GT(checkpoints, count * 10);
  EXPECT_GT(files, count * 50);
  fmt::print("{} copies of {} bytes, {} abandoned; {} replicas replaced\n", copies, bytes, abandoned, replaced);
  EXPECT_GT(copies, count);
  EXPECT_GT(abandoned, 0U);
  EXPECT_GT(replaced, count / 4);
  fmt::print("{} entries with direct writes, {} read back, {} replacements of some\n", short_entries, restored,
             cancelled);
  EXPECT_GT(short_entries, count * 50);
  EXPECT_GT(restored, count * 2);
  EXPECT_GT(cancelled, count / 8);
}

TEST_F(ClusterSimulation, IsTheSameForTheSameSeed) { run_twice(world_of); }

}  // namespace
}  // namespace sluice::broker::sim
