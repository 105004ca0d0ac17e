// Which batches of a producer with few requests in flight share a run, and which stay in the journal.
#include <deque>

#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

struct RunChoice : ::testing::Test, ShardMachine {
  static constexpr std::size_t kBytes = 5'000;

  void SetUp() override {
    direct_writes = {
        .least_bytes = 8U << 10, .most_bytes = 48U << 10, .least_stretch_bytes = 1, .sure_stretch_bytes = 8'000};
    journal_bytes = buffer_bytes = 32U << 20;
    ASSERT_TRUE(start());
    for (int nth = 0; nth < 10; ++nth) create({}, nth);
  }
  /// Keeps five batches in flight. Returns the number of runs.
  std::uint64_t runs_of(int batches, int partitions) {
    const std::uint64_t before = shard().report().logs.run_writes;
    for (int nth = 0; nth < batches; ++nth) {
      if (in_flight.size() == 5) await_oldest();
      in_flight.push_back(send(std::string(kBytes, 'x'), {}, false, nth % partitions));
      run(30us);
    }
    return shard().report().logs.run_writes - before;
  }
  void await_oldest() {
    run_until([&] { return in_flight.front()->has_value(); });
    EXPECT_TRUE(in_flight.front()->value());
    in_flight.pop_front();
  }

  std::deque<Answer> in_flight;
};

TEST_F(RunChoice, TheRequestsInFlightShareOneRunAndTheLastOnesDoNotWaitForEver) {
  runs_of(50, 1);
  EXPECT_NEAR(static_cast<double>(runs_of(203, 1)), 40, 2);
  ASSERT_GT(replica().queued_bytes(), 0U);
  run(RunGather::kLongestWait);
  EXPECT_EQ(replica().queued_bytes(), 0U);
  while (!in_flight.empty()) await_oldest();
  ASSERT_TRUE(crash());
  EXPECT_EQ(values().size(), 253U);
}

TEST_F(RunChoice, ShortStretchesGetRunsOnlyWhileTheDiskIsCongested) {
  EXPECT_EQ(runs_of(100, 10), 0U);
  store.stall("", 5ms);
  runs_of(600, 10);
  EXPECT_GT(runs_of(100, 10), 90U);
  store.stall("", 0ms);
  runs_of(1'000, 10);
  EXPECT_EQ(runs_of(100, 10), 0U);
  while (!in_flight.empty()) await_oldest();
  ASSERT_TRUE(crash());
  for (int nth = 0; nth < 10; ++nth) EXPECT_EQ(values(nth).size(), 190U);
}

TEST(RunGather, AProducerWithOneRequestInFlightOrWithManyNeverWaits) {
  RunGather gather;
  gather.submitted(1'000, 1s);
  gather.answered(1'000, 1001ms);
  EXPECT_FALSE(gather.wait_of(1'000, 1001ms));
  gather.submitted(RunGather::kLargestWindow, 1001ms);
  EXPECT_FALSE(gather.wait_of(1'000, 1001ms));
}

TEST(RunGather, RestsWhileWindowsDoNotFill) {
  RunGather gather;
  int waits = 0;
  for (SteadyTime now = 1s; now < 2s; now += 5ms) {
    gather.submitted(5'000, now);
    gather.answered(5'000, now + 2ms);
    waits += gather.wait_of(1'000, now + 2ms) ? 1 : 0;
    EXPECT_FALSE(gather.wait_of(1'000, now + 2ms + RunGather::kLongestWait));
  }
  EXPECT_EQ(waits, 3);
}

}  // namespace
}  // namespace sluice::broker
