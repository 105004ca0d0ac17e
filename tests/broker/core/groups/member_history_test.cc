// The history of joins and leaves: its restarts and its limits.
#include "broker/core/groups/member_history.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

TEST(MemberHistory, AJoinIsARestartOnceForEachEnd) {
  MemberHistory history;
  const auto restarts_after = [&](MemberChange change, std::size_t disconnected = 0) {
    history.add("g", {0, change, "m", "host"}, disconnected);
    return history.turnover("g", 0).restarts_ms.size();
  };
  EXPECT_EQ(restarts_after(MemberChange::joined), 0U);
  EXPECT_EQ(restarts_after(MemberChange::joined, 1), 1U) << "the first member still has its place";
  restarts_after(MemberChange::disconnected);
  restarts_after(MemberChange::moved);
  EXPECT_EQ(restarts_after(MemberChange::joined), 1U);
  restarts_after(MemberChange::left);
  EXPECT_EQ(restarts_after(MemberChange::joined), 2U);
  EXPECT_EQ(history.turnover("g", Turnover::kMinutes * 60'000).joins, 0U);
}

TEST(MemberHistory, TheOldestEventsAndGroupsGo) {
  MemberHistory history;
  for (std::int64_t time = 0; time < 3'000; ++time)
    history.add(std::to_string(time / 300), {time, MemberChange::left, "m", "host"}, 0);
  EXPECT_TRUE(history.events("0").empty());
  ASSERT_EQ(history.events("9").size(), MemberHistory::kMostOfAGroup);
  EXPECT_EQ(history.events("9").front().time_ms, 2'999);
}

}  // namespace
}  // namespace sluice::broker
