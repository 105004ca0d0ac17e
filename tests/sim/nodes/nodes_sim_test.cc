// Runs a cluster of whole simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/sim/nodes/nodes_world.h"
#include "tests/sim/queues/coverage.h"
#include "tests/sim/seeds/seeds.h"
#include "tests/sim/transactions/coverage.h"

namespace sluice::broker::sim {
namespace {

struct NodesSimulation : sluice::sim::SeededSimulation {};

NodesWorld world_of(std::uint64_t seed) { return NodesWorld(seed); }
NodesWorld transactions_of(std::uint64_t seed) { return NodesWorld(seed, NodesWorld::Plot::transactions); }
NodesWorld queues_of(std::uint64_t seed) { return NodesWorld(seed, NodesWorld::Plot::queues); }

TEST_F(NodesSimulation, KeepsItsPromisesUnderEverySeed) {
  std::uint64_t answers = 0, copies = 0, locks = 0, slow_failovers = 0;
  const std::uint64_t count = run_every_seed(world_of, [&](NodesWorld& world) {
    answers += world.counts().answers;
    copies += world.counts().copies;
    locks += world.counts().locks;
    slow_failovers += world.counts().failover >= std::chrono::seconds(1) ? 1 : 0;
  });
  EXPECT_GT(locks, count);
  if (count < 100) return;
  fmt::print("{} answers, {} copies; {} of {} failovers took a second or more\n", answers, copies, slow_failovers,
             count);
  EXPECT_GT(answers, count * 100);
  EXPECT_GT(copies, count);
  EXPECT_LT(slow_failovers, count / 10) << "each is the slowest of up to nine groups";
}

TEST_F(NodesSimulation, IsTheSameForTheSameSeed) { run_twice(world_of); }

TEST_F(NodesSimulation, KeepsTransactionsWholeUnderEverySeed) {
  Coverage coverage;
  run_every_seed(transactions_of, [&](NodesWorld& world) { coverage.add(world.stage()); });
  txn::expect_all_kinds(coverage);
  coverage.expect("whole copies", 15);
  coverage.expect("short entries", 1000);
  coverage.expect("restored entries", 5);
  coverage.expect("leaders that had missed a purge", 15);
}

/// With this seed, a leader's reservation takes the last room of a journal that has been overdrawn.
TEST_F(NodesSimulation, KeepsAReservedEntryInAFullJournal) { EXPECT_EQ(transactions_of(185'477'202).run(), ""); }

TEST_F(NodesSimulation, HasTheSameTransactionsForTheSameSeed) { run_twice(transactions_of); }

TEST_F(NodesSimulation, KeepsTheJobsOfQueuesUnderEverySeed) {
  Coverage coverage;
  run_every_seed(queues_of, [&](NodesWorld& world) { coverage.add(world.stage()); });
  queues::expect_all_kinds(coverage);
  coverage.expect("leaders with a copied spool", 10);
}

TEST_F(NodesSimulation, HasTheSameQueuesForTheSameSeed) { run_twice(queues_of); }

}  // namespace
}  // namespace sluice::broker::sim
