// Compaction, trims and damage meet the records that a queue still needs.
#include "broker/core/queues/job_intake.h"
#include "broker/service/jobs/trimmed_jobs.h"
#include "broker/service/subscriptions/split_batch.h"
#include "broker/service/work/waiting_trim.h"
#include "tests/broker/service/spool_machine.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

struct NeededRecords : testing::Test, SpoolMachine {
  void begin_compacted(const QueueRules& rules) {
    TopicSettings compacted;
    compacted.cleanup = CleanupPolicy::compacts;
    compacted.compaction.max_lag_ms = 10'000;
    begin(rules, 1, compacted);
  }
  ServiceContext& leader_context() { return *context().peers[kGroup.value % 2]; }
  Result<void> begin_trim(std::int64_t before) {
    return answer_to<Result<void>>(
        [&](auto done) { save_jobs_from_trim(leader_context(), partition(), Offset(before), done); });
  }
  void trim(std::int64_t before) {
    EXPECT_TRUE(begin_trim(before));
    submit(AdvanceStartCommand{partition(), Offset(before)});
  }
  /// It takes three offsets, with its marker.
  void publish_aborted() {
    const ProducerId producer(5);
    append(batch_of({{.key = "x"}, {.key = "y"}},
                    {.producer_id = producer, .producer_epoch = 0, .base_sequence = 0, .transactional = true}),
           0, {1});
    EXPECT_TRUE(answer_to<Result<void>>([&](auto done) {
      replica().append_marker(partition(), {.producer = producer, .decision = Decision::abort, .number = 1}, done);
    }));
  }
  /// The change comes after compaction has removed three jobs, and after the scan of two aborted records.
  std::string jobs_after_change(Isolation from, Isolation to) {
    begin_compacted({.isolation = from, .paused = true});
    publish_replaced();
    run(60s);
    publish_aborted();
    run(4s);
    EXPECT_EQ(applied().scanned().end, Offset(9));
    alter({.isolation = to});
    run(1s);
    TestWorker& one = worker();
    for (int round = 0; round < 4; ++round) take(one);
    return jobs();
  }
  /// Only the offsets 1, 3 and 5 have the latest records of their keys.
  void publish_replaced() {
    publish({{.key = "a"}, {.key = "b"}, {.key = "a"}, {.key = "c"}});
    publish({{.key = "a"}});
    publish({{.key = "a"}});
  }
};

TEST_F(NeededRecords, CompactionWaitsForAQueueThatKeeps) {
  begin_compacted({.keep = true});
  publish_replaced();
  run(90s);
  EXPECT_GT(figures().held_bytes(), 0U);
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0-5");
  EXPECT_EQ(settle(one, 0, JobOutcome::done, 2), "ok");
  run(20s);
  EXPECT_EQ(values().size(), 6U);
  EXPECT_EQ(settle(one, 2, JobOutcome::done, 4), "ok");
  run(20s);
  EXPECT_EQ(values().size(), 3U);
  EXPECT_EQ(jobs(), "");
}

TEST_F(NeededRecords, WithoutKeepCompactedJobsAreLostAndNotDone) {
  begin_compacted({});
  publish_replaced();
  run(60s);
  restart();
  TestWorker& one = worker();
  for (int round = 0; round < 3; ++round) take(one);
  EXPECT_EQ(jobs(), "3 running, 3 lost");
  EXPECT_EQ(figures().done_total(), 0U);
}

TEST_F(NeededRecords, GapsFromBeforeTheQueueAreNoLoss) {
  begin_compacted({});
  submit(DetachQueueCommand{partition(), kQueue});
  publish_replaced();
  run(60s);
  submit(AttachQueueCommand{partition(), kQueue, "mailer", {}});
  run(1s);
  EXPECT_EQ(take(worker()), "1 3 5");
  EXPECT_EQ(jobs(), "3 running");
}

TEST_F(NeededRecords, WaitingAndDeadJobsMoveOutOfCompactionsWay) {
  begin_compacted({});
  publish_dead(1);
  publish_delayed(3, 1h);
  publish_delayed(1, 1h);
  run(90s);
  EXPECT_EQ(values().size(), 1U);
  EXPECT_EQ(jobs(), "4 waiting, 1 dead");
  skip(1h);
  EXPECT_EQ(work_for(2s), offsets(1, 5));
}

TEST_F(NeededRecords, CompactedJobsCountAlsoAmongOlderGaps) {
  begin_compacted({});
  submit(DetachQueueCommand{partition(), kQueue});
  publish_replaced();
  run(60s);
  submit(AttachQueueCommand{partition(), kQueue, "mailer", {.paused = true}});
  publish({{.key = "b"}, {.key = "c"}});
  run(60s);
  restart();
  alter({});
  run(1s);
  EXPECT_EQ(take(worker()), "5-7");
  EXPECT_EQ(jobs(), "3 running, 2 lost");
}

TEST_F(NeededRecords, AStricterIsolationInventsNoLoss) {
  EXPECT_EQ(jobs_after_change(Isolation::read_uncommitted, Isolation::read_committed), "3 running, 3 lost");
}

TEST_F(NeededRecords, ALooserIsolationHidesNoLoss) {
  EXPECT_EQ(jobs_after_change(Isolation::read_committed, Isolation::read_uncommitted), "5 running, 3 lost");
}

TEST_F(NeededRecords, RestoredGapsAreNoLoss) {
  begin_compacted({.paused = true});
  BatchBuilder builder(BatchBuilder::Options{});
  builder.skip(5);
  builder.add(clock().wall().count(), as_bytes("key"), as_bytes("job"), {});
  const std::vector<std::byte> thinned = builder.build();
  append(thinned);
  run(5s);
  alter({});
  append(thinned);
  TestWorker& one = worker();
  for (int round = 0; round < 2; ++round) take(one);
  EXPECT_EQ(jobs(), "2 running");
}

TEST_F(NeededRecords, CompactionSparesAnUnreadDelayedJob) {
  begin_compacted({});
  for (const auto delay : {0h, 0h, 1h, 0h}) publish_delayed(1, delay);
  run(90s);
  EXPECT_EQ(values().size(), 1U);
  skip(1h);
  EXPECT_EQ(sorted(work_for(2s)), offsets(2, 4));
  EXPECT_EQ(jobs(), "2 lost");
}

TEST_F(NeededRecords, CompactionWaitsForADelayedJobBehindALargeBacklog) {
  options.queues.most_open_jobs = 20;
  begin_compacted({});
  publish_delayed(50, 0h);
  publish_delayed(1, 1h);
  publish_delayed(1, 0h);
  run(90s);
  EXPECT_GT(figures().held_bytes(), 0U);
  work_for(2s);
  skip(1h);
  EXPECT_EQ(work_for(2s), offsets(50, 51));
}

TEST_F(NeededRecords, ATrimSavesUnreadDelayedJobs) {
  begin({.keep = true});
  for (const auto delay : {0h, 1h, 0h, 0h}) publish_delayed(2, delay);
  trim(7);
  EXPECT_EQ(jobs(), "1 ready, 2 waiting, 5 lost");
  skip(1h);
  EXPECT_EQ(sorted(work_for(2s)), (Offsets{2, 3, 7}));
}

TEST_F(NeededRecords, ATrimWaitsForTheTransactionThatHoldsDelayedJobsBack) {
  begin();
  const ProducerId producer(5);
  append(batch_of({{.value = "0 ", .due = in(1h)}},
                  {.producer_id = producer, .producer_epoch = 0, .base_sequence = 0, .transactional = true}),
         0, {1});
  publish_delayed(1, 1h);
  std::size_t saved = 0, refused = 0;
  for (int nth = 0; nth < 1'001; ++nth)
    save_jobs_from_trim(leader_context(), partition(), Offset(2),
                        [&](const Result<void>& outcome) { ++(outcome ? saved : refused); });
  run(10s);
  EXPECT_EQ(saved, 0U);
  EXPECT_EQ(refused, 1U);
  EXPECT_TRUE(answer_to<Result<void>>([&](auto done) {
    replica().append_marker(partition(), {.producer = producer, .decision = Decision::commit, .number = 1}, done);
  }));
  run(1s);
  EXPECT_EQ(saved, 1'000U);
  submit(AdvanceStartCommand{partition(), Offset(2)});
  EXPECT_EQ(jobs(), "2 waiting");
  skip(1h);
  EXPECT_EQ(sorted(work_for(2s)), offsets(0, 2));
}

TEST_F(NeededRecords, TheNextLeaderFinishesATrimThatHasGivenUpJobs) {
  begin({.keep = true});
  for (const auto delay : {0h, 1h, 0h, 0h}) publish_delayed(2, delay);
  EXPECT_TRUE(begin_trim(7));
  checkpoint();
  restart();
  run(1s);
  EXPECT_EQ(replica().find(partition())->state.start_offset(), Offset(7));
  EXPECT_EQ(jobs(), "1 ready, 2 waiting, 5 lost");
}

TEST_F(NeededRecords, AStopDuringATrimLosesNoDelayedJob) {
  begin({.keep = true});
  for (const auto delay : {0h, 1h, 0h, 0h}) publish_delayed(2, delay);
  drain();
  EXPECT_FALSE(begin_trim(7));
  restart();
  run(1s);
  EXPECT_EQ(jobs(), "1 ready, 2 waiting, 5 lost");
}

TEST_F(NeededRecords, ARepeatedTrimOfDamageCountsUnreadJobsOnce) {
  begin({.paused = true});
  publish(10);
  const std::vector<LostOffsets> lost{{Offset(1), Offset(2)}, {Offset(5), Offset(8)}};
  for (const std::size_t rest : {2U, 2U, 1U})
    EXPECT_TRUE(answer_to<Result<void>>([&](auto done) {
      give_up_damaged_jobs(leader_context(), partition(), partition(), std::span(lost).last(rest), done);
    }));
  EXPECT_EQ(applied().tally(JobEvent::lost).count, 4U);
}

TEST_F(NeededRecords, ATrimSavesAFewWaitingAndDeadJobs) {
  begin();
  publish_dead(1);
  publish_delayed(1, 1h);
  trim(2);
  EXPECT_EQ(jobs(), "1 waiting, 1 dead");
  skip(1h);
  EXPECT_EQ(work_for(2s), offsets(1, 2));
}

TEST_F(NeededRecords, ATrimSavesJobsThatFitAnEntryOnlyCompressed) {
  options.queues.spool.move_at_jobs = 1;  // so they move again when they are dead
  begin({.per_key = 1});
  const auto large = [&](int job) { return TestJob{fmt::format("{:<200000}", job), std::string(5000, 'k'), in(1h)}; };
  append(batch_of({large(0)}, {.codec = Codec::zstd}));
  append(batch_of({large(1), large(2)}, {.codec = Codec::gzip}));
  trim(3);
  restart();
  EXPECT_EQ(jobs(), "3 waiting");
  skip(1h);
  EXPECT_EQ(work_for(3s, JobOutcome::reject), offsets(0, 3));
  EXPECT_EQ(applied().jobs.find(Offset(1)), nullptr);
  EXPECT_EQ(redrive({dead, Offset(1)}), "1");
  run(2s);
  TestWorker& one = worker();
  ASSERT_EQ(take(one), "1");
  const auto sent = SplitBatch::open(one.last.parts.at(0).batches.at(0));
  ASSERT_TRUE(sent);
  const RecordView& record = *sent->find(Offset(1));
  EXPECT_TRUE(as_text(*record.value) == large(1).value && record.key->size() == 5000U && record.header_count == 1);
  EXPECT_EQ(applied().jobs.find(Offset(1))->key, job_key_of(*record.key));
}

TEST_F(NeededRecords, ATrimGoesOnIfTheSpoolTakesNoJob) {
  begin();
  set_level(2);
  append(batch_of({{std::string(200'000, 'x'), {}, in(1h)}}, {.codec = Codec::zstd}));  // it fits no entry
  trim(1);
  EXPECT_EQ(jobs(), "1 lost");
}

TEST_F(NeededRecords, DamageInTheSpoolCostsOnlyItsOwnJobs) {
  begin();
  publish_delayed(100, 1h);
  const std::vector<LostOffsets> lost{{Offset(3), Offset(6)}, {Offset(20), Offset(70)}};
  EXPECT_TRUE(answer_to<Result<void>>(
      [&](auto done) { give_up_damaged_jobs(leader_context(), partition(), *applied().spool, lost, done); }));
  restart();
  EXPECT_EQ(jobs(), "47 waiting, 53 lost");
  skip(1h);
  EXPECT_EQ(work_for(2s).size(), 47U);
}

}  // namespace
}  // namespace sluice::broker
