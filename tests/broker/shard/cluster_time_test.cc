// Which clock counts when the nodes of a cluster disagree.
#include "broker/core/cluster/cluster_time.h"

#include <gtest/gtest.h>

#include "tests/sim/clock/sim_clock.h"

namespace sluice::broker {
namespace {

struct WrongClock : ::testing::TestWithParam<int> {
  void hear(int node, WallTime own, WallTime agreed = {}) { time.hear(NodeId(node), {own, agreed}, clock, right); }

  sluice::sim::SimScheduler scheduler;
  sluice::sim::SimClock clock{scheduler, 1};
  const WallTime right = clock.wall();
  const Millis error = std::chrono::minutes(GetParam());
  ClusterTime time;
};
INSTANTIATE_TEST_SUITE_P(Minutes, WrongClock, ::testing::Values(2, -2, 12'000, -12'000));

TEST_P(WrongClock, IsDisputedByOneNodeAndOutvotedByTwo) {
  clock.set_wall_skew(error);
  hear(2, right);
  EXPECT_TRUE(time.is_disputed());
  EXPECT_EQ(time.now(clock), right);
  hear(3, right);
  EXPECT_FALSE(time.is_disputed());
  EXPECT_EQ(time.ahead(clock), error);
}

TEST_P(WrongClock, DoesNotCountEvenBeforeTheNextBeat) {
  hear(2, right);
  clock.set_wall_skew(error);
  EXPECT_EQ(time.now(clock), right);
}

TEST_P(WrongClock, YieldsToANodeThatKnowsTheAgreedTime) {
  clock.set_wall_skew(error);
  hear(2, right, right);
  EXPECT_FALSE(time.is_disputed());
  EXPECT_EQ(time.now(clock), right);
}

TEST_P(WrongClock, DoesNotGoBackForDelayedBeats) {
  constexpr Millis kStep{500};
  const auto hear_both = [&](WallTime told) {
    for (const int node : {2, 3}) hear(node, told);
  };
  hear_both(right);
  clock.set_wall_skew(error);
  scheduler.run_for(kStep);
  hear_both(right);
  EXPECT_EQ(time.now(clock), right + kStep);
  for (int step = 1; step <= 4; ++step) {
    scheduler.run_for(kStep);
    hear_both(right + step * kStep);
  }
  EXPECT_EQ(time.now(clock), right + 4 * kStep) << "the other clocks were really set back";
}

TEST_P(WrongClock, OfAnotherNodeCountsOnlyWithAMajority) {
  hear(2, right);
  hear(2, right + error, right + error);
  EXPECT_EQ(time.now(clock), right);
  clock.set_wall_skew(error);
  hear(2, right + error);
  EXPECT_EQ(time.now(clock), right + error);
}

}  // namespace
}  // namespace sluice::broker
