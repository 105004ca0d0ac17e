// Spills beside a steady producer: their pace, their order, and the checkpoints that wait for them.
#include <gtest/gtest.h>

#include "broker/group/trickle.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

class SteadyProducer : public ::testing::Test {
 protected:
  static constexpr int kPartitions = 8;
  static constexpr std::size_t kSpillBytes = 4U << 20, kStepBytes = 64U << 10, kValueBytes = 16'000;

  void SetUp() override {
    m.spill_bytes = kSpillBytes;
    m.buffer_bytes = 4 * kSpillBytes;
    m.journal_bytes = 8 * kSpillBytes;
    m.tail_bytes = 0;
    ASSERT_TRUE(m.start());
    for (int nth = 0; nth < kPartitions; ++nth) m.create({}, nth);
  }
  /// Produces round robin, with pauses. Returns the most bytes that were spilled for one record.
  std::uint64_t produce(std::size_t bytes) {
    std::uint64_t most = 0;
    for (std::size_t sent = 0; sent < bytes; sent += kValueBytes) {
      const std::uint64_t before = m.shard().report().logs.spilled_bytes;
      EXPECT_TRUE(m.produce(std::string(kValueBytes, 'x'), {}, records++ % kPartitions));
      m.run(std::chrono::milliseconds(5));
      most = std::max(most, m.shard().report().logs.spilled_bytes - before);
    }
    return most;
  }
  /// The journal is half full then.
  void produce_until_checkpoint_is_due() {
    while (2 * m.shard().report().journal_used_bytes < m.journal_bytes) produce(1);
  }

  ShardMachine m;
  int records = 0;
};

TEST_F(SteadyProducer, WaitsForOneSmallSpillAtMost) {
  EXPECT_LE(produce(3 * kSpillBytes), kStepBytes);
  EXPECT_LE(m.shard().report().unspilled_bytes, kSpillBytes);
}

TEST_F(SteadyProducer, ReusesItsFlushBuffersAndLeavesTheNewestRecordsToReaders) {
  produce(3 * kSpillBytes);
  EXPECT_LE(m.shard().report().journal_memory_bytes, kSpillBytes + kSpillBytes / 4);
  for (int nth = 0; nth < kPartitions; ++nth)
    EXPECT_GE(m.replica().find(ShardMachine::partition(nth))->log->unspilled_bytes(),
              kSpillBytes / kPartitions - 2 * kStepBytes);
}

TEST_F(SteadyProducer, HoldsFewFlushBuffersWhileItsRecordsTrickle) {
  constexpr std::size_t kRecords = 300, kBufferBytes = 64U << 10;
  for (std::size_t sent = 0; sent < kRecords; ++sent) {
    ASSERT_TRUE(m.produce("small"));
    m.run(std::chrono::milliseconds(200));
  }
  EXPECT_EQ(m.shard().report().logs.spilled_bytes, 0U);
  EXPECT_LE(m.shard().report().journal_memory_bytes, 4 * kBufferBytes) << "each record has a block of its own there";
  EXPECT_EQ(m.values(), std::vector<std::string>(kRecords, "small"));
}

TEST(Trickle, OnlyASlowSecondAllowsCopiesAndOnlyAFew) {
  const SharedBytes batch = SharedBytes::take(std::vector<std::byte>(1'000)).slice(0, 40);
  Trickle trickle;
  const auto copies_after = [&](std::uint64_t written_bytes) {
    trickle.look(written_bytes, 100);
    int copies = 0;
    for (int nth = 0; nth < 5; ++nth) copies += trickle.for_log(batch).owner() != batch.owner() ? 1 : 0;
    return copies;
  };
  EXPECT_EQ(copies_after(99), 2);
  EXPECT_EQ(copies_after(199), 0);
  EXPECT_EQ(copies_after(200), 2);
}

TEST_F(SteadyProducer, GetsItsCheckpointInStepsAndLosesNothing) {
  produce_until_checkpoint_is_due();
  const LogIndex before = m.replica().checkpoint_index();
  EXPECT_LE(produce(kSpillBytes / 8), kStepBytes);
  produce(kSpillBytes / 2);
  EXPECT_GT(m.replica().checkpoint_index(), before);
  ASSERT_TRUE(m.crash());
  std::size_t found = 0;
  for (int nth = 0; nth < kPartitions; ++nth) found += m.values(nth).size();
  EXPECT_EQ(found, records);
}

TEST_F(SteadyProducer, DelaysNoCheckpointAfterItsLastRecord) {
  produce_until_checkpoint_is_due();
  const LogIndex before = m.replica().checkpoint_index();
  produce(kSpillBytes / 16);
  m.run(std::chrono::seconds(3));
  EXPECT_GT(m.replica().checkpoint_index(), before);
}

}  // namespace
}  // namespace sluice::broker
