// The sum of the groups' lag has every record once. The list names the largest lags and stays short.
#include "broker/service/groups/group_lags.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

constexpr std::int64_t kNow = 10'000'000'000, kMinute = 60'000;

struct Place {
  const char* group;
  const char* topic;
  std::int32_t partition;
  std::int64_t position, since_ms;
};

GroupLags sum_of(const std::vector<Place>& places) {
  LagSum sum(kNow);
  for (const Place& place : places) {
    CommittedOffset offset;
    offset.offset = Offset(place.position);
    offset.since_ms = place.since_ms;
    sum.add({place.group, place.topic, PartitionIndex(place.partition)}, offset, {Offset(10), Offset(100)});
  }
  return sum.take();
}

std::string topics(const GroupLags& lags) {
  std::string text;
  for (const TopicLag& lag : lags.topics) text += fmt::format("{}/{} {}; ", lag.group, lag.topic, lag.records);
  return text;
}

TEST(GroupLags, AddsPartitionsUpByGroupAndTopic) {
  const GroupLags lags =
      sum_of({{"a", "x", 0, 100, kNow}, {"a", "x", 1, 70, kNow}, {"a", "y", 0, 100, kNow}, {"b", "y", 0, 60, kNow}});
  EXPECT_EQ(topics(lags), "b/y 40; a/x 30; a/y 0; ");
}

TEST(GroupLags, DeletedRecordsAndLaterEndsDoNotCount) {
  EXPECT_EQ(topics(sum_of({{"a", "x", 0, 0, kNow}})), "a/x 90; ") << "the log begins at 10";
  EXPECT_EQ(topics(sum_of({{"a", "x", 0, 120, kNow}})), "a/x 0; ") << "the position moved after the end was read";
}

TEST(GroupLags, HasTheLongestTimeThatAPositionWithLagHasNotMoved) {
  const GroupLags lags = sum_of({{"a", "x", 0, 20, kNow - kMinute},
                                 {"a", "x", 2, 100, kNow - 5 * kMinute},
                                 {"a", "x", 3, 30, kNow - 2 * kMinute},
                                 {"b", "x", 0, 99, kNow - 1}});
  ASSERT_EQ(topics(lags), "a/x 150; b/x 1; ");
  EXPECT_EQ(lags.topics[0].unmoved_ms, 2 * kMinute);
  EXPECT_EQ(lags.topics[1].unmoved_ms, 1);
}

TEST(GroupLags, KeepsTheLargestAndAddsUpTheRest) {
  GroupLags all;
  for (int coordinator = 0; coordinator < 3; ++coordinator) {
    GroupLags part;
    for (std::size_t nth = 0; nth < GroupLags::kMostTopics; ++nth)
      part.topics.push_back({fmt::format("group-{}-{}", coordinator, nth), "x", nth % 500 + 1});
    all.add(std::move(part));
  }
  EXPECT_EQ(all.topics.size(), GroupLags::kMostTopics);
  EXPECT_EQ(all.topics.front().records, 500U);
  std::uint64_t records = all.other_records;
  for (const TopicLag& lag : all.topics) records += lag.records;
  EXPECT_EQ(records, 3U * 2U * 500U * 501U / 2U) << "none is lost";
}

}  // namespace
}  // namespace sluice::broker
