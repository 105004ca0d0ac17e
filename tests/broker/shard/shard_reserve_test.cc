// A shard whose disk another program fills to the last block.
#include "protocol/base/byte_sizes.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

/// Partition 0 is large, and partition 1 stands for the positions of a consumer group.
struct ShardReserve : ::testing::Test, ShardMachine {
  static constexpr std::int64_t kRecords = 60;

  void SetUp() override {
    reserve_bytes = 512U << 10;
    spill_bytes = kMiB;
    buffer_bytes = journal_bytes = 4 * kMiB;
    store.set_capacity(64 * kMiB);
    ASSERT_TRUE(start());
    create();
    create({}, 1);
    for (int i = 0; i < kRecords; ++i) ASSERT_TRUE(produce(large));
    run(std::chrono::seconds(30));
  }
  /// The other program takes each free block for ten seconds.
  void fill() {
    for (int i = 0; i < 1'000; ++i) {
      store.set_capacity(store.used_bytes());
      run(Millis(10));
    }
    store.set_capacity(store.used_bytes());
    ASSERT_TRUE(shard().disk_full());
  }
  void expect_room() {
    run(std::chrono::seconds(7));
    EXPECT_FALSE(shard().disk_full());
    EXPECT_EQ(files("/reserve-").size(), 16U);
    ASSERT_TRUE(produce("after", {}, 1));
    ASSERT_TRUE(crash());
    EXPECT_EQ(values(1).back(), "after");
  }

  const std::string large = std::string(60'000, 'w');
};

TEST_F(ShardReserve, TheJournalGoesOnWithoutAnyNewBlock) {
  store.set_capacity(1);
  run(std::chrono::seconds(10));
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(produce("position", {}, 1)) << i;
  EXPECT_EQ(files("/reserve-").size(), 16U);
  EXPECT_TRUE(command(DeletePartitionCommand{partition()}));
}

TEST_F(ShardReserve, ATrimFreesTheDiskAfterARestart) {
  fill();
  ASSERT_TRUE(crash());
  fill();
  ASSERT_TRUE(command(AdvanceStartCommand{partition(), Offset(kRecords)}));
  expect_room();
}

TEST_F(ShardReserve, PositionsLeaveEnoughForADeletion) {
  fill();
  for (int i = 0; i < 2'000; ++i) {
    send(std::string(1'000, 'p'), {}, false, 1);
    run(Millis(20));
  }
  const auto refused = produce("position", {}, 1);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::no_space);
  ASSERT_TRUE(command(DeletePartitionCommand{partition()}));
  expect_room();
}

TEST_F(ShardReserve, ATrimNeedsNoRoomForACheckpoint) {
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(produce(large, {}, 1));
  store.set_capacity(store.used_bytes());
  ASSERT_TRUE(command(AdvanceStartCommand{partition(), Offset(kRecords)}));
  expect_room();
  EXPECT_EQ(values(1).size(), 11U);
}

TEST_F(ShardReserve, ATrimFreesAPartOfASegment) {
  for (int i = 0; i < 10; ++i, run(Millis(500))) store.set_capacity(store.used_bytes() + 200'000);
  ASSERT_TRUE(shard().disk_full());
  ASSERT_TRUE(command(AdvanceStartCommand{partition(), Offset(kRecords - 2)}));
  expect_room();
  ASSERT_TRUE(produce("next"));
  EXPECT_EQ(values(), (std::vector<std::string>{large, large, "next"}));
}

TEST_F(ShardReserve, AStartRepeatsATrimWhoseFilesAreGone) {
  ASSERT_TRUE(produce("trimmed"));
  ASSERT_TRUE(produce("kept"));
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(produce(large, {}, 1));
  store.set_capacity(1);
  ASSERT_TRUE(command(AdvanceStartCommand{partition(), Offset(kRecords + 1)}));
  run(std::chrono::seconds(5));
  EXPECT_TRUE(files("0000-0/00000000000000000000").empty());
  store.set_capacity(64 * kMiB);
  ASSERT_TRUE(crash());
  expect_room();
  EXPECT_FALSE(replica().damaged());
  EXPECT_EQ(values(), std::vector<std::string>{"kept"});
}

TEST_F(ShardReserve, ADeletionNeedsNoRoomForACheckpoint) {
  ASSERT_TRUE(produce("in the journal"));
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(produce(large, {}, 1));
  store.set_capacity(1);
  const LogIndex checkpointed = replica().checkpoint_index();
  ASSERT_TRUE(command(DeletePartitionCommand{partition()}));
  run(std::chrono::seconds(5));
  EXPECT_TRUE(files("0000-0/").empty());
  ASSERT_EQ(replica().checkpoint_index(), checkpointed);
  store.set_capacity(64 * kMiB);
  ASSERT_TRUE(crash());
  expect_room();
  EXPECT_FALSE(replica().damaged());
  EXPECT_EQ(values(1).size(), 11U);
}

TEST_F(ShardReserve, AStartFindsNoDamageInTrimmedDirectWrites) {
  direct_writes = {.least_bytes = 1, .most_bytes = 64U << 10, .least_batch_bytes = 1'000, .least_stretch_bytes = 1};
  ASSERT_TRUE(crash());
  for (int i = 0; i < 6; ++i) ASSERT_TRUE(produce(i % 2 == 0 ? "small" : large));
  ASSERT_GT(shard().report().logs.run_writes, 0U);
  store.set_capacity(1);
  ASSERT_TRUE(command(AdvanceStartCommand{partition(), Offset(kRecords + 6)}));
  run(std::chrono::seconds(20));  // checkpoints first try one piece of the reserve a second
  ASSERT_TRUE(files("0000-0/00000000000000000000").empty());
  disk().sync_dir(replica().find(partition())->log->directory(), [](const Result<void>&) {});
  run();
  store.set_capacity(64 * kMiB);
  ASSERT_TRUE(crash());
  for (int i = 0; i < 20; ++i, run(Millis(500))) ASSERT_FALSE(replica().damaged()) << i;
  ASSERT_TRUE(produce("next"));
  EXPECT_EQ(values(), std::vector<std::string>{"next"});
}

TEST_F(ShardReserve, APartOfASegmentIsFreedOnceItsRestFits) {
  // The small records make the rest look smaller than it is.
  for (int i = 0; i < 103; ++i) ASSERT_TRUE(produce(i < 100 ? "small" : large));
  checkpoint();
  for (int i = 0; i < 10; ++i, run(Millis(500))) store.set_capacity(store.used_bytes() + 120'000);
  ASSERT_TRUE(command(AdvanceStartCommand{partition(), Offset(kRecords + 100)}));
  run(std::chrono::seconds(4));
  ASSERT_EQ(replica().find(partition())->uncut_start, Offset(kRecords + 100));
  store.set_capacity(store.used_bytes() + 250'000);
  run(std::chrono::seconds(5));
  expect_room();
  EXPECT_EQ(values(), std::vector<std::string>(3, large));
}

}  // namespace
}  // namespace sluice::broker
