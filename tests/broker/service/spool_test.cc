#include "broker/service/spool/spool.h"

#include "broker/service/spool/spool_host.h"
#include "broker/service/spool/spool_reads.h"
#include "tests/broker/service/spool_machine.h"

namespace sluice::broker {
namespace {
using namespace std::chrono_literals;

struct QueueSpool : testing::Test, SpoolMachine {
  void begin_with_retention(const QueueRules& rules, Millis time, std::int64_t bytes = -1) {
    TopicSettings settings;
    settings.retention_ms = time.count();
    settings.retention_bytes = bytes;
    settings.segment_bytes = bytes < 0 ? 16U << 10 : 1U << 30;
    begin(rules, 1, settings);
  }
  std::int64_t topic_start() { return replica().find(partition())->state.start_offset().value; }
};

TEST_F(QueueSpool, FewJobsNeedNone) {
  begin();
  publish_delayed(9, 1h);
  run(5s);
  EXPECT_FALSE(applied().spool);
}

TEST_F(QueueSpool, JobsLeaveTheMemoryAndComeBackAfterACrash) {
  begin();
  publish_delayed(200, 20s);
  checkpoint();
  publish_delayed(200, 20s);
  EXPECT_LT(applied().jobs.size(), 10U);
  const Partition& topic = *replica().find(partition());
  EXPECT_EQ(replica().size_bytes(topic), topic.size_bytes() + applied().runs.bytes());
  restart();
  EXPECT_EQ(jobs(), "400 waiting");
  EXPECT_EQ(sorted(work_for(25s)), offsets(0, 400));
  EXPECT_GE(std::ranges::min(late), 0ms);
  EXPECT_EQ(figures().spool_bytes(), 0U);
}

TEST_F(QueueSpool, JobsOfThousandsOfMixedRunsAreOnTime) {
  options.queues.spool.move_bytes = 400;
  tail_bytes = 0;
  settles_in = 20s;
  begin();
  publish_delayed(6300, [](std::int64_t job) { return 40s + Millis(job * 7919 % 3000); });
  ASSERT_GT(applied().runs.size(), 2000U);
  EXPECT_EQ(sorted(work_for(24s)), offsets(0, 6300));
  EXPECT_GE(std::ranges::min(late), 0ms);
  EXPECT_LE(std::ranges::max(late), 100ms);
}

TEST(QueueSpoolCrashes, APowerCutAtAnyStepOfAMoveOrAnOpeningLosesNoJob) {
  for (int steps = 0; steps < 120; steps += 5) {
    SpoolMachine m;
    m.settles_in = 0ms;
    m.begin();
    m.publish_delayed(60, 1h);
    for (int cut = 0; cut < 2; ++cut) {
      for (int step = 0; step < steps; ++step) m.scheduler.run_next();
      if (cut == 0) m.skip(1h);
      m.restart();
    }
    ASSERT_EQ(m.sorted(m.work_for(3s)), m.offsets(0, 60)) << steps;
    ASSERT_EQ(m.figures().spool_bytes(), 0U) << steps;
  }
}

TEST_F(QueueSpool, JobsThatWakeDuringTheirMoveAreLeftOut) {
  begin();
  publish_delayed(10, 1h);
  store.stall("journal", 3s);
  publish_delayed(20, [](std::int64_t job) { return job < 15 ? 5500ms : 1h; });
  run(20s);
  store.clear_faults();
  store.stall("journal", 0s);
  EXPECT_EQ(replica().find(*applied().spool)->state.end_offset(), Offset(30));
  EXPECT_EQ(applied().runs.waiting_jobs(), 25U);
  EXPECT_FALSE(applied().jobs.find(Offset(10))->is_spooled());
  EXPECT_EQ(work_for(1s), offsets(10, 15));
}

TEST_F(QueueSpool, ABacklogStaysOnTheDisk) {
  options.queues.spool.opened_jobs = 20;
  begin();
  publish_delayed(500, 5s);
  run(10s);
  EXPECT_EQ(jobs(), "500 ready");
  EXPECT_LT(applied().jobs.size(), 50U);
  EXPECT_EQ(sorted(work_for(1s)), offsets(0, 500));
}

TEST_F(QueueSpool, OverdueJobsOfAKeyKeepTheOrderOfTheirTimes) {
  options.queues.spool.opened_jobs = 8;
  options.queues.most_open_jobs = 40;
  begin({.per_key = 1});
  publish_delayed(205, [](std::int64_t job) { return 1h + Millis(job * 37 % 50); });
  publish_delayed(1, 1h);
  ASSERT_NE(applied().jobs.find(Offset(205)), nullptr) << "the last job could overtake the runs";
  skip(2h);
  Offsets expected = offsets(0, 206);
  std::ranges::sort(expected, {}, [this](std::int64_t job) { return std::pair(due_times[job], job); });
  EXPECT_EQ(work_for(5s), expected);
}

TEST_F(QueueSpool, OneLongDelayKeepsNoLog) {
  begin_with_retention({.keep = true}, 1s);
  publish_delayed(300, [](std::int64_t job) { return job == 0 ? 72h : 0h; });
  EXPECT_EQ(work_for(130s), offsets(1, 300));
  EXPECT_EQ(topic_start(), 300);
  skip(72h);
  EXPECT_EQ(work_for(2s), offsets(0, 1));
}

TEST_F(QueueSpool, AForgottenQueueWithoutKeepFillsNoDisk) {
  begin_with_retention({}, 1s);
  publish_delayed(500, 0s);
  TestWorker& one = worker();
  EXPECT_EQ(take(one, {20}), "0-19");
  EXPECT_EQ(settle(one, 0, JobOutcome::retry, 20), "ok");
  close(one);
  run(190s);
  EXPECT_EQ(topic_start(), 500);
  EXPECT_EQ(jobs(), "20 ready, 480 lost");
  EXPECT_EQ(sorted(work_for(1s)), offsets(0, 20));
}

TEST_F(QueueSpool, UnreadDelayedJobsOutliveRetentionWithoutWorkers) {
  options.queues.most_open_jobs = 20;
  begin_with_retention({}, 1s);
  publish_delayed(500, [](std::int64_t job) { return job % 100 == 99 ? 72h : 0h; });
  run(130s);
  EXPECT_EQ(topic_start(), 500);
  EXPECT_EQ(jobs(), "5 waiting, 495 lost");
  skip(72h);
  EXPECT_EQ(sorted(work_for(2s)), (Offsets{99, 199, 299, 399, 499}));
}

TEST_F(QueueSpool, UnreadDelayedJobsOutliveRetentionWhileTheirPartitionIsStopped) {
  options.queues.most_open_jobs = 20;
  begin_with_retention({}, 1s);
  publish_delayed(500, [](std::int64_t job) { return job % 100 == 99 ? 72h : 0h; });
  replica().find(partition())->failed = true;
  run(130s);
  replica().find(partition())->failed = false;
  run(130s);
  EXPECT_EQ(topic_start(), 500);
  EXPECT_EQ(jobs(), "5 waiting, 495 lost");
}

TEST_F(QueueSpool, UnreadDelayedJobsOfAPausedQueueOutliveRetentionByBytes) {
  TopicSettings settings;
  settings.retention_bytes = 20'000;
  settings.segment_bytes = 16U << 10;
  begin({.keep = true, .paused = true}, 1, settings);
  publish_delayed(1000, [](std::int64_t job) { return job == 50 ? 72h : 0h; });
  run(130s);
  EXPECT_GT(topic_start(), 50);
  EXPECT_EQ(look_up(50).state, JobState::waiting);
  EXPECT_EQ(figures().lost_total() + figures().ready(), 999U);
}

TEST_F(QueueSpool, RetentionByBytesWaitsForTheTransactionThatHoldsDelayedJobsBack) {
  TopicSettings settings;
  settings.retention_bytes = 20'000;
  settings.segment_bytes = 16U << 10;
  begin({}, 1, settings);
  const ProducerId producer(5);
  append(batch_of({{.value = "0 "}},
                  {.producer_id = producer, .producer_epoch = 0, .base_sequence = 0, .transactional = true}),
         0, {1});
  publish_delayed(1000, [](std::int64_t job) { return job == 50 ? 72h : 0h; });
  run(190s);
  EXPECT_EQ(topic_start(), 0);
  EXPECT_TRUE(answer_to<Result<void>>([&](auto done) {
    replica().append_marker(partition(), {.producer = producer, .decision = Decision::commit, .number = 1}, done);
  }));
  run(130s);
  EXPECT_GT(topic_start(), 51);
  EXPECT_EQ(figures().waiting(), 1U);
}

TEST_F(QueueSpool, NoJobIsGivenUpWhileAnotherQueueKeepsItsRecord) {
  begin_with_retention({}, 1s);
  submit(AttachQueueCommand{partition(), QueueId(78), "other", {.keep = true}});
  publish_delayed(500, 0s);
  run(130s);
  EXPECT_EQ(jobs(), "500 ready");
}

TEST_F(QueueSpool, ATrimSparesIt) {
  begin();
  publish_delayed(20, 5s);
  submit(AdvanceStartCommand{partition(), Offset(20)});
  EXPECT_EQ(work_for(6s), offsets(0, 20));
}

TEST_F(QueueSpool, GarbageGoesFromBehindRunningAndWaitingJobs) {
  begin({.lease = 1h});
  publish_delayed(1500, [](std::int64_t job) { return job == 0 ? 5s : job % 100 == 1 ? 3600s : 10s; });
  run(5s);
  TestWorker& slow = worker();
  EXPECT_EQ(take(slow), "0");
  EXPECT_GT(figures().spool_bytes(), 200'000U);
  EXPECT_EQ(work_for(10s).size(), 1484U);
  EXPECT_LT(figures().spool_bytes(), 60'000U);
  const Offset spool_end = replica().find(*applied().spool)->state.end_offset();
  run(10s);
  EXPECT_EQ(replica().find(*applied().spool)->state.end_offset(), spool_end);
  close(slow);
  skip(1h);
  EXPECT_EQ(work_for(2s).size(), 16U);
}

TEST_F(QueueSpool, LargeReadyJobsAreNoGarbageAfterSmallOnes) {
  begin();
  publish_delayed(500, 5s);
  run(10s);
  EXPECT_EQ(work_for(3s).size(), 500U);
  const Offset spool_end = replica().find(*applied().spool)->state.end_offset();
  value_bytes = 30'000;
  publish_delayed(19, 5s);  // ten of them move
  run(20s);
  EXPECT_LE(replica().find(*applied().spool)->state.end_offset().value - spool_end.value, 12);
  EXPECT_EQ(sorted(work_for(1s)), offsets(500, 519));
}

TEST_F(QueueSpool, DeadJobsExpireOnlyWithoutKeep) {
  begin_with_retention({.keep = true}, 30s);
  publish_dead(45);
  run(40s);
  EXPECT_EQ(jobs(), "45 dead");
  alter({});
  run(2s);
  publish_dead(6);
  run(20s);
  publish_dead(7);
  EXPECT_EQ(applied().runs.size(), 1U);
  run(15s);
  EXPECT_EQ(jobs(), "7 dead");
  skip(1h);
  run(5s);
  EXPECT_EQ(jobs(), "7 dead") << "a clock that was just set is not trusted";
  run(10s);
  EXPECT_EQ(figures().expired_total(), 58U);
}

TEST_F(QueueSpool, ItsFilesGoWithItsQueue) {
  begin();
  publish_delayed(100, 1h);
  checkpoint();
  const PartitionId first = *applied().spool;
  EXPECT_FALSE(files(first.text()).empty());
  submit(DetachQueueCommand{partition(), kQueue});
  submit(AttachQueueCommand{partition(), kQueue, "mailer", {}});
  checkpoint();
  run(1s);
  EXPECT_TRUE(files(first.text()).empty());
  EXPECT_NE(applied().spool.value(), first);
}

TEST_F(QueueSpool, JobsThatARecoveredCopyLacksAreCountedAsLost) {
  begin();
  publish_delayed(100, 5s);
  submit(AdvanceStartCommand{*applied().spool, Offset(40)});
  EXPECT_EQ(work_for(6s).size(), 60U);
  EXPECT_EQ(jobs(), "40 lost");
}

// ---- Limits ----

TEST_F(QueueSpool, WaitingJobsMakeRoomForOthers) {
  options.queues.most_open_jobs = 5;
  begin();
  publish_delayed(31, [](std::int64_t job) { return job < 30 ? 1h : 0h; });
  EXPECT_EQ(work_for(1s), offsets(30, 31));
}

TEST_F(QueueSpool, WaitingJobsMakeRoomForOtherPartitions) {
  options.queues.memory_bytes = 10 * kJobRangeBytes;
  begin();
  publish_delayed(9, [](std::int64_t job) { return 1h + Millis(job); });
  run(2s);
  EXPECT_EQ(applied().jobs.size(), 0U);
}

TEST_F(QueueSpool, AFullDiskRefusesMovesButNoPurge) {
  begin();
  publish_delayed(20, 1h);
  alter({.paused = true});
  publish_delayed(20, 1h);
  store.set_capacity(store.used_bytes() + 100'000);
  run_until([this] { return shard().disk_full(); });
  alter({});
  run();
  EXPECT_TRUE(figures().disk_full());
  EXPECT_EQ(figures().open_jobs(), 20U);
  EXPECT_EQ(purge({all, Offset(7)}), "1");
  store.set_capacity(1U << 30);
  run(5s);
  EXPECT_FALSE(figures().disk_full());
  EXPECT_EQ(applied().runs.waiting_jobs(), 39U);
}

TEST_F(QueueSpool, DueJobsGoOnWhileTheDiskAndTheOpenJobsAreFull) {
  options.queues.most_open_jobs = 20;
  options.queues.least_open_jobs = 2;
  begin({.backoff = {1min}});
  publish_delayed(40, 1h);
  alter({.paused = true});
  publish_delayed(30, 100h);
  store.set_capacity(store.used_bytes() + 250'000);
  run_until([this] { return shard().disk_full(); });
  alter({.backoff = {1min}});
  run();
  ASSERT_EQ(figures().open_jobs(), 20U);
  skip(1h);
  EXPECT_EQ(sorted(work_for(10s, JobOutcome::retry)), offsets(0, 40));
  skip(2min);
  EXPECT_EQ(sorted(work_for(10s, JobOutcome::reject)), offsets(0, 40));
  ASSERT_TRUE(shard().disk_full());
  store.set_capacity(1U << 30);
  restart();
  EXPECT_EQ(std::pair(look_up(7).state, look_up(7).attempts), std::pair(JobState::dead, 2U));
  EXPECT_EQ(redrive({dead}), "40");
  EXPECT_EQ(sorted(work_for(5s)), offsets(0, 40));
}

TEST_F(QueueSpool, AFullSpoolDrainsAlthoughTheOpenJobsAreFullToo) {
  constexpr std::size_t kLimit = 5U << 20;
  options.queues.spool = {.move_at_jobs = 1};
  options.queues.most_open_jobs = 100;
  value_bytes = 20'000;
  options.groups.resize(257);  // each has a share of 4 MiB
  begin_with_retention({}, -1ms, kLimit);
  store.set_capacity(1U << 30);
  publish_delayed(300, [](std::int64_t job) { return job < 200 ? 10s : 3600s; });
  const std::uint64_t moved = applied().runs.bytes();
  submit(AdvanceStartCommand{partition(), Offset(300)});
  publish_delayed(140, 1h);
  EXPECT_TRUE(figures().at_spool_limit() && figures().at_open_limit());
  EXPECT_EQ(applied().runs.bytes(), moved);
  EXPECT_EQ(sorted(work_for(15s)), offsets(0, 200));
  EXPECT_EQ(jobs(), "240 waiting");
  EXPECT_FALSE(figures().at_spool_limit());
}

TEST_F(QueueSpool, DelayedJobsThatFitTheirTopicStopNoReadyOne) {
  options.queues.most_open_jobs = 100;
  begin_with_retention({}, -1ms, 20'000);
  append(batch_of(std::vector<TestJob>(1000, {std::string(100, 'x'), {}, in(24h)}), {.codec = Codec::zstd}));
  publish_delayed(1, 0s);
  EXPECT_EQ(work_for(2s), offsets(1000, 1001));
}

TEST_F(QueueSpool, JobsThatOutliveTheirRecordsStopNoReadyOneWhileTheDiskHasRoom) {
  options.queues.most_open_jobs = 20;
  begin_with_retention({}, -1ms, 20'000);
  publish_delayed(300, 24h);
  submit(AdvanceStartCommand{partition(), Offset(300)});
  publish_delayed(101, [](std::int64_t job) { return job < 400 ? 24h : 0h; });
  EXPECT_EQ(work_for(2s), offsets(400, 401));
}

TEST_F(QueueSpool, AQueueThatFillsTheRunsLeavesAReserveToOthers) {
  options.queues.spool.most_runs = 16;
  begin();
  publish_delayed(1000, 1h);
  run(5s);
  ASSERT_TRUE(figures().at_run_limit());
  submit(AttachQueueCommand{partition(), QueueId(78), "other", {}});
  run(5s);
  EXPECT_EQ(replica().queues().find(partition(), QueueId(78))->runs.size(), 2U);
}

TEST_F(QueueSpool, SmallRunsAreJoinedAndThenJobsStayOpen) {
  options.queues.spool.most_runs = 5;  // one is the reserve
  begin();
  for (int nth = 0; nth < 12; ++nth) publish_delayed(10, 20s);
  run(2s);
  EXPECT_EQ(applied().runs.size(), 4U);
  EXPECT_GE(applied().runs.waiting_jobs(), 70U);
  EXPECT_TRUE(figures().at_run_limit());
  EXPECT_EQ(sorted(work_for(25s)), offsets(0, 120));
  EXPECT_FALSE(figures().at_run_limit());
}

TEST_F(QueueSpool, JobsThatDieAtBothLimitsNeitherStopNorReorderTheOthers) {
  options.queues.spool.most_runs = 1;
  options.queues.most_open_jobs = 20;
  options.queues.least_open_jobs = 2;
  begin({.per_key = 1});
  publish_delayed(20, 20s);
  publish_delayed(20, 21s);
  ASSERT_TRUE(figures().at_run_limit());
  ASSERT_EQ(figures().open_jobs(), 20U);
  EXPECT_EQ(work_for(60s, JobOutcome::reject), offsets(0, 40));
}

/// The runs are made up. They lie far behind the spool's end, and are never due.
TEST_F(QueueSpool, OneQueueGetsThreeQuartersOfAMillionRuns) {
  begin();
  publish_delayed(20, 1h);
  const std::int64_t due_ms = (clock().wall() + 1000h).count();
  for (std::int64_t nth = 2; nth < 750'000;) {
    std::vector<SpoolRun> edit;
    for (; nth < 750'000 && edit.size() < 100'000; ++nth)
      edit.push_back({Offset(nth * 1000), 1000, 150'000, due_ms, due_ms});
    const QueueState& led = work().find(kGroup, partition(), kQueue)->host->board().state();
    ASSERT_TRUE(const_cast<RunSet&>(led.runs).apply(encode_runs(edit)));
  }
  publish_delayed(20, 5s);
  publish_delayed(20, 1h);
  EXPECT_EQ(figures().runs(), 750'000U);
  EXPECT_EQ(figures().open_jobs(), 20U);
  EXPECT_TRUE(figures().at_run_limit());
  EXPECT_EQ(work_for(6s), offsets(20, 40));
  EXPECT_EQ(figures().open_jobs(), 0U);
}

TEST_F(QueueSpool, AReadExceedsItsSizeByOneLargeJobAtMost) {
  options.queues.spool.move_at_jobs = 1;
  value_bytes = 30'000;
  begin();
  publish_delayed(90, 1h);
  run(5s);
  std::vector<PageRange> ranges;
  for (const std::int64_t place : offsets(0, 90)) ranges.push_back({Offset(place), Offset(place)});
  SpoolSite& site = work().find(kGroup, partition(), kQueue)->spool->site();
  const auto pages = answer_to<Result<std::vector<SpoolPage>>>([&](auto done) { read_pages(site, ranges, done); });
  EXPECT_EQ(pages.value().size(), (2U << 20) / value_bytes + 1);
}

TEST_F(QueueSpool, AJobThatFitsNoEntryStaysOpenBelowLevel3) {
  begin();
  set_level(2);
  append(batch_of({{fmt::format("{:<200000}", 0), {}, in(5s)}}, {.codec = Codec::zstd}));
  publish_delayed(20, 5s);
  EXPECT_EQ(applied().jobs.size(), 1U);
  EXPECT_EQ(sorted(work_for(6s)), offsets(0, 21));
}

}  // namespace
}  // namespace sluice::broker
