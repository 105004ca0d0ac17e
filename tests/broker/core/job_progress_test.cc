// How long the jobs of a queue take, as the leader of a partition sees it.
#include "broker/core/queues/job_progress.h"

#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

struct TimedJobs : testing::Test {
  /// Returns the longest work in seconds.
  std::int64_t follow(int second, std::uint64_t done, bool has_running_jobs) {
    queue.tally(JobEvent::done).count = done;
    progress.follow(queue, has_running_jobs, std::chrono::seconds(second));
    return progress.longest_work().count() / 1'000;
  }

  QueueHead queue{};
  JobProgress progress;
};

TEST_F(TimedJobs, TheLongestOneCountsWithoutTheIdleTimeBeforeIt) {
  EXPECT_EQ(follow(0, 7, false), 0);
  EXPECT_EQ(follow(100, 7, false), 0);
  EXPECT_EQ(follow(102, 7, true), 0);
  EXPECT_EQ(follow(103, 8, true), 3);
  EXPECT_EQ(follow(113, 9, true), 10);
  EXPECT_EQ(follow(114, 10, true), 10);
  EXPECT_EQ(follow(999, 10, true), 10) << "a job that hangs must not excuse itself";
}

TEST_F(TimedJobs, OneThatBeganUnderAnEarlierLeaderIsNotTimed) {
  EXPECT_EQ(follow(0, 7, true), 0);
  EXPECT_EQ(follow(2, 8, true), 0);
  EXPECT_EQ(follow(602, 9, false), 600);
}

}  // namespace
}  // namespace sluice::broker
