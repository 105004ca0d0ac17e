#include "broker/core/topics/coordinator_topics.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

/// The expected numbers are those of Java's Math.abs("...".hashCode()) % 50.
TEST(CoordinatorTopics, AGroupIsInThePartitionThatKafkaWouldChoose) {
  EXPECT_EQ(coordinator_partition("").value, 0);
  EXPECT_EQ(coordinator_partition("a").value, 97 % 50);
  EXPECT_EQ(coordinator_partition("my-group").value, 12);
  EXPECT_EQ(coordinator_partition("console-consumer-12345").value, 6);
  EXPECT_EQ(coordinator_partition("gr\u00fcn").value, 49);          // one UTF-16 unit
  EXPECT_EQ(coordinator_partition("\U0001F600").value, 49);         // two of them
  EXPECT_EQ(coordinator_partition("polygenelubricants").value, 0);  // its hash is the smallest number
}

TEST(CoordinatorTopics, TheIdIsConstant) {
  const auto id = coordinator_topic_id(kGroupsTopic);
  ASSERT_TRUE(id);
  EXPECT_EQ(id->hex(), "636f6e73756d65725f6f666673657473");
  EXPECT_TRUE(keeps_latest_records(*id));
  EXPECT_FALSE(keeps_latest_records(TopicId{}));
  EXPECT_FALSE(coordinator_topic_id("orders"));
}

TEST(CoordinatorTopics, TakeATenthOfASmallDisk) {
  const TopicSettings small = coordinator_topic_settings(1'000'000'000);
  EXPECT_EQ((small.retention_bytes + static_cast<std::int64_t>(small.segment_bytes)) * kCoordinatorPartitions,
            100'000'000);
  EXPECT_EQ(coordinator_topic_settings(1ULL << 40).retention_bytes, 16 << 20);
}

}  // namespace
}  // namespace sluice::broker
