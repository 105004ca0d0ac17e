// The rules of the backlog. tests/process/test_backlog.py shows that the figures reach them.
#include "broker/core/console/backlog.h"

#include <gtest/gtest.h>

#include "broker/core/console/lag_cause.h"
#include "tests/broker/console/samples.h"

namespace sluice::broker {
namespace {

/// The group is at 40 of 100 in partition 1 of `t`. The partitions 0 and 2 are empty.
class GroupBacklog : public testing::Test {
 protected:
  GroupBacklog() {
    figures_.topics = {{.name = "t", .id = {}, .partitions = 3}, {.name = "u", .id = {}, .first = 3, .partitions = 1}};
    figures_.partitions = {{0, 0}, {0, 100}, {0, 0}, {0, 7}};
    group_.positions = {{"t", 1, 40}};
  }
  Result<native::pb::Backlog> told() const { return backlog_of(with_all_partitions(group_, figures_)); }
  native::pb::Backlog sum() const { return told().value(); }

  Figures figures_;
  GroupFigures group_ = billing();
};

TEST_F(GroupBacklog, LeavesOutDeletedRecordsAndTopics) {
  EXPECT_EQ(sum().backlog(), 60U);
  figures_.partitions[1].start = 90;
  group_.positions.insert(group_.positions.begin(), {"gone", 0, 5});
  EXPECT_EQ(sum().backlog(), 10U);
  EXPECT_EQ(sum().partitions(), 3U);
}

TEST_F(GroupBacklog, CountsPartitionsWithoutAPositionFromTheirStart) {
  figures_.partitions[2] = {1'000, 1'005};
  group_.subscribed = {"u", "missing"};
  EXPECT_EQ(sum().backlog(), 60U + 5 + 7);
  EXPECT_EQ(sum().partitions_without_position(), 2U);
}

TEST_F(GroupBacklog, CountsAStuckPartitionAsOneRecord) {
  group_.positions[0].stuck = true;
  EXPECT_EQ(sum().backlog(), 1U);
  EXPECT_EQ(sum().lag(), 60U);
}

TEST_F(GroupBacklog, IsStuckWithoutMembersOnlyInACrashLoop) {
  GroupFigures group = billing();
  group.members.clear();
  const auto stuck_after = [&](std::vector<std::int64_t> restarts_ms) {
    group.facts.turnover.restarts_ms = std::move(restarts_ms);
    return is_stuck(group, group.positions[0], kSampleNowMs + kOneMinuteMs, Millis(kOneMinuteMs));
  };
  EXPECT_FALSE(stuck_after({kSampleNowMs - 1, kSampleNowMs + 1}));
  EXPECT_TRUE(stuck_after({kSampleNowMs + 1, kSampleNowMs + 2}));
}

TEST_F(GroupBacklog, IsFinishedBehindTheLastCommittedRecordUnlessMoreMayCome) {
  figures_.partitions[1].uncommitted_tail = 60;
  figures_.partitions[1].stable = 98;
  EXPECT_EQ(sum().backlog(), 0U);
  EXPECT_FALSE(sum().finished());
  figures_.partitions[1].stable = 100;
  EXPECT_TRUE(sum().finished());
  group_.state = "PreparingRebalance";
  EXPECT_FALSE(sum().finished());
  group_.positions.clear();
  EXPECT_FALSE(told());
  group_.state = "Stable";
  EXPECT_FALSE(sum().finished());
}

TEST_F(GroupBacklog, IsUnknownAndUnreportedWithoutOneEnd) {
  group_.is_reported_here = true;
  figures_.groups = {group_, billing()};
  EXPECT_EQ(reported_backlogs(figures_).size(), 1U);
  for (const PartitionFigures& unknown : {PartitionFigures(), {.start = 0, .end = 0, .outdated = true}}) {
    figures_.partitions[2] = unknown;
    EXPECT_FALSE(told());
    EXPECT_TRUE(reported_backlogs(figures_).empty());
  }
}

TEST(QueueBacklog, HasTheJobsThatNeedAWorker) {
  QueueFigures queue{.name = "mailer"};
  EXPECT_FALSE(backlog_of(queue).value().finished());
  queue.topics = {
      {"t", {.partitions = 2, .answered = 2, .ready = 1, .running = 2, .waiting = 4, .blocked = 8, .dead = 16}}};
  EXPECT_EQ(backlog_of(queue).value().backlog(), 3U);
  queue.rules.paused = true;
  EXPECT_EQ(backlog_of(queue).value().backlog(), 2U);
  queue.topics[0].jobs.answered = 1;
  EXPECT_FALSE(backlog_of(queue));
}

}  // namespace
}  // namespace sluice::broker
