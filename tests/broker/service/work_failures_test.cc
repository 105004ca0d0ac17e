// The leases and the jobs of a queue when workers, leaders and disks fail.
#include "tests/broker/service/work_machine.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

struct WorkFailures : ::testing::Test, WorkMachine {
  /// A native worker holds job 0, and Kafka's member holds job 1.
  void begin_with_leases(const QueueRules& rules = {}) {
    begin(rules);
    publish({{.key = "a"}, {.key = "b"}});
    EXPECT_EQ(take(*(own = &worker()), {1}), "0");
    EXPECT_EQ(take(*(member = &worker(WorkerKind::kafka)), {1}), "1");
  }
  /// Returns the jobs that another worker gets after this time.
  std::string free_after(Millis time) {
    run(time);
    TestWorker& other = worker();
    std::string taken = take(other);
    for (const auto& [job, lease] : other.leases) EXPECT_EQ(settle(other, job), "ok");
    return taken;
  }
  /// Publishes six jobs, each in a segment of its own.
  void begin_with_retention(const QueueRules& rules, std::int64_t retention_bytes = -1) {
    TopicSettings settings;
    settings.retention_ms = 100'000;
    settings.retention_bytes = retention_bytes;
    settings.segment_bytes = 16U << 10;
    options.queues.read_bytes = 1;
    begin(rules, 1, settings);
    for (int job = 0; job < 6; ++job) publish({{std::string(10'000, 'x')}});
  }
  /// Job 0 is dead, job 1 waits for its retry, and job 2 is delayed. Done jobs then exceed `retention.bytes`.
  void push_out_resting_jobs(std::size_t job_bytes) {
    TopicSettings settings;
    settings.retention_bytes = 20'000;
    settings.segment_bytes = 16U << 10;
    QueueRules rules{.per_key = 1};
    rules.backoff = {10min};
    begin(rules, 1, settings);
    run(20s);  // the clock is trusted now, so retention checks once a minute
    for (const char* const key : {"a", "b"}) publish({{std::string(job_bytes, 'x'), key}});
    publish({{.due = in(10min)}});
    EXPECT_EQ(take(*(own = &worker())), "0-1");
    EXPECT_EQ(settle(*own, 0, JobOutcome::reject), "ok");
    EXPECT_EQ(settle(*own, 1, JobOutcome::retry), "ok");
    for (int job = 0; job < 6; ++job) publish({{std::string(10'000, 'x')}});
    EXPECT_EQ(free_after(0s), "3-8");
  }
  std::int64_t start_after(Millis time) {
    run(time);
    return replica().find(partition())->state.start_offset().value;
  }

  TestWorker *own = nullptr, *member = nullptr;
};

TEST_F(WorkFailures, ANewLeaderTakesTheOutcomeOfARunningJob) {
  begin_with_leases();
  restart();
  EXPECT_EQ(free_after(0s), "1");
  connect(*own, {0});
  EXPECT_EQ(settle(*own, 0), "ok");
  restart();
  EXPECT_EQ(jobs(), "");
}

TEST_F(WorkFailures, ANewLeaderStartsEachLeaseAgainWithFiveSecondsMore) {
  begin_with_leases();
  run(20s);
  restart();
  EXPECT_EQ(free_after(34s), "1");
  EXPECT_EQ(free_after(1s), "0#2");
}

TEST_F(WorkFailures, TheEndOfAConnectionFailsTheAttempts) {
  begin_with_leases();
  own->session.reset();
  member->session.reset();
  EXPECT_EQ(free_after(1ms), "1#2");
  EXPECT_EQ(free_after(4900ms), "");
  EXPECT_EQ(free_after(100ms), "0#2");
  EXPECT_EQ(figures().last_retried().reason(), "the worker's connection ended");
}

TEST_F(WorkFailures, AWorkerThatReturnsKeepsOnlyTheJobsThatItLists) {
  begin();
  publish(3);
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0-2");
  one.session.reset();
  run(4s);
  connect(one, {1});
  connect(one, {1});
  EXPECT_EQ(free_after(20s), "0 2") << "the end of an older session does not count";
  EXPECT_EQ(settle(one, 1), "ok");
}

TEST_F(WorkFailures, AWorkerThatCameBeforeTheLeaderHasToListItsLeasesAgain) {
  begin_with_leases();
  restart_without_leaders();
  connect(*own);
  lead();
  EXPECT_EQ(take(*own), "not_ready");
  connect(*own);
  EXPECT_EQ(take(*own), "0-1");
}

TEST_F(WorkFailures, AJobThatWasNeverSentUsesNoAttempt) {
  begin({.attempts = 1});
  TestWorker& one = worker(WorkerKind::kafka);
  publish(1);
  clock().call_after(1us, [&] { one.session.reset(); });
  EXPECT_EQ(take(one), "not_ready");
  EXPECT_EQ(free_after(0s), "0");
}

TEST_F(WorkFailures, ALateSessionGivesNoNewerLeaseBack) {
  begin_with_leases({.per_key = 1});
  own->session.reset();
  own->request.generation = 0;
  connect(*own);
  EXPECT_EQ(free_after(1s), "");
}

TEST_F(WorkFailures, SilenceEndsALeaseAndRenewalsKeepIt) {
  begin_with_leases();
  EXPECT_EQ(free_after(29s), "");
  for (int nth = 0; nth < 10; ++nth) {
    EXPECT_EQ(settle(*own, 0, JobOutcome::renew), "ok");
    run(29s);
  }
  EXPECT_EQ(settle(*member, 1), "lease_lost");
  EXPECT_EQ(free_after(0s), "1#2");
  run(1s);
  const HeldJobs stale = jobs_of(*own, 0);
  EXPECT_EQ(take(*own), "0#2");
  EXPECT_EQ(settle(*own, {{stale}, {jobs_of(*own, 0)}}), "lease_lost ok");
}

TEST_F(WorkFailures, ClosingUsesAnAttemptOnlyForKafkasMember) {
  begin_with_leases();
  close(*own);
  close(*member);
  EXPECT_EQ(work().worker_count(kQueue), 0U);
  EXPECT_EQ(free_after(0s), "0 1#2");
}

TEST_F(WorkFailures, ANodeThatStopsUsesNoAttempt) {
  begin_with_leases({.lease = 1s});
  drain();
  EXPECT_EQ(member->end, Errc::shutting_down);
  own->session.reset();
  member->session.reset();
  run(10s);
  restart();
  EXPECT_EQ(free_after(1s), "1");
}

TEST_F(WorkFailures, WithKeysNoLeaseEndsEarly) {
  begin_with_leases({.per_key = 1});
  own->session.reset();
  member->session.reset();
  EXPECT_EQ(free_after(29s), "");
  restart();
  EXPECT_EQ(free_after(34s), "");
  EXPECT_EQ(free_after(1s), "0-1#2");
}

TEST_F(WorkFailures, ADeposedLeaderConfirmsNoRenewalOfAKeyAndSendsNoJob) {
  begin_with_leases({.per_key = 1});
  publish(1);
  store.stall("journal", 5s);
  clock().call_after(1s, [this] { replica().close(); });
  Settled renewed;
  own->session->settle({{jobs_of(*own, 0), JobOutcome::renew}}, [&](Settled errors) { renewed = std::move(errors); });
  EXPECT_EQ(take(*own), "leadership_lost");
  EXPECT_EQ(renewed.at(0).value_or(Error()).code, Errc::leadership_lost);
  EXPECT_EQ(take(*own), "not_leader");
}

TEST_F(WorkFailures, ALeaseOfALaterLeaderIsNotCalledLost) {
  begin_with_leases();
  HeldJobs later = jobs_of(*own, 0);
  later.lease = {replica().log().term().next(), 1};
  Settled renewed;
  own->session->settle({{later, JobOutcome::renew}}, [&](Settled errors) { renewed = std::move(errors); });
  run();
  EXPECT_EQ(renewed.at(0).value_or(Error()).code, Errc::not_leader);
}

TEST_F(WorkFailures, TheTimeoutRefusesRenewals) {
  begin_with_leases({.timeout = 10s});
  clock().set_wall_skew(1h);
  run(9s);
  EXPECT_EQ(settle(*own, 0, JobOutcome::renew), "ok");
  EXPECT_EQ(free_after(2s), "1#2");
  EXPECT_EQ(settle(*own, 0, JobOutcome::renew), "lease_lost");
  EXPECT_EQ(free_after(0s), "0#2");
  EXPECT_EQ(figures().last_retried().reason(), "the job ran longer than the queue's timeout of 10 s");
}

TEST_F(WorkFailures, APauseOfTheLoopCountsAsTwoSeconds) {
  begin_with_leases();
  run();
  scheduler.pause(clock().owner(), scheduler.now() + 100s);
  EXPECT_EQ(free_after(127s), "");
  EXPECT_EQ(free_after(2s), "0-1#2");
}

TEST_F(WorkFailures, ASlowDiskDoesNotShortenALease) {
  begin({.lease = 1s});
  publish(1);
  TestWorker& one = worker();
  store.stall("journal", 3s);
  EXPECT_EQ(take(one), "0");
  EXPECT_EQ(settle(one, 0), "ok");
}

TEST_F(WorkFailures, ChangesNeverReachAQueueThatWasAttachedAgain) {
  begin();
  publish(3);
  EXPECT_EQ(applied().next, Offset(0)) << "the change is on its way";
  submit(AttachQueueCommand{partition(), kQueue, "mailer", {}, Offset(2)});
  EXPECT_EQ(jobs(), "3 ready");
  submit(DetachQueueCommand{partition(), kQueue});
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "not_ready");
  submit(AttachQueueCommand{partition(), kQueue, "mailer", {}, Offset(INT64_MAX)});
  publish(1);
  EXPECT_EQ(take(one), "3");
  EXPECT_EQ(applied().jobs.size(), 1U);
  submit(DeletePartitionCommand{partition()});
  EXPECT_TRUE(replica().queues().all().empty());
  EXPECT_EQ(settle(one, 3), "unknown_topic");
}

TEST_F(WorkFailures, WorkersGoOnWhenTheDiskIsFull) {
  begin();
  publish(2);
  store.set_capacity(store.used_bytes());
  run(2s);
  ASSERT_TRUE(shard().disk_full());
  EXPECT_EQ(free_after(0s), "0-1");
}

TEST_F(WorkFailures, RetentionByTimeWaitsForAQueueThatKeeps) {
  begin_with_retention({.keep = true});
  EXPECT_EQ(start_after(200s), 0);
  EXPECT_GT(figures().held_bytes(), 60'000U);
  TestWorker& one = worker();
  for (int job = 0; job < 3; ++job) {
    EXPECT_EQ(take(one, {1}), std::to_string(job));
    EXPECT_EQ(settle(one, job), "ok");
  }
  EXPECT_EQ(start_after(70s), 3);
  EXPECT_EQ(jobs(), "3 ready");
}

TEST_F(WorkFailures, WithoutKeepUnreadJobsAreLostAndCounted) {
  begin_with_retention({});
  EXPECT_EQ(start_after(300s), 6);
  EXPECT_EQ(jobs(), "6 lost") << "also the job that was read ahead";
  EXPECT_FALSE(applied().spool);
}

TEST_F(WorkFailures, RetentionByBytesWins) {
  begin_with_retention({.keep = true}, 20'000);
  EXPECT_EQ(start_after(80s), 3) << "job 3 is unread, so the queue gets one check to see whether it is delayed";
  EXPECT_EQ(start_after(60s), 4);
  restart();
  EXPECT_EQ(jobs(), "2 ready, 4 lost");
}

TEST_F(WorkFailures, WaitingAndDeadJobsMoveBeforeRetentionByBytesComes) {
  push_out_resting_jobs(10);
  EXPECT_EQ(start_after(30s), 0);
  EXPECT_EQ(applied().holds_from(), Offset(9));
  EXPECT_EQ(start_after(130s), 7);
  restart();
  EXPECT_EQ(jobs(), "2 waiting, 1 dead");
  EXPECT_EQ(free_after(12min), "1#2 2");
}

TEST_F(WorkFailures, RetentionByBytesWaitsOnlyOneCheckForAFullSpool) {
  // Each Raft group's share of the free disk is 10 KB.
  options.groups.resize(10'001);
  store.set_capacity(100'000'000);
  push_out_resting_jobs(21'000);
  EXPECT_EQ(start_after(70s), 1);
  EXPECT_EQ(start_after(60s), 7);
  EXPECT_EQ(jobs(), "1 waiting, 1 dead, 1 lost");
}

TEST_F(WorkFailures, AJobThatComesBackDoesNotHideTheAgeOfTheOthers) {
  begin();
  publish(10);
  run(40s);
  EXPECT_EQ(take(*(own = &worker()), {1}), "0");
  close(*own);
  EXPECT_GE(figures().oldest_ready_ms(), 40'000);
}

TEST_F(WorkFailures, TheTimeoutIsTheReasonAlsoIfTheWorkerEndsTheLease) {
  QueueRules rules{.per_key = 1};
  rules.timeout = 10s;
  begin_with_leases(rules);
  run(9s);
  EXPECT_EQ(settle(*own, 0, JobOutcome::renew), "ok");
  run(2s);
  EXPECT_EQ(settle(*own, 0, JobOutcome::renew), "lease_lost");
  EXPECT_EQ(settle(*own, 0, JobOutcome::retry), "ok");
  EXPECT_EQ(figures().last_retried().reason(), "the job ran longer than the queue's timeout of 10 s");
}

TEST_F(WorkFailures, ATrimmedJobThatRunsIsLostOnlyIfItFails) {
  begin_with_leases({.per_key = 1});
  publish({{.key = "b"}});
  submit(AdvanceStartCommand{partition(), Offset(2)});
  EXPECT_EQ(settle(*own, 0), "ok");
  EXPECT_EQ(settle(*member, 1, JobOutcome::retry), "ok");
  EXPECT_EQ(free_after(0s), "2");
  EXPECT_EQ(jobs(), "1 lost");
}

}  // namespace
}  // namespace sluice::broker
