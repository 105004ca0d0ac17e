// Runs simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include <gtest/gtest.h>

#include "tests/sim/node/access_world.h"
#include "tests/sim/node/node_world.h"
#include "tests/sim/node/registry_world.h"
#include "tests/sim/queues/coverage.h"
#include "tests/sim/seeds/seeds.h"
#include "tests/sim/transactions/coverage.h"

namespace sluice::broker::sim {
namespace {

struct NodeSimulation : sluice::sim::SeededSimulation {};

NodeWorld world_of(std::uint64_t seed) { return NodeWorld(seed); }
NodeWorld transactions_of(std::uint64_t seed) { return NodeWorld(seed, NodeWorld::Clients::transactions); }
NodeWorld queues_of(std::uint64_t seed) { return NodeWorld(seed, NodeWorld::Clients::queues); }

TEST_F(NodeSimulation, KeepsItsPromisesUnderEverySeed) {
  std::uint64_t acknowledged = 0, in_memory = 0, fatal = 0, flips = 0, died_starting = 0, grown = 0, altered = 0,
                deletions = 0;
  std::uint64_t delivered = 0, joined = 0, reset = 0, sought = 0;
  std::uint64_t replied = 0, nobody = 0, busy = 0, gone = 0, given = 0, left = 0;
  std::uint64_t settings = 0, conflicts = 0, comparisons = 0;
  const std::uint64_t count = run_every_seed(world_of, [&](NodeWorld& world) {
    acknowledged += world.history().acknowledgements();
    in_memory += world.history().memory_acknowledgements();
    fatal += world.counts().fatal;
    flips += world.counts().flips;
    died_starting += world.counts().died_starting;
    grown += world.changes().grown();
    altered += world.changes().altered();
    deletions += world.changes().deletions();
    delivered += world.subscribers().deliveries();
    joined += world.subscribers().joins();
    reset += world.subscribers().resets();
    sought += world.subscribers().seeks();
    replied += world.callers().replies();
    nobody += world.callers().nobody();
    busy += world.callers().busy();
    gone += world.callers().gone();
    given += world.group_members().given();
    left += world.group_members().left();
    settings += world.config().writes();
    conflicts += world.config().conflicts();
    comparisons += world.config().comparisons();
  });
  if (count < 100) return;
  // A simulation without any events proves nothing.
  EXPECT_GT(acknowledged, count * 200);
  EXPECT_GT(in_memory, count * 20);
  EXPECT_GT(fatal, 0U);
  EXPECT_GT(flips, 0U);
  EXPECT_GT(died_starting, 0U);
  EXPECT_GT(grown, count / 2);
  EXPECT_GT(altered, count / 2);
  EXPECT_GT(deletions, count * 5);
  EXPECT_GT(delivered, count * 200);
  EXPECT_GT(joined, count * 5);
  EXPECT_GT(reset, count);
  EXPECT_GT(sought, count * 20);
  EXPECT_GT(replied, count * 100);
  EXPECT_GT(nobody, count * 10);
  EXPECT_GT(busy, count * 10);
  EXPECT_GT(gone, count);
  EXPECT_GT(given, count * 50);
  EXPECT_GT(left, count / 4);
  EXPECT_GT(settings, count * 10);
  EXPECT_GT(conflicts, count);
  EXPECT_GT(comparisons, count * 10);
}

TEST_F(NodeSimulation, IsTheSameForTheSameSeed) { run_twice(world_of); }

TEST_F(NodeSimulation, KeepsTransactionsWholeUnderEverySeed) {
  Coverage coverage;
  run_every_seed(transactions_of, [&](NodeWorld& world) { coverage.add(world.stage()); });
  txn::expect_all_kinds(coverage);
}

TEST_F(NodeSimulation, HasTheSameTransactionsForTheSameSeed) { run_twice(transactions_of); }

TEST_F(NodeSimulation, KeepsTheJobsOfQueuesUnderEverySeed) {
  Coverage coverage;
  run_every_seed(queues_of, [&](NodeWorld& world) { coverage.add(world.stage()); });
  queues::expect_all_kinds(coverage);
}

TEST_F(NodeSimulation, HasTheSameQueuesForTheSameSeed) { run_twice(queues_of); }

TEST_F(NodeSimulation, OffersLivingInstancesUnderEverySeed) {
  RegistryWorld::Counts all;
  const std::uint64_t count = run_every_seed([](std::uint64_t seed) { return RegistryWorld(seed); },
                                             [&](RegistryWorld& world) {
                                               all.kept += world.counts().kept;
                                               all.withdrawn += world.counts().withdrawn;
                                               all.forgotten += world.counts().forgotten;
                                               all.held += world.counts().held;
                                               all.recovered += world.counts().recovered;
                                             });
  if (count < 100) return;
  EXPECT_GT(all.kept, count * 100);
  EXPECT_GT(all.withdrawn, count * 10);
  EXPECT_GT(all.forgotten, 0U);
  EXPECT_GT(all.held, 0U);
  EXPECT_GT(all.recovered, count);
}

TEST_F(NodeSimulation, ServesNobodyByARevokedRightUnderEverySeed) {
  AccessWorld::Counts all;
  const std::uint64_t count = run_every_seed([](std::uint64_t seed) { return AccessWorld(seed); },
                                             [&](AccessWorld& world) {
                                               all.served += world.counts().served;
                                               all.denied += world.counts().denied;
                                               all.revoked += world.counts().revoked;
                                               all.logins += world.counts().logins;
                                               all.failed_logins += world.counts().failed_logins;
                                               all.starts += world.counts().starts;
                                             });
  if (count < 100) return;
  EXPECT_GT(std::min(all.served, all.denied), count * 50);
  EXPECT_GT(std::min({all.revoked, all.logins, all.failed_logins}), count * 5);
  EXPECT_GT(all.starts, count * 2);
}

}  // namespace
}  // namespace sluice::broker::sim
