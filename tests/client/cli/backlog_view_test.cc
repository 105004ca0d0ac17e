#include "client/cli/groups/backlog_view.h"

#include <gtest/gtest.h>

namespace sluice::cli {
namespace {

TEST(GroupWait, LeavesOnlyJobsThatAreDueAfterItsTime) {
  Backlog queue{.is_queue = true, .partitions = 1, .waiting = 1, .blocked = 3, .next_due_in_ms = 30'000};
  EXPECT_FALSE(is_worked_off(queue, std::chrono::seconds(30)));
  EXPECT_TRUE(is_worked_off(queue, std::chrono::seconds(29)));
  for (const auto count : {&Backlog::ready, &Backlog::running, &Backlog::uncommitted}) {
    queue.*count = 1;
    EXPECT_FALSE(is_worked_off(queue, std::chrono::seconds(29)));
    queue.*count = 0;
  }
}

TEST(GroupWait, LooksAgainIfAJobHasEndedBetweenTwoLooks) {
  EXPECT_TRUE(is_at_rest({.done = 7}, {.done = 7}));
  EXPECT_FALSE(is_at_rest({.done = 7}, {.done = 8}));
  EXPECT_FALSE(is_at_rest({}, {.dead = 1}));
}

TEST(GroupWait, QuotesTheNameInItsAdvice) {
  EXPECT_NE(remaining_work_advice({.members = 1}, "a; b").find("describe 'a; b'"), std::string::npos);
}

}  // namespace
}  // namespace sluice::cli
