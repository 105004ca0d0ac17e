// The limits of a queue's leaders, at their default sizes.
#include "tests/broker/service/work_machine.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

struct WorkLimits : ::testing::Test, WorkMachine {
  /// All jobs have one key. The worker takes the first one.
  TestWorker& block(int thousands) {
    begin({.lease = 1h, .per_key = 1}, 3);
    TestWorker& one = worker();
    const std::vector<std::byte> thousand = batch_of(std::vector<TestJob>(1000, {.key = "a"}));
    for (int nth = 0; nth < thousands; ++nth) append(thousand);
    EXPECT_EQ(take(one), "0");
    run(1s);
    return one;
  }
};

TEST_F(WorkLimits, ReadingWaitsAtAHundredThousandOpenJobs) {
  TestWorker& one = block(101);
  EXPECT_EQ(jobs(), "1000 ready, 1 running, 99999 blocked");
  EXPECT_TRUE(figures().at_open_limit());
  EXPECT_EQ(settle(one, 0), "ok");
  EXPECT_EQ(take(one), "1");
  checkpoint();
  restart();
  EXPECT_EQ(jobs(), "999 ready, 1 running, 99999 blocked");
  EXPECT_EQ(figures().blocker().offset(), 1);
}

TEST_F(WorkLimits, BlockedJobsGetHalfOfTheGroupsMemory) {
  options.groups.resize(9);
  TestWorker& one = block(25);
  EXPECT_EQ(figures().blocked(), (8U << 20) / kJobRangeBytes);
  EXPECT_TRUE(figures().at_blocked_limit());
  publish(500, 2);
  EXPECT_EQ(take(one), "p2 0-499");
}

TEST_F(WorkLimits, WithoutMemorySixteenJobsRunAndLoseTheirReasons) {
  options.queues.memory_bytes = 0;
  begin();
  publish(100);
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0-15");
  EXPECT_TRUE(figures().at_memory_limit());
  EXPECT_EQ(settle(one, 0, JobOutcome::reject, 16), "ok");
  EXPECT_EQ(applied().jobs.find(Offset(0))->reason, nullptr);
  run(3s);
  EXPECT_EQ(take(one), "16-31") << "the spool has taken the dead jobs";
}

TEST_F(WorkLimits, AQueueHasFiveThousandWorkers) {
  begin();
  TestWorker& first = worker();
  for (int nth = 1; nth < 5000; ++nth) ASSERT_EQ(worker().end, std::nullopt);
  EXPECT_EQ(worker().end, Errc::limit_reached);
  connect(first);
  EXPECT_EQ(first.end, std::nullopt);
  close(first);
  EXPECT_EQ(worker().end, std::nullopt);
}

TEST_F(WorkLimits, ThePartitionsOfWorkersCountAsSubscribed) {
  options.max_subscribed_partitions = 7;
  begin({}, 3);
  TestWorker& first = worker();
  EXPECT_EQ(worker().end, Errc::limit_reached);
  first.session.reset();
  EXPECT_EQ(worker().end, std::nullopt);
}

TEST_F(WorkLimits, ManyPartitionsOnTheDiskGetByWithoutACache) {
  options.queues.cache_bytes = 0;
  begin({.paused = true}, 80);
  for (int nth = 0; nth < 160; ++nth) publish(2, nth % 80);
  run(30s);
  for (int nth = 0; nth < 80; ++nth)
    shard()
        .replica(group_of(nth))
        ->submit(AlterQueueCommand{partition(nth), kQueue, {}}, [](const Result<std::uint64_t>&) {});
  run();
  TestWorker& one = worker();
  for (int job = 0; job < 320; ++job) ASSERT_NE(take(one, {1}), "") << job;
  EXPECT_EQ(take(one), "");
}

}  // namespace
}  // namespace sluice::broker
