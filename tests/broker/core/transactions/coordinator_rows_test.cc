// Pending rows and idle ids, over the latest records of a coordinator's partition.
#include <gtest/gtest.h>

#include "broker/core/transactions/idle_ids.h"
#include "broker/core/transactions/transaction_row.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

class CoordinatorRows : public ::testing::Test {
 protected:
  void put(const std::string& key, const std::optional<std::string>& value, std::int64_t producer = -1) {
    BatchBuilder builder({.producer_id = ProducerId(producer), .transactional = producer >= 0});
    builder.add(0, as_bytes(key), value ? std::optional(as_bytes(*value)) : std::nullopt);
    ASSERT_TRUE(records->apply(builder.build()));
  }
  /// Returns the value of `k` after the marker.
  std::string end(std::int64_t producer, Decision decision = Decision::commit) {
    EXPECT_TRUE(records->apply(encode_marker({.producer = ProducerId(producer), .decision = decision}, 0)));
    return std::string(records->find("k").value_or(LatestRecord()).value);
  }
  void put_id(const std::string& id, std::int64_t changed_ms, TransactionState state = TransactionState::empty) {
    put(id, encode_transaction({.producer = {ProducerId(1)}, .state = state, .changed_ms = changed_ms}));
  }

  std::shared_ptr<LatestRecords> records = std::make_shared<LatestRecords>();
};

TEST_F(CoordinatorRows, TheOrderOfTheLogDecidesAmongPendingRows) {
  put("k", "replaced", 3);
  for (int producer = 1; producer <= 5; ++producer) put("k", std::to_string(producer), producer);
  EXPECT_EQ(end(4, Decision::abort), "");
  EXPECT_EQ(end(2), "2");
  EXPECT_EQ(end(1), "2");
  EXPECT_EQ(end(3), "3");
  put("k", std::nullopt);
  EXPECT_EQ(end(5), "");
  EXPECT_EQ(records->memory_bytes(), 0U);
}

TEST_F(CoordinatorRows, ACheckpointHasThePendingRowsOfItsMoment) {
  put("k", "old");
  put("k", "first", 2);
  put("k", "second", 0);
  const PendingRows::Map pending = records->pending();
  LatestSnapshot snapshot(records);
  EXPECT_EQ(end(0), "second");
  LatestRecords restored;
  while (!snapshot.done()) ASSERT_TRUE(restored.restore(snapshot.next(1)));
  EXPECT_EQ(restored.find("k")->value, "old");
  EXPECT_EQ(restored.pending(), pending);
}

TEST_F(CoordinatorRows, TheLongestIdleIdGoesFirst) {
  for (int nth = 1; nth <= 1200; ++nth) put_id(std::to_string(nth), nth);
  put_id("open", 0, TransactionState::ongoing);
  put_id("in use", 0);
  IdleIds idle(*records, [](std::string_view id) { return id == "in use"; });
  EXPECT_EQ(idle.take(2000, Millis(2000)), std::nullopt);
  put_id("1", 2000);
  for (int nth = 2; nth <= 1200; ++nth) {
    ASSERT_EQ(idle.take(2000, Millis(800)), std::to_string(nth));
    put(std::to_string(nth), std::nullopt);
  }
  EXPECT_EQ(idle.take(2799, Millis(800)), std::nullopt);
  EXPECT_EQ(idle.take(2800, Millis(800)), "1");
}

}  // namespace
}  // namespace sluice::broker
