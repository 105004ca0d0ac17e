#include "broker/core/queues/job_intake.h"
#include "broker/service/queues/job_walks.h"
#include "broker/service/spool/open_batch.h"
#include "tests/broker/service/spool_machine.h"

namespace sluice::broker {
namespace {
using namespace std::chrono_literals;

struct JobOperators : testing::Test, SpoolMachine {
  /// 0-42 are dead, and 43-85 wait. Most of these are in runs. 86 runs, 87-90 are ready, and 91-110 are unread.
  void begin_with_all_states() {
    begin({.lease = 1h, .keep = true});
    publish_dead(43);
    publish_delayed(40, 1h);
    publish_delayed(3, 1h);
    publish_delayed(5, 0s);
    ASSERT_EQ(take(worker(), {1}), "86");
    alter({.lease = 1h, .keep = true, .paused = true});
    publish_delayed(20, 0s);
    ASSERT_EQ(jobs(), "24 ready, 1 running, 43 waiting, 43 dead");
    ASSERT_GE(applied().runs.size(), 3U);
  }
  Offsets resume_and_work() {
    alter({.keep = true});
    return sorted(work_for(1s));
  }
  Offsets peek_all(JobPeek page) {
    Offsets seen;
    do {
      const PeekedJobs peeked = peek(page).value();
      EXPECT_TRUE(!peeked.jobs.empty() && peeked.jobs.size() <= page.most_jobs);
      for (const JobFacts& job : peeked.jobs)
        EXPECT_EQ(offsets_in(job.record), Offsets{seen.emplace_back(job.offset.value)});
      page.cursor = peeked.cursor;
    } while (!page.cursor.empty());
    return sorted(seen);
  }
  Result<OpenedBatch> open(const SharedBytes& stored, Offset from) {
    return answer_to<Result<OpenedBatch>>([&](auto done) { open_batch(context(), stored, from, done); });
  }
};

TEST_F(JobOperators, PagesShowEachJobOnce) {
  begin_with_all_states();
  for (const std::uint32_t most : {1U, 7U, 1000U}) {
    EXPECT_EQ(peek_all({.most_jobs = most}), offsets(0, 111));
    EXPECT_EQ(peek_all({JobState::dead, {}, most}), offsets(0, 43));
    EXPECT_EQ(peek_all({JobState::waiting, {}, most}), offsets(43, 86));
    EXPECT_EQ(peek_all({JobState::running, {}, most}), offsets(86, 87));
    EXPECT_EQ(peek_all({JobState::ready, {}, most}), offsets(87, 111));
  }
  EXPECT_EQ(peek({.most_bytes = 300})->jobs.size(), 2U);
  EXPECT_EQ(peek_all({.most_bytes = 300}), offsets(0, 111));
  for (const char* const cursor : {"x", "1", "35", "1-1", "15 "})
    EXPECT_EQ(peek({.cursor = cursor}).error().code, Errc::invalid_argument);
  for (const char* const cursor : {"09223372036854775807", "19223372036854775807", "29223372036854775807"})
    EXPECT_TRUE(peek({.cursor = cursor}));
}

TEST_F(JobOperators, ALookUpFindsEachState) {
  begin_with_all_states();
  const JobFacts job = look_up(5);
  EXPECT_EQ(std::tuple(job.state, job.attempts, job.reason), std::tuple(JobState::dead, 1U, "no luck"));
  EXPECT_EQ(offsets_in(job.record), Offsets{5});
  EXPECT_EQ(look_up(50).time_ms, due_times[50].count());
  EXPECT_NE(look_up(86).worker, WorkerId());
  EXPECT_EQ(look_up(87).state, JobState::ready);
  EXPECT_EQ(offsets_in(look_up(100).record), Offsets{100});
  EXPECT_EQ(look_up(INT64_MAX).state, JobState::unread);
  resume_and_work();
  EXPECT_EQ(look_up(87).state, JobState::finished);
}

TEST_F(JobOperators, ALongSearchEndsUnlessItIsToldToGoOn) {
  options.queues.spool.search_bytes = 1000;
  begin();
  publish_delayed(30, 0s);
  TestWorker& one = worker();
  EXPECT_EQ(take(one), "0-29");
  for (std::int64_t first = 0; first < 3; ++first) {
    for (std::int64_t job = first; job < 30; job += 3) settle(one, job, JobOutcome::reject);
    run();
  }
  EXPECT_EQ(look_up(15, false).state, JobState::dead);
  EXPECT_EQ(look_up(17, false).state, JobState::unknown);
  EXPECT_EQ(look_up(17).state, JobState::dead);
}

TEST_F(JobOperators, ARedriveResetsTheAttemptsAndWritesNoRecord) {
  begin_with_all_states();
  resume_and_work();
  EXPECT_EQ(redrive({dead, Offset(50)}), "0");
  EXPECT_EQ(redrive({dead, Offset(5)}), "1");
  EXPECT_EQ(redrive({waiting, Offset(50)}), "1");
  EXPECT_EQ(sorted(work_for(1s)), (Offsets{5, 50}));
  EXPECT_EQ(redrive({dead}), "42");
  restart();
  run();
  EXPECT_EQ(look_up(6).attempts, 0U);
  EXPECT_EQ(work_for(1s).size(), 42U);
  EXPECT_EQ(redrive({waiting}), "42");
  EXPECT_EQ(work_for(1s).size(), 42U);
  EXPECT_EQ(jobs(), "1 running");
  EXPECT_EQ(values().size(), 111U);
}

TEST_F(JobOperators, ARedriveOfRetriesSparesDelayedJobs) {
  begin({.backoff = {1h}});
  publish_delayed(5, 1h);
  publish_delayed(40, 0s);
  ASSERT_EQ(work_for(1s, JobOutcome::retry).size(), 40U);
  publish_delayed(40, 1h);
  publish_delayed(1, 0s);
  ASSERT_EQ(work_for(1s, JobOutcome::retry).size(), 1U);
  EXPECT_EQ(redrive({retries, Offset(50)}), "0");
  EXPECT_EQ(redrive({retries, Offset(10)}), "1");
  EXPECT_EQ(redrive({retries}), "40");
  EXPECT_EQ(work_for(1s).size(), 41U);
  EXPECT_EQ(jobs(), "45 waiting");
}

TEST_F(JobOperators, APurgeCountsItsJobsAndSparesRunningOnes) {
  begin_with_all_states();
  EXPECT_EQ(purge({all, Offset(86)}), "invalid_argument");
  EXPECT_EQ(purge({all, Offset(-1)}), "offset_out_of_range");
  for (const std::int64_t job : {0, 5, 42, 50, 85, 88, 100}) {
    EXPECT_EQ(purge({all, Offset(job)}), "1") << job;
    EXPECT_EQ(purge({all, Offset(job)}), "0") << job;
  }
  publish_delayed(7, 0s);
  EXPECT_EQ(purge({alive}), "70");
  restart();
  EXPECT_EQ(jobs(), "1 running, 40 dead");
  EXPECT_EQ(purge({dead}), "40");
  run(2s);
  EXPECT_EQ(figures().purged_total(), 117U);
  EXPECT_EQ(figures().spool_bytes(), 0U);
}

TEST(JobOperatorsRaces, APurgeAtAnyStepOfAMoveLeavesNoJob) {
  SpoolMachine m;
  m.settles_in = 0ms;
  m.begin();
  for (int steps = 0; steps < 60; ++steps) {
    m.publish_delayed(100, 1h);
    for (int step = 0; step < steps; ++step) m.scheduler.run_next();
    EXPECT_EQ(m.purge({m.all}), "100");
    m.run(2s);
    ASSERT_EQ(m.jobs(), "") << steps;
  }
}

TEST_F(JobOperators, AResetDropsAllJobs) {
  begin_with_all_states();
  EXPECT_TRUE(answer_to<Result<void>>([&](auto done) { reset_jobs(context(), address(), Offset(86), {}, done); }));
  EXPECT_EQ(jobs(), "25 ready");
  EXPECT_EQ(resume_and_work(), offsets(86, 111));
}

TEST_F(JobOperators, ARequestIsAnsweredWhenItsQueueGoes) {
  begin_with_all_states();
  replica().submit(DetachQueueCommand{partition(), kQueue}, [](const auto&) {});
  EXPECT_EQ(purge({all}), "unknown_queue");
}

TEST_F(JobOperators, AChangeOfManyPartitionsEndsWhenALeaderStaysAway) {
  begin();
  for (const Errc code : {Errc::unknown_topic, Errc::not_leader}) {
    std::size_t asked = 0;
    const auto refuse = [&](std::size_t, JobsCounted answer) {
      ++asked;
      context().defer([code, answer = std::move(answer)]() mutable { answer(fail(code, "no")); });
    };
    const auto answers = answer_to<std::vector<Result<std::uint64_t>>>(
        [&](auto done) { for_many_partitions(context(), 100, refuse, done); });
    EXPECT_EQ(asked, code == Errc::not_leader ? 16U : 100U);
    EXPECT_EQ(answers.back().error().code, code);
  }
}

TEST_F(JobOperators, AnUnreadableBatchCanOnlyBePurged) {
  begin();
  for (int nth = 0; nth < 12; ++nth) {
    std::vector<std::byte> bytes = batch_of({{}, {}}, {.codec = Codec::zstd});
    bytes[kBatchHeaderSize] = {};
    stamp_max_time(bytes, 1);  // mends the CRC
    append(bytes);
  }
  run(1s);
  EXPECT_EQ(jobs(), "12 dead");
  EXPECT_EQ(applied().runs.size(), 1U);
  EXPECT_TRUE(look_up(2).unreadable);
  EXPECT_TRUE(look_up(2).reason.starts_with("the batch with the offsets 2 to 3 can't be read"));
  EXPECT_EQ(redrive({dead, Offset(2)}), "invalid_argument");
  EXPECT_EQ(redrive({dead}), "0");
  EXPECT_EQ(purge({dead}), "12");
}

TEST_F(JobOperators, ALargeBatchComesInParts) {
  begin({.paused = true});
  std::vector<TestJob> large(6, {std::string(3U << 20, ' ')});
  for (std::size_t nth = 0; nth < large.size(); ++nth) large[nth].value[0] = static_cast<char>('0' + nth);
  append(batch_of(large, {.codec = Codec::zstd}));
  EXPECT_TRUE(look_up(4).shortened);
  EXPECT_EQ(resume_and_work(), offsets(0, 6));
}

TEST_F(JobOperators, ABatchMayUnpackTo256MiB) {
  begin();
  const std::string value((1U << 20) - 16, 'x');
  for (const int count : {256, 257}) {
    BatchBuilder builder({.codec = Codec::zstd});
    for (int nth = 0; nth < count; ++nth) builder.add(0, std::nullopt, as_bytes(value));
    const auto opened = open(SharedBytes::take(builder.build()), Offset(0));
    ASSERT_EQ(opened.has_value(), count == 256);
    EXPECT_TRUE(opened ? (*opened)->memory_bytes() < (6U << 20) : opened.error().code == Errc::too_large);
  }
}

TEST_F(JobOperators, ALeaderKeepsNeitherAHugeKeyNorHugeHeaders) {
  begin();
  const std::string huge(9U << 20, 'k');
  BatchBuilder builder({.codec = Codec::zstd});
  builder.add(0, as_bytes(huge), std::nullopt, {{"sluice-due", "1800000000000"}});
  builder.add(0, std::nullopt, std::nullopt, {{"sluice-due", huge}});
  const SharedBytes stored = SharedBytes::take(builder.build());
  for (const Offset job : {Offset(0), Offset(1)}) {
    const auto start = [&](auto done) { open_batch(context(), stored, job, done, LoneValue::dropped); };
    const OpenedBatch part = answer_to<Result<OpenedBatch>>(start).value();
    EXPECT_LT(part->memory_bytes(), 2U << 20);
    const SplitBatch sent = SplitBatch::open(cut_jobs(stored, *part, range_of(job), 1).value().batch).value();
    const RecordView &kept = *part->find(job), &whole = *sent.find(job);
    EXPECT_GT(sent.memory_bytes(), huge.size());
    EXPECT_EQ(due_time_of(kept), due_time_of(whole));
    EXPECT_EQ(job_key_of(kept.key.value_or(ByteSpan())), job_key_of(whole.key.value_or(ByteSpan())));
  }
}

}  // namespace
}  // namespace sluice::broker
