// Runs the client library against simulated nodes on many seeds (tests/sim/seeds/seeds.h).
#include <gtest/gtest.h>

#include "tests/sim/client/client_world.h"
#include "tests/sim/client/failover_world.h"
#include "tests/sim/seeds/seeds.h"

namespace sluice::client::sim {
namespace {

class ClientSimulation : public sluice::sim::SeededSimulation {
 protected:
  void SetUp() override {
    SeededSimulation::SetUp();
    calls_back_.emplace(this);
  }
  void TearDown() override {
    calls_back_.reset();
    SeededSimulation::TearDown();
  }

 private:
  std::optional<CallsBack> calls_back_;
};

ClientWorld world_of(std::uint64_t seed) { return ClientWorld(seed); }

TEST_F(ClientSimulation, KeepsItsPromisesUnderEverySeed) {
  ClientWorld::Counts world_counts;
  Flow::Counts flow;
  Asking::Counts asked;
  Jobs::Counts jobs;
  Billing::Counts billed;
  Transfers::Counts transfers;
  Tally::Counts tallied;
  const std::uint64_t count = run_every_seed(world_of, [&](ClientWorld& world) {
    world_counts.cuts += world.counts().cuts;
    world_counts.blocks += world.counts().blocks;
    world_counts.crashes += world.counts().crashes;
    world_counts.stops += world.counts().stops;
    const Flow::Counts flowed = world.users().flow->counts();
    flow.acknowledged += flowed.acknowledged;
    flow.received += flowed.received;
    flow.loose += flowed.loose;
    flow.in_memory += flowed.in_memory;
    flow.sought += flowed.sought;
    flow.retries += flowed.retries;
    flow.reconnects += flowed.reconnects;
    const Jobs::Counts worked = world.users().jobs->counts();
    jobs.done += worked.done;
    jobs.left += worked.left;
    jobs.reconnects += worked.reconnects;
    billed.processed += world.users().billing->counts().processed;
    billed.moved += world.users().billing->counts().moved;
    billed.left += world.users().billing->counts().left;
    billed.given_back += world.users().billing->counts().given_back;
    billed.lost += world.users().billing->counts().lost;
    transfers.committed += world.users().transfers->counts().committed;
    transfers.aborted += world.users().transfers->counts().aborted;
    transfers.unknown += world.users().transfers->counts().unknown;
    transfers.copied += world.users().transfers->counts().copied;
    tallied.steps += world.users().tally->counts().steps;
    tallied.conflicts += world.users().tally->counts().conflicts;
    asked.replies += world.users().asking->counts().replies;
    asked.unserved += world.users().asking->counts().unserved;
    asked.busy += world.users().asking->counts().busy;
    asked.gone += world.users().asking->counts().gone;
    asked.late += world.users().asking->counts().late;
  });
  if (count < 100) return;
  // A simulation without any events proves nothing.
  EXPECT_GT(world_counts.cuts, count * 5);
  EXPECT_GT(world_counts.blocks, count);
  EXPECT_GT(world_counts.crashes, count / 2);
  EXPECT_GT(world_counts.stops, 0U);
  EXPECT_GT(flow.acknowledged, count * 500);
  EXPECT_GT(flow.received, count * 500);
  EXPECT_GT(flow.loose, count * 100);
  EXPECT_GT(flow.in_memory, count * 100);
  EXPECT_GT(flow.sought, count * 10);
  EXPECT_GT(flow.retries, count * 2);
  EXPECT_GT(flow.reconnects, count * 2);
  EXPECT_GT(jobs.done, count * 200);
  EXPECT_GT(jobs.left, count / 2);
  EXPECT_GT(jobs.reconnects, count * 2);
  EXPECT_GT(billed.processed, count * 200);
  EXPECT_GT(billed.moved, count * 4);
  EXPECT_GT(billed.left, count / 2);
  EXPECT_GT(billed.given_back, count / 2);
  EXPECT_GT(billed.lost, 0U);
  EXPECT_GT(transfers.committed, count * 10);
  EXPECT_GT(transfers.copied, count * 20);
  EXPECT_GT(transfers.aborted, count);
  EXPECT_GT(transfers.unknown, count / 10);  // their number depends on the latency of the simulated network
  EXPECT_GT(tallied.steps, count * 10);
  EXPECT_GT(tallied.conflicts, count * 3);
  EXPECT_GT(asked.replies, count * 50);
  EXPECT_GT(asked.unserved, count);
  EXPECT_GT(asked.busy, count);
  EXPECT_GT(asked.gone, count / 4);
  EXPECT_GT(asked.late, count);
}

TEST_F(ClientSimulation, IsTheSameForTheSameSeed) { run_twice(world_of); }

FailoverWorld failover_world_of(std::uint64_t seed) { return FailoverWorld(seed); }

TEST_F(ClientSimulation, OutlivesFailingNodesUnderEverySeed) {
  std::uint64_t failures = 0, received = 0, done = 0, processed = 0, replies = 0;
  const std::uint64_t count = run_every_seed(failover_world_of, [&](FailoverWorld& world) {
    failures += world.failures();
    received += world.users().flow->counts().received;
    done += world.users().jobs->counts().done;
    processed += world.users().billing->counts().processed;
    replies += world.users().asking->counts().replies;
  });
  EXPECT_GE(failures, count);
  EXPECT_GT(std::min({received, done, processed, replies}), count * 50);
}

TEST_F(ClientSimulation, AMemberThatClosesDuringAnElectionGivesItsClaimBack) {
  EXPECT_EQ(failover_world_of(257).run(), "");
}

TEST_F(ClientSimulation, HasTheSameFailoversForTheSameSeed) { run_twice(failover_world_of); }

}  // namespace
}  // namespace sluice::client::sim
