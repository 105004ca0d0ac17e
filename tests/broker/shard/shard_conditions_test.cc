// Conditional appends at the leader, and its tables of keys.
#include <gtest/gtest.h>

#include "broker/core/partition/key_tables.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

SharedBytes batch_with_key(std::string_view key, std::int32_t sequence = -1) {
  BatchBuilder builder(
      sequence < 0
          ? BatchBuilder::Options{}
          : BatchBuilder::Options{.producer_id = ProducerId(5), .producer_epoch = 0, .base_sequence = sequence});
  builder.add(1'700'000'000'000, as_bytes(key), as_bytes(std::string(5'000, 'v')));
  return SharedBytes::take(builder.build());
}

/// The parameter says whether batches go past the journal.
class ShardConditions : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    m_.direct_writes.least_bytes = GetParam() ? 1 : 0;
    m_.direct_writes.most_bytes = 32U << 10;
    m_.direct_writes.least_stretch_bytes = 1;
    ASSERT_TRUE(m_.start());
    m_.create();
  }
  void send(std::string_view key, std::optional<Offset> since, std::int32_t sequence = -1) {
    const SharedBytes batch = batch_with_key(key, sequence);
    const auto note = [this](const Result<AppendResult>& result) {
      answers_ += result                                  ? std::to_string(result->base_offset.value) + " "
                  : result.error().code == Errc::conflict ? "conflict "
                                                          : "error ";
      --waiting_;
    };
    ++waiting_;
    m_.replica().append({.partition = ShardMachine::partition(),
                         .header = *parse_batch_header(batch),
                         .batch = batch,
                         .done = note,
                         .unchanged_since = since,
                         .most_partitions = most_partitions_});
  }
  /// In the order in which they came.
  std::string answers() {
    m_.run_until([this] { return waiting_ == 0; });
    return std::exchange(answers_, {});
  }

  std::string answers_;
  int waiting_ = 0;
  std::uint32_t most_partitions_ = 1;
  ShardMachine m_;
};
INSTANTIATE_TEST_SUITE_P(Direct, ShardConditions, testing::Bool());

TEST_P(ShardConditions, AConflictWaitsUntilItsCauseIsApplied) {
  send("a", Offset(0));
  send("b", std::nullopt);
  send("b", Offset(0));
  send("c", Offset(0));
  EXPECT_EQ(answers(), "0 1 conflict 2 ");
  EXPECT_EQ(m_.shard().report().counters.conditional_batches, 2U);
}

TEST_P(ShardConditions, NoBatchThatAssumesFewerPartitionsFollowsAGrowth) {
  TopicSettings settings;
  settings.grown_to = 2;
  m_.replica().submit(AlterPartitionCommand{ShardMachine::partition(), settings}, [](const Result<std::uint64_t>&) {});
  send("a", Offset(0));
  send("b", std::nullopt);
  EXPECT_EQ(answers(), "conflict 0 ");
  send("a", Offset(1));
  most_partitions_ = 2;
  send("a", Offset(1));
  EXPECT_EQ(answers(), "conflict 1 ");
}

TEST_P(ShardConditions, AConflictIsLostWithItsCause) {
  send("a", Offset(0));
  send("a", Offset(0));
  m_.run_until([this] { return m_.shard().report().counters.conflicts == 1; });
  m_.replica().close();
  EXPECT_EQ(answers(), "error error ");
}

TEST_P(ShardConditions, ANewLeaderKnowsRetriesAndAssumesThatAllKeysChanged) {
  send("a", Offset(0), 0);
  EXPECT_EQ(answers(), "0 ");
  ASSERT_TRUE(m_.crash());
  send("a", Offset(0), 0);
  send("b", Offset(0), 1);
  send("b", Offset(2), 1);
  send("b", Offset(1), 1);
  EXPECT_EQ(answers(), "0 conflict error 1 ");
}

class KeyTablesTest : public testing::Test {
 protected:
  /// The answer for a key that is never written.
  std::int64_t since(std::int64_t end, int nth = 0) {
    now_ += Nanos(1);
    return tables_.unchanged_since(ShardMachine::partition(nth), Offset(end), probe_, now_)->value;
  }
  void write(std::int64_t offset, bool readable = true) {
    const SharedBytes batch = batch_with_key("other");
    BatchHeader header = *parse_batch_header(batch);
    header.base_offset = Offset(offset);
    tables_.submitted(ShardMachine::partition(), header, readable ? batch : batch.slice(0, kBatchHeaderSize + 3));
  }

  const SharedBytes probe_ = batch_with_key("probe");
  KeyTables tables_;
  SteadyTime now_{0};
};

TEST_F(KeyTablesTest, AnUnreadableOrUnseenBatchChangesAllKeys) {
  EXPECT_EQ(since(5), 5);
  write(5);
  EXPECT_EQ(since(6), 5);
  write(6, false);
  EXPECT_EQ(since(7), 7);
  write(9);
  EXPECT_EQ(since(10), 9);
  EXPECT_EQ(
      tables_.unchanged_since(ShardMachine::partition(), Offset(10), ShardMachine::batch("no key"), now_).error().code,
      Errc::invalid_record);
}

TEST_F(KeyTablesTest, DropsTheLeastRecentlyUsedAndIdleTables) {
  constexpr int kMost = KeyTables::kMostTables;
  since(0);
  write(0);
  for (int nth = 1; nth < kMost; ++nth) since(0, nth);
  tables_.drop_idle(now_);
  EXPECT_EQ(since(1), 0);
  for (int nth = 1; nth <= kMost; ++nth) since(0, nth);
  EXPECT_EQ(since(1), 1);
  tables_.drop_idle(now_ + KeyTables::kIdleTime);
  EXPECT_TRUE(tables_.empty());
}

}  // namespace
}  // namespace sluice::broker
