// Key-value views of a topic that gets more partitions, in virtual time.
#include <sluice/key_value.h>
#include <sluice/transactions.h>

#include "protocol/base/partitioner.h"
#include "tests/sim/client/spread_cluster.h"

namespace sluice::client::sim {
namespace {

using namespace std::chrono_literals;

class GrownViews : public SpreadCluster {
 protected:
  void SetUp() override {
    add_nodes(1);
    ASSERT_TRUE(outcome_of(admin().create_topic(
        {.name = "t",
         .partitions = 1,
         .settings = {
             {"cleanup.policy", "compact"}, {"delete.retention.ms", "1000"}, {"max.compaction.lag.ms", "500"}}})));
  }
  KeyValue open() { return *outcome_of(add_process().client.key_value("t")); }
  void write(const Message& message) { ASSERT_TRUE(outcome_of(producer_.publish("t", message))); }
  /// Waits for a purge in partition 1, and returns the keys of its remaining tombstones.
  std::string tombstones_after_purge() {
    write({.key = "needless", .partition = 1});
    write({.key = "last", .value = "1", .partition = 1});
    run_for(60s);
    const Subscriber reader = *outcome_of(add_process().client.subscribe({.topics = {"t"}, .from = Position::start()}));
    std::string keys;
    for (auto batch = outcome_of(reader.next(1s)); batch && !batch->empty(); batch = outcome_of(reader.next(1s)))
      for (const Record& record : *batch)
        if (record.partition == 1 && !record.value) keys += record.key.value_or("");
    return keys;
  }
};

TEST_F(GrownViews, ATombstoneStaysWhileItHidesAValueOfAnotherPartition) {
  write({.key = "a", .value = "old"});
  ASSERT_TRUE(outcome_of(admin().grow_topic("t", 2)));
  run_for(1s);
  write({.key = "a", .partition = 1});
  EXPECT_EQ(tombstones_after_purge(), "a");
  EXPECT_FALSE(open().get("a"));
  write({.key = "a", .partition = 0});
  write({.key = "other", .value = "1", .partition = 0});
  run_for(30s);
  EXPECT_EQ(tombstones_after_purge(), "");
}

TEST_F(GrownViews, AConditionFailsInAPartitionThatTheKeyHasLeft) {
  ASSERT_NE(partition_of_key("a", 3), 0);
  write({.key = "other", .value = "1"});
  const auto growth = admin().grow_topic("t", 3);
  while (view().find("t")->partitions.size() < 3) scheduler_.run_for(1us);
  const Message booking{.key = "a", .value = "1"};
  EXPECT_EQ(outcome_of(producer_.publish_if("t", booking, 1)).error_or({}).code, ErrorCode::conflict);
  run_for(1s);
  EXPECT_EQ(outcome_of(producer_.publish_if("t", booking, 0)).value().partition, partition_of_key("a", 3));
}

TEST_F(GrownViews, AKeyBehindAnOpenTransactionHasOneCreator) {
  ASSERT_NE(partition_of_key("a", 3), 0);
  const KeyValue first = open(), second = open();
  const TransactionWriter writer = *outcome_of(add_process().client.transactions({.id = "w"}));
  const Transaction transaction = writer.begin();
  transaction.send("t", Message{.key = "other", .value = "1"});
  run_for(1s);
  const auto early = first.put_if("a", "early", KeyValue::kAbsent);
  run_for(1s);
  ASSERT_TRUE(outcome_of(admin().grow_topic("t", 3)));
  EXPECT_EQ(view().find("t")->settings.grown_to, 3U);
  run_for(1s);
  const auto late = second.put_if("a", "late", KeyValue::kAbsent);
  run_for(1s);
  ASSERT_TRUE(outcome_of(transaction.commit()));
  EXPECT_TRUE(outcome_of(early));
  const auto refused = outcome_of(late);
  EXPECT_TRUE(!refused && refused.error().code == ErrorCode::conflict);
}

}  // namespace
}  // namespace sluice::client::sim
