// The pace and the place of the scrubber, and the damage that needs no other replica.
#include "tests/broker/shard/shard_trio.h"

namespace sluice::broker {
namespace {

struct Scrubbing : ::testing::Test {
  using Seconds = std::chrono::seconds;
  static constexpr std::uint64_t kBatchBytes = 50'000;

  /// The scrubber begins in a new life, with one sealed segment and one active one.
  void fill(Seconds period, int batches = 3) {
    ASSERT_TRUE(m.start());
    m.create();
    for (int nth = 0; nth < batches; ++nth) ASSERT_TRUE(m.produce(std::string(kBatchBytes, 'x')));
    m.checkpoint();
    ShardTrio::log_of(m).roll();
    ASSERT_TRUE(m.produce("last"));
    m.checkpoint();
    m.scrub_period = period;
    restart();
  }
  void restart() {
    m.store.kill();
    m.end();
    ASSERT_TRUE(m.start());
  }
  DamageStats stats() { return m.shard().damage_stats(); }

  ShardMachine m;
};

TEST_F(Scrubbing, ARoundIsPacedGoesOnAfterARestartAndThenRests) {
  fill(Seconds(64), 160);
  m.run(Seconds(10));
  EXPECT_GT(stats().scrubbed_bytes, 80 * kBatchBytes);
  EXPECT_EQ(stats().scrub_rounds, 0U);
  restart();
  m.run(Seconds(15));
  EXPECT_EQ(stats().scrub_rounds, 1U);
  EXPECT_LT(stats().scrubbed_bytes, 80 * kBatchBytes);
  restart();
  m.run(Seconds(15));
  m.store.reset_counters();
  m.run(Seconds(20));
  EXPECT_EQ(stats().scrubbed_bytes + m.store.counters().reads + m.store.counters().writes, 0U);
  m.run(Seconds(30));
  EXPECT_EQ(stats().scrub_rounds, 1U);
  EXPECT_EQ(stats().found, 0U);
}

TEST_F(Scrubbing, ItCanBeTurnedOff) {
  fill(Seconds(0));
  m.run(Seconds(400));
  EXPECT_EQ(stats().scrubbed_bytes, 0U);
  EXPECT_TRUE(m.files("scrub").empty());
}

TEST_F(Scrubbing, ADamagedCheckpointIsTakenAnew) {
  fill(Seconds(2));
  m.run(Seconds(15));
  const std::string path = m.files("group-1/checkpoint-").at(0);
  for (std::uint64_t kind = 0; kind < 3; ++kind) {
    kind < 2 ? m.store.flip_bit(path, kind * 40, 1) : m.store.put_file(path, {});
    m.run(Seconds(4));
    EXPECT_EQ(stats().repaired, kind + 1);
    EXPECT_TRUE(m.checkpointed());
  }
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.values().size(), 4U);
}

TEST_F(Scrubbing, ADamagedIndexIsRebuilt) {
  fill(Seconds(2));
  const std::string path = m.files(".index").at(0);
  const std::vector<std::byte> sound = m.store.read_view(path).value();
  m.store.flip_bit(path, 60, 1);
  m.run(Seconds(4));
  EXPECT_EQ(m.store.read_view(path).value(), sound);
}

TEST_F(Scrubbing, ASingleNodeServesOnUntilAReadMeetsTheDamage) {
  m.repairs = false;
  fill(Seconds(2));
  ShardTrio::flip(m, 1);
  m.run(Seconds(4));
  EXPECT_EQ(stats().lost_segments, 1U);
  EXPECT_TRUE(m.produce("more"));
  ASSERT_TRUE(m.command(AdvanceStartCommand{ShardMachine::partition(), Offset(3)}));
  m.run(Seconds(4));
  EXPECT_FALSE(m.replica().damaged()) << "retention ends the problem";
}

TEST_F(Scrubbing, APartitionIsServedAgainAfterAReadErrorThatPasses) {
  fill(Seconds(0));
  m.store.fail_next(sim::SimOp::read, ".log");
  EXPECT_EQ(m.values(), std::vector<std::string>{"(unreadable)"});
  m.run(Seconds(3));
  EXPECT_EQ(m.values().size(), 4U);
}

}  // namespace
}  // namespace sluice::broker
