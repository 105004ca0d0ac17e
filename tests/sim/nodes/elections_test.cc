// Elections on machines that stall, and the election timeout that follows from them.
#include "tests/sim/nodes/quiet_trio.h"

namespace sluice::broker::sim {
namespace {

struct NoisyMachines : QuietTrio {
  std::uint64_t total(std::uint64_t ServiceStats::* figure) {
    std::uint64_t sum = 0;
    for (const Machine* const node : running())
      for (std::uint32_t shard = 0; shard < node->life()->shard_count(); ++shard)
        sum += node->life()->api(shard).context().stats.*figure;
    return sum;
  }
  std::uint64_t elections() { return total(&ServiceStats::elections); }
  std::uint64_t timeout_ms() { return running().front()->life()->api(0).context().stats.election_timeout_ms; }
  /// Returns the number of elections meanwhile.
  std::uint64_t pause_in_turn(int rounds, Millis length, Millis every) {
    const std::uint64_t before = elections();
    for (int round = 0; round < rounds; ++round)
      for (const auto& node : machines_) {
        node->pause(length);
        run_for(every / 3);
      }
    return elections() - before;
  }
};

TEST_F(NoisyMachines, ElectionsEndWhileThePausesGoOn) {
  EXPECT_GT(pause_in_turn(8, Millis(400), Millis(2'000)), 0U);
  EXPECT_EQ(pause_in_turn(15, Millis(400), Millis(2'000)), 0U);
  EXPECT_GE(total(&ServiceStats::pauses), 3 * 23U);
  EXPECT_TRUE(std::ranges::any_of(machines_,
                                  [](const auto& node) { return view_at(*node).faults(node->id()).causes_elections; }));
}

TEST_F(NoisyMachines, LinksOutlastLongPausesAndACrashStillFailsOverQuickly) {
  pause_in_turn(6, Millis(1'300), Millis(4'500));
  EXPECT_EQ(pause_in_turn(4, Millis(1'300), Millis(4'500)), 0U);
  controller().die(false);
  run_until(Millis(1'500), [this] { return leaderless(); });
}

TEST_F(NoisyMachines, AFlappingNetworkRaisesTheTimeoutToo) {
  const Machine& flapping = controller();
  const auto flap = [&](int times) {
    for (int nth = 0; nth < 2 * times; ++nth) {
      cut_off(flapping, nth % 2 == 0);
      run_for(Millis(nth % 2 == 0 ? 600 : 2'400));
    }
    return elections();
  };
  const std::uint64_t at_first = flap(8);
  EXPECT_GT(at_first, 0U);
  EXPECT_EQ(flap(4), at_first);
}

TEST_F(NoisyMachines, HandOversAreNoElectionsAndFewPausesChangeNothing) {
  const std::uint64_t before = elections();
  ASSERT_TRUE(controller().life()->replica(kControllerGroup).hand_over(NodeId()));
  run_for(Millis(2'000));
  EXPECT_EQ(elections(), before);
  pause_in_turn(2, Millis(800), Millis(6'000));
  EXPECT_EQ(timeout_ms(), 300U);
}

TEST(StallsOfAShard, OutagesDoNotCountAndTheTimeoutReturns) {
  Stalls stalls(Millis(300));
  SteadyTime now{0};
  for (int nth = 0; nth < 12; ++nth) stalls.add(Millis(3'000), now += Millis(4'000));
  for (int nth = 0; nth < 12; ++nth) {
    EXPECT_EQ(stalls.needed_timeout(now), Millis(0));
    stalls.add(Millis(500), now += Millis(10'000));
  }
  EXPECT_EQ(stalls.needed_timeout(now), Millis(750));
  EXPECT_EQ(stalls.needed_timeout(now + Stalls::kRememberedFor), Millis(0));
}

}  // namespace
}  // namespace sluice::broker::sim
