// The leaders of a queue without failures: takes, outcomes, delays, keys, and the calls of idle workers.
#include "tests/broker/service/work_machine.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

struct WorkJobs : ::testing::Test, WorkMachine {
  void write_in_transaction(ProducerId producer) {
    append(
        batch_of({{}, {}}, {.producer_id = producer, .producer_epoch = 0, .base_sequence = 0, .transactional = true}),
        0, {1});
  }
  void decide(ProducerId producer, Decision decision) {
    EXPECT_TRUE(answer_to<Result<void>>([&](auto done) {
      replica().append_marker(partition(), {.producer = producer, .decision = decision, .number = 1}, done);
    }));
    run();
  }
};

TEST_F(WorkJobs, AnOutcomeAndTheNextLeaseShareAnEntry) {
  begin();
  publish(3);
  TestWorker& one = worker();
  EXPECT_EQ(take(one, {1}), "0");
  EXPECT_EQ(applied().jobs.find(Offset(0))->state, JobState::running) << "a lease is committed before its job is sent";
  const LogIndex before = replica().applied_index();
  one.session->settle({{jobs_of(one, 0)}}, [&](const Settled&) { EXPECT_EQ(applied().jobs.find(Offset(0)), nullptr); });
  EXPECT_EQ(take(one, {1}), "1");
  EXPECT_EQ(settle(one, 1, JobOutcome::renew), "ok");
  run(1s);
  EXPECT_EQ(replica().applied_index(), before.next());
  EXPECT_EQ(settle(one, 0), "lease_lost");
  EXPECT_EQ(jobs(), "1 ready, 1 running");
}

TEST_F(WorkJobs, ABatchIsReadOnceForAllItsJobs) {
  begin();
  publish(50);
  run(30s);
  TestWorker& one = worker();
  EXPECT_EQ(take(one, {1}), "0");
  const std::uint64_t reads = shard().report().logs.segment_reads;
  EXPECT_GT(reads, 0U);
  for (int job = 1; job < 50; ++job) EXPECT_EQ(take(one, {1}), std::to_string(job));
  EXPECT_EQ(shard().report().logs.segment_reads, reads);
}

TEST_F(WorkJobs, BulkTakesGetWholeBatchesAsOneRange) {
  begin({.running = 35});
  for (int nth = 0; nth < 4; ++nth) append(batch_of(std::vector<TestJob>(10), {.codec = Codec::zstd}));
  run(30s);
  TestWorker& one = worker(WorkerKind::kafka);
  EXPECT_EQ(take(one, {.most_jobs = 12, .to_end_of_batch = true}), "0-19");
  for (const SharedBytes& sent : one.last.parts[0].batches) EXPECT_EQ(parse_batch_header(sent)->codec(), Codec::zstd);
  EXPECT_EQ(applied().jobs.ranges().size(), 2U);
  EXPECT_EQ(take(one, {.most_jobs = 9, .most_bytes = 1}), "20");
  EXPECT_EQ(take(one, {.most_jobs = 99, .to_end_of_batch = true}), "21-34");
  EXPECT_EQ(take(one), "");
  EXPECT_TRUE(figures().at_running_limit());
  EXPECT_EQ(settle(one, {{jobs_of(one, 0, 30)}, {jobs_of(one, 30, INT64_MAX - 30)}}), "lease_lost lease_lost");
  EXPECT_EQ(settle(one, 0, JobOutcome::done, 35), "ok");
  EXPECT_EQ(take(one), "35-39");
}

TEST_F(WorkJobs, RetriesBackOffAndTheLastOneIsDead) {
  begin({.attempts = 4, .backoff = {1s, 10s}});
  publish(1);
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0");
  for (int attempt = 2; const Millis step : {1s, 10s, 10s}) {
    EXPECT_EQ(settle(one, 0, JobOutcome::retry), "ok");
    run(step - 50ms);
    EXPECT_EQ(take(one), "");
    run(step / 5 + 50ms);
    EXPECT_EQ(take(one), fmt::format("0#{}", attempt++));
  }
  EXPECT_EQ(settle(one, {{jobs_of(one, 0), JobOutcome::postpone, "", 3s}}), "ok");
  run(3s);
  EXPECT_EQ(take(one), "0#4");
  EXPECT_EQ(settle(one, {{jobs_of(one, 0), JobOutcome::retry, std::string(255, 'x') + "\xc3\xa4"}}), "ok");
  restart();
  EXPECT_EQ(jobs(), "1 dead");
  EXPECT_EQ(figures().last_dead().reason(), std::string(255, 'x'));
  EXPECT_EQ(figures().retried_total(), 3U);
}

TEST_F(WorkJobs, OnlyADoneJobCountsAsProgress) {
  begin();
  publish(2);
  run(20s);
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0-1");
  EXPECT_EQ(settle(one, 0, JobOutcome::retry), "ok");
  run(10s);
  const auto progress = [this] {
    const pb::LedQueue led = figures();
    return fmt::format("{} {} {}", led.idle_ms() / 1000, led.failures_in_a_row(), led.failing_ms() / 1000);
  };
  EXPECT_EQ(progress(), "30 1 10");
  EXPECT_EQ(settle(one, 1), "ok");
  EXPECT_EQ(progress(), "0 0 0");
}

TEST_F(WorkJobs, ANewLeaderGoesOnWithAStallUntilAJobIsDone) {
  begin({.backoff = {1h}});
  publish(4);
  const auto progress = [this] {
    const pb::LedQueue led = figures();
    return fmt::format("{} {} {} {}", led.idle_ms() / 10'000, led.failures_in_a_row(), led.failing_ms() / 10'000,
                       led.longest_work_ms() / 1000);
  };
  TestWorker& one = worker();
  EXPECT_EQ(take(one, {2}), "0-1");
  EXPECT_EQ(settle(one, 0, JobOutcome::retry), "ok");
  run(3s);
  EXPECT_EQ(settle(one, 1), "ok");
  run(42s);
  restart();
  EXPECT_EQ(progress(), "4 0 0 3");
  connect(one);
  EXPECT_EQ(take(one, {1}), "2");
  EXPECT_EQ(settle(one, 2, JobOutcome::retry), "ok");
  run(22s);
  checkpoint();
  restart();
  EXPECT_EQ(progress(), "6 1 2 3");
  connect(one);
  EXPECT_EQ(take(one, {1}), "3");
  EXPECT_EQ(settle(one, 3), "ok");
  restart();
  EXPECT_EQ(progress(), "0 0 0 0");
}

TEST_F(WorkJobs, AClusterBelowLevel3StoresNoStall) {
  begin();
  set_level(2);
  publish(1);
  run(40s);
  EXPECT_EQ(applied().tally(JobEvent::expired).last.offset, Offset(-1));
}

TEST_F(WorkJobs, SlowAndWaitingJobsHoldUpNoOther) {
  begin({.running = 10, .backoff = {1h}});
  publish(100);
  TestWorker& one = worker();
  EXPECT_EQ(take(one, {1}), "0");
  for (int first = 1; first < 100; first += 9) {
    EXPECT_EQ(take(one), fmt::format("{}-{}", first, first + 8));
    EXPECT_EQ(settle(one, first, JobOutcome::retry, 9), "ok");
  }
  EXPECT_EQ(jobs(), "1 running, 99 waiting");
}

TEST_F(WorkJobs, KafkasResponsesShrinkAndALastAttemptGoesAlone) {
  begin({.attempts = 5});
  publish(8);
  TestWorker& one = worker(WorkerKind::kafka);
  for (const char* const expected : {"0-7", "0-7#2", "0-7#3", "0-3#4", "0#5"}) {
    ASSERT_EQ(take(one), expected);
    EXPECT_EQ(settle(one, 0, JobOutcome::retry, one.last.parts[0].jobs[0].range.to.value), "ok");
  }
  EXPECT_EQ(jobs(), "7 ready, 1 dead");
  alter({.attempts = 4});
  EXPECT_EQ(take(one), "4#4");
}

TEST_F(WorkJobs, ADueTimeInSecondsOrADurationIsDeadInsteadOfEarly) {
  begin();
  publish({{.due = "60000"}, {.due = "1798462944"}, {.due = "31536000000"}, {.due = in(-72h)}});
  EXPECT_EQ(jobs(), "1 ready, 3 dead");
  EXPECT_NE(figures().last_dead().reason().find("not seconds or a duration"), std::string::npos);
}

TEST_F(WorkJobs, DelaysFollowTheWallClockAndAMalformedOneIsDead) {
  begin();
  publish(
      {{.due = in(72h)}, {.due = "soon"}, {.due = "-1"}, {.due = ""}, {.due = "0"}, {.due = "9223372036854775807"}});
  EXPECT_EQ(jobs(), "1 ready, 2 waiting, 3 dead");
  EXPECT_NE(figures().last_dead().reason().find("sluice-due"), std::string::npos);
  clock().set_wall_skew(72h);
  run(1s);
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0 4");
  clock().set_wall_skew(0h);
  publish({{.due = in(2s)}});
  EXPECT_EQ(take(one), "") << "the group's time stays ahead";
  run(2s);
  EXPECT_EQ(take(one), "6");
}

TEST_F(WorkJobs, PartitionsTakeTurnsAndSoDoDueAndUnreadJobs) {
  begin({}, 4);
  publish({{.due = in(1s)}, {.due = in(1s)}, {}, {}});
  for (int nth = 1; nth < 4; ++nth) publish(2, nth);
  TestWorker& one = worker();
  run(1s);
  std::string order;
  for (int nth = 0; nth < 10; ++nth) order += take(one, {1}) + ", ";
  EXPECT_EQ(order, "p1 0, 0, p3 0, p2 0, p1 1, 2, p3 1, p2 1, 1, 3, ");
  for (int nth = 0; nth < 4; ++nth) publish(1, nth);
  take(one);
  EXPECT_EQ(one.last.parts.size(), 4U);
  EXPECT_FALSE(one.last.more);
}

TEST_F(WorkJobs, AKeyStaysBlockedDuringARetryAndADeadJobFreesIt) {
  begin({.backoff = {1s}, .per_key = 1});
  publish({{.key = "a", .due = in(1s)}, {.key = "a"}, {.key = "a"}, {.key = "b"}, {}, {}});
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "1 3-5");
  EXPECT_EQ(settle(one, 1, JobOutcome::retry), "ok");
  EXPECT_EQ(take(one), "");
  run(2s);
  restart();
  EXPECT_EQ(figures().blocker().offset(), 1);
  EXPECT_EQ(figures().blocked_by_it(), 2U);
  connect(one, {3, 4, 5});
  EXPECT_EQ(take(one), "1#2");
  one.session->settle({{jobs_of(one, 1), JobOutcome::reject}}, [](const Settled&) {});
  EXPECT_EQ(take(one), "2");
  EXPECT_EQ(settle(one, 2), "ok");
  EXPECT_EQ(take(one), "0") << "a delayed job joins the end of its line";
}

TEST_F(WorkJobs, ADueRecordDoesNotPassAnEarlierJobOfItsKeyInTheSpool) {
  options.queues.spool.move_at_jobs = 1;
  begin({.per_key = 1});
  publish({{.key = "a", .due = in(60s)}});
  run(5s);
  ASSERT_EQ(figures().runs(), 1U);
  alter({.paused = true});
  publish({{.key = "a", .due = in(60s)}});
  run(70s);
  alter({});
  run();
  EXPECT_EQ(take(worker()), "0");
}

TEST_F(WorkJobs, SeveralJobsOfAKeyMayRun) {
  begin({.per_key = 2});
  publish(std::vector<TestJob>(5, {.key = "tenant"}));
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0-1");
  EXPECT_EQ(settle(one, 1), "ok");
  EXPECT_EQ(take(one), "2");
}

TEST_F(WorkJobs, AsManyIdleWorkersAreCalledAsThereAreJobs) {
  begin();
  const std::array all{&worker(), &worker(), &worker(), &worker(), &worker()};
  const auto called = [&] { return std::ranges::count_if(all, [](const TestWorker* one) { return one->calls != 0; }); };
  publish(2);
  EXPECT_EQ(called(), 2);
  EXPECT_EQ(take(*all[0], {0}), "");
  EXPECT_TRUE(all[0]->last.more);
  run(90ms);
  EXPECT_EQ(called(), 3);
  run(20ms);
  EXPECT_EQ(called(), 5);
}

TEST_F(WorkJobs, APausedQueueReadsNothing) {
  begin({.paused = true});
  TestWorker& one = worker();
  publish(2);
  run(5s);
  EXPECT_EQ(take(one), "");
  EXPECT_EQ(figures().unread(), 2U);
  EXPECT_GE(figures().oldest_ready_ms(), 5000);
  alter({});
  run();
  EXPECT_EQ(one.calls, 1);
  EXPECT_EQ(take(one), "0-1");
}

TEST_F(WorkJobs, ACommittedQueueWaitsForTransactionsAndSkipsAbortedOnes) {
  begin();
  TestWorker& one = worker();
  write_in_transaction(ProducerId(5));
  publish(1);
  EXPECT_EQ(take(one), "");
  EXPECT_EQ(figures().unstable(), 3U);
  decide(ProducerId(5), Decision::abort);
  write_in_transaction(ProducerId(6));
  decide(ProducerId(6), Decision::commit);
  EXPECT_EQ(take(one), "2 4-5");
  write_in_transaction(ProducerId(7));
  alter({.isolation = Isolation::read_uncommitted});
  run();
  alter({});
  EXPECT_EQ(take(one), "7-8") << "open jobs stay";
}

TEST_F(WorkJobs, ALargeBatchRunsAndAnUnreadableOneIsOneDeadJob) {
  begin();
  std::vector<std::byte> bad = batch_of({{}, {}, {}}, {.codec = Codec::zstd});
  bad[kBatchHeaderSize] ^= std::byte{0xff};
  stamp_max_time(bad, 1);
  append(bad);
  append(batch_of(std::vector<TestJob>(6, {std::string(3U << 20, 'x')}), {.codec = Codec::zstd}));
  TestWorker& one = worker();
  for (int job = 3; job < 9; ++job) {
    run();
    EXPECT_EQ(take(one), std::to_string(job));
  }
  EXPECT_EQ(jobs(), "6 running, 1 dead");
}

}  // namespace
}  // namespace sluice::broker
