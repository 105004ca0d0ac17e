// The limits of a queue's leaders, at their default sizes.
#include "tests/broker/service/work_machine.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

struct WorkLimits : ::testing::Test, WorkMachine {
  /// All jobs have one key. The worker takes the first one. At level 2, blocked jobs stay in memory.
  TestWorker& block(int thousands) {
    begin({.lease = 1h, .per_key = 1}, 3);
    set_level(2);
    TestWorker& one = worker();
    const std::vector<std::byte> thousand = batch_of(std::vector<TestJob>(1000, {.key = "a"}));
    for (int nth = 0; nth < thousands; ++nth) append(thousand);
    EXPECT_EQ(take(one), "0");
    run(1s);
    return one;
  }
  std::size_t memory_bytes() {
    std::size_t bytes = 0;
    for (const auto& [attached, queue] : replica().queues().all()) bytes += queue->jobs.memory_bytes();
    return bytes;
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

/// Running jobs can't leave the memory. The second queue begins when the first one has taken all that it can.
TEST_F(WorkLimits, AQueueThatFillsTheMemoryLeavesAReserveToOthers) {
  options.queues.memory_bytes = 4000 * kJobRangeBytes;
  begin({.lease = 1h, .per_key = 10'000});
  for (int nth = 0; nth < 5; ++nth) publish(std::vector<TestJob>(1000, {.key = "a"}));
  TestWorker& one = worker();
  while (!take(one, {50}).empty()) run();
  ASSERT_TRUE(figures().at_memory_limit());
  submit(AttachQueueCommand{partition(), QueueId(78), "other", {}});
  TestWorker& other = worker();
  other.request.id = QueueId(78);
  connect(other);
  EXPECT_EQ(take(other, {300}), "0-299");
  EXPECT_LE(memory_bytes(), options.queues.memory_bytes);
}

TEST_F(WorkLimits, AJobThatKillsItsWorkerUsesUpOnlyItsOwnAttempts) {
  begin({.attempts = 4, .backoff = {10s}});
  publish(8);
  TestWorker* one = &worker();
  for (int look = 0; look < 1500; ++look, run()) {
    if (take(*one).starts_with("0")) {
      std::exchange(one, &worker())->session.reset();
      continue;
    }
    for (const TakenPart& part : one->last.parts)
      for (const LeasedJobs& leased : part.jobs) settle(*one, {{{part.partition, leased.range, leased.lease}}});
  }
  EXPECT_EQ(jobs(), "1 dead");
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

/// Each partition reads all its jobs as one range. Single retries then split these ranges.
TEST_F(WorkLimits, RetriesStayWithinTheMemoryAfterAllJobsWereRead) {
  options.queues.memory_bytes = 100 * kJobRangeBytes;
  begin({.backoff = {1h}}, 7);
  TestWorker& one = worker();
  for (const int nth : {0, 2, 4, 6}) publish(80, nth);
  const auto retry_all = [&] {
    int jobs = 0;
    for (; !take(one, {1}).empty(); ++jobs) {
      const TakenPart& part = one.last.parts[0];
      EXPECT_EQ(settle(one, {{{part.partition, part.jobs[0].range, part.jobs[0].lease}, JobOutcome::retry}}), "ok");
      run();
    }
    EXPECT_LE(memory_bytes(), options.queues.memory_bytes + 8 * kJobRangeBytes);
    return jobs;
  };
  store.set_capacity(store.used_bytes() + 250'000);
  run(2s);
  const int without_spool = retry_all();
  EXPECT_TRUE(figures().at_memory_limit());
  const int calls = one.calls;
  store.set_capacity(1U << 30);
  run(30s);
  EXPECT_GT(one.calls, calls);
  EXPECT_EQ(without_spool + retry_all(), 320);
}

TEST_F(WorkLimits, ReadingAheadLeavesMemoryForOtherPartitions) {
  options.queues.memory_bytes = 1000 * kJobRangeBytes;
  begin({.per_key = 1000}, 7);
  TestWorker& one = worker();
  for (const int nth : {0, 2, 4, 6}) {
    publish(1, nth);
    EXPECT_NE(take(one, {500}), "");
  }
  for (const int nth : {0, 2, 4, 6}) publish(std::vector<TestJob>(500, {.key = "a"}), nth);
  run(1s);
  EXPECT_LT(memory_bytes(), options.queues.memory_bytes / 2);
}

TEST_F(WorkLimits, TakesWaitWhileManyRecordsWaitForTheirCommit) {
  options.queues.cache_bytes = 100'000;
  begin({.lease = 1h});
  std::vector<TestWorker*> all(20);
  for (TestWorker*& one : all) {
    one = &worker();
    publish(std::vector<TestJob>{{std::string(30'000, 'x')}});
  }
  store.stall("journal", 3s);
  std::size_t parts = 0;
  for (TestWorker* const one : all) one->session->take({1}, [&](const TakenJobs& jobs) { parts += jobs.parts.size(); });
  run(1s);
  EXPECT_EQ(jobs(), "16 ready, 4 running");
  store.stall("journal", 0s);
  run(10s);
  EXPECT_EQ(parts, 20U);
  EXPECT_EQ(jobs(), "20 running");
}

TEST_F(WorkLimits, OutcomesLeaveTheJournalsReserveToOtherCommands) {
  journal_bytes = 2U << 20;
  begin({.lease = 1h});
  publish(2);
  TestWorker& one = worker();
  EXPECT_EQ(take(one, {1}), "0");
  create({}, 2);
  store.stall("checkpoint", 20s);
  std::vector<Answer> appends(600);
  for (Answer& answer : appends) answer = send(std::string(4000, 'x'), {}, false, 2);
  run(5s);
  ASSERT_FALSE(appends.back()->has_value());
  bool confirmed = false;
  one.session->settle({{jobs_of(one, 0)}}, [&](const Settled& errors) { confirmed = !errors[0]; });
  run(1s);
  alter({.attempts = 3});
  EXPECT_FALSE(confirmed);
  store.stall("checkpoint", 0s);
  run_until([&] { return confirmed; });
  EXPECT_EQ(take(one), "1");
}

/// The commands add up to many times the free space, which is less than one file of the journal.
TEST_F(WorkLimits, WorkersDoNotUseUpTheRestOfAFullDisk) {
  begin();
  publish(300);
  TestWorker& one = worker();
  store.set_capacity(store.used_bytes() + 250'000);
  run(2s);
  ASSERT_TRUE(shard().disk_full());
  for (int job = 0; job < 300; ++job, run()) {
    ASSERT_EQ(take(one, {1}), std::to_string(job));
    ASSERT_EQ(settle(one, job), "ok");
  }
  restart();
  EXPECT_EQ(figures().done_total(), 300U);
}

TEST_F(WorkLimits, WorkersLeaveSomeOfTheReserveAndGoOnWithRoom) {
  reserve_bytes = 512U << 10;
  begin();
  publish(1000);
  TestWorker& one = worker();
  int done = 0;
  for (; !take(one, {1}).empty(); ++done) {
    ASSERT_EQ(settle(one, done), "ok");
    store.set_capacity(store.used_bytes());  // another program takes each free block
    run(30ms);
  }
  ASSERT_LT(done, 1000);
  EXPECT_GE(files("/reserve-").size(), 4U);
  const int calls = one.calls;
  store.set_capacity(1U << 30);
  run(5s);
  EXPECT_GT(one.calls, calls);
  EXPECT_EQ(take(one, {1}), std::to_string(done));
}

/// A review would wake the job, whose time has come by a jump of the clock.
TEST_F(WorkLimits, AnAttachReviewsNoOtherQueue) {
  begin();
  publish({{.due = in(1h)}});
  run(100ms);
  clock().set_wall_skew(2h);
  submit(AttachQueueCommand{partition(), QueueId(78), "other", {}, Offset(1)});
  run(10ms);
  EXPECT_EQ(jobs(), "1 waiting");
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

TEST_F(WorkLimits, PartitionsThatTakeTurnsDoNotReadABatchForEachJob) {
  options.queues.cache_bytes = 1U << 20;
  tail_bytes = 0;
  begin({.lease = 1h}, 20);
  const auto large = batch_of(std::vector<TestJob>(1000, {std::string(100, 'x')}), {.codec = Codec::zstd});
  for (int nth = 0; nth < 20; ++nth) append(large, nth);
  run(30s);
  TestWorker& one = worker();
  for (int job = 0; job < 60; ++job) ASSERT_NE(take(one, {1}), "");
  const std::uint64_t before = store.counters().reads;
  for (int job = 0; job < 200; ++job) ASSERT_NE(take(one, {1}), "");
  EXPECT_EQ(store.counters().reads, before);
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
