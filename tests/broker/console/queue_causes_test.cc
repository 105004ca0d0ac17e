// The causes and the problems of work queues, and the sums behind them.
#include "broker/core/console/queue_causes.h"

#include <gtest/gtest.h>

#include "broker/core/console/history.h"
#include "broker/core/console/problems.h"
#include "broker/core/queues/queue_description.h"
#include "tests/broker/console/samples.h"

namespace sluice::broker {
namespace {

/// The queue mailer has two partitions, one worker and no job.
struct QueueCauses : testing::Test {
  QueueCauses() {
    queue.definition.name = "mailer";
    queue.partitions.resize(2, {"mail", {}, NodeId(1)});
    for (auto& part : queue.partitions) part.figures.set_workers(1);
    led().set_partition(1);
    pb::LedWorker& worker = queue.workers.emplace_back();
    worker.set_id(7);
    worker.set_name("m1:412");
    worker.set_address("10.0.0.9");
  }
  pb::LedQueue& led(std::size_t nth = 1) { return queue.partitions[nth].figures; }
  static void set(pb::LedJob* job, std::int64_t minutes, std::uint32_t attempts = 1, const char* reason = "") {
    job->set_offset(17);
    job->set_age_ms(minutes * kOneMinuteMs);
    job->set_attempts(attempts);
    job->set_reason(reason);
    job->set_worker(7);
  }
  Figures figures() const {
    Figures all;
    all.time_ms = kSampleNowMs;
    all.queues.push_back(QueueFigures::of(queue));
    return all;
  }
  /// The codes of the causes, and then those of the problems. A warning has `!`.
  std::string codes() const {
    std::string all;
    for (const QueueCause& cause : causes_of(queue)) all += cause.code + (cause.is_warning ? "! " : " ");
    for (const Problem& one : problems_of(figures(), Access::of_administrator()))
      all += one.code + (one.severity == Problem::Severity::warning ? "! " : " ");
    return all;
  }
  std::string text() const { return causes_of(queue).at(0).text; }

  DescribedQueue queue;
};

TEST_F(QueueCauses, ReadyJobsNeedAWorkerInTheirPartition) {
  led().set_ready(3);
  EXPECT_EQ(codes(), "");
  led().set_oldest_ready_ms(5 * kOneMinuteMs - 1);
  EXPECT_EQ(codes(), "workers_busy ");
  led().set_workers(0);
  EXPECT_EQ(codes(), "no_workers! ");
  led().set_oldest_ready_ms(5 * kOneMinuteMs);
  EXPECT_EQ(codes(), "no_workers! queue_no_workers! ");
  queue.definition.rules.paused = true;
  EXPECT_EQ(codes(), "paused! ");
}

TEST_F(QueueCauses, ReadyJobsWithoutProgressAreAWarningWhateverTheCause) {
  led().set_ready(50);
  led().set_oldest_ready_ms(90 * kOneMinuteMs);
  led().set_idle_ms(5 * kOneMinuteMs - 1);
  EXPECT_EQ(codes(), "workers_busy ");
  led().set_idle_ms(5 * kOneMinuteMs);
  EXPECT_EQ(codes(), "stuck! queue_stuck! ") << "although the other partition finishes jobs";
  led().set_running(1);
  EXPECT_EQ(codes(), "workers_busy ") << "a job may take long";
  led().set_idle_ms(60 * kOneMinuteMs);
  EXPECT_EQ(codes(), "stuck! queue_stuck! ");
  queue.definition.rules.paused = true;
  EXPECT_EQ(codes(), "paused! queue_paused! ");
}

TEST_F(QueueCauses, AHangingJobIsAWarningSoonerIfEarlierOnesWereQuick) {
  led().set_ready(50);
  led().set_running(1);
  led().set_oldest_ready_ms(90 * kOneMinuteMs);
  for (const auto& [longest_s, tolerated_min] : {std::pair{2, 5}, {240, 20}, {7'200, 60}}) {
    led(0).set_longest_work_ms(longest_s * 1'000LL);
    led().set_idle_ms(tolerated_min * kOneMinuteMs - 1);
    EXPECT_EQ(codes(), "workers_busy ") << longest_s;
    led().set_idle_ms(tolerated_min * kOneMinuteMs);
    EXPECT_EQ(codes(), "stuck! queue_stuck! ") << longest_s;
  }
}

TEST_F(QueueCauses, FailuresAreAWarningWhileNoJobSucceeds) {
  led().set_running(1);
  set(led().mutable_last_retried(), 0);
  led().set_failures_in_a_row(11);
  led().set_failing_ms(5 * kOneMinuteMs);
  led().set_idle_ms(5 * kOneMinuteMs);
  EXPECT_EQ(codes(), "retrying ");
  led(0).set_idle_ms(5 * kOneMinuteMs);
  EXPECT_EQ(codes(), "failing! retrying queue_failing! ");
  led().set_failures_in_a_row(10);
  EXPECT_EQ(codes(), "retrying ");
}

TEST_F(QueueCauses, WorkersDoNotGoOnWithAFullDiskAndAFullLimit) {
  led().set_disk_full(true);
  EXPECT_TRUE(text().ends_with("Workers go on.")) << text();
  led().set_at_open_limit(true);
  EXPECT_TRUE(text().ends_with("further jobs wait too.")) << text();
}

TEST_F(QueueCauses, APoisonJobIsNamedWhileItWaitsAndWhenItIsDead) {
  queue.definition.rules.backoff = {Millis(1'000), Millis(60 * kOneMinuteMs)};
  led().set_waiting(1);
  led().set_retried_total(9);
  set(led().mutable_last_retried(), 50, 9, "bad");
  EXPECT_EQ(codes(), "retrying waiting ");
  led().set_waiting(0);
  for (const std::size_t nth : {0U, 1U}) {
    led(nth).set_dead(1);
    led(nth).set_dead_total(1);
    set(led(nth).mutable_last_dead(), 60);
  }
  EXPECT_EQ(codes(), "dead! queue_dead ") << "age repairs nothing";
  set(led().mutable_last_dead(), 3, 10, "bad");
  EXPECT_EQ(codes(), "dead! queue_dead ");
  EXPECT_EQ(text(), "2 jobs are dead. Job mail/1/17 died last, 3 min ago and after 10 attempts: \"bad\".");
}

TEST_F(QueueCauses, AHangingWorkerIsNamed) {
  led().set_running(1);
  set(led().mutable_longest_running(), 59);
  EXPECT_EQ(codes(), "long_running ");
  EXPECT_EQ(text(), "Job mail/1/17 has been running for 59 min at the worker m1:412 (10.0.0.9).");
  set(led().mutable_longest_running(), 60);
  EXPECT_EQ(codes(), "long_running! queue_long_running ");
}

TEST_F(QueueCauses, EachNewLossIsAWarning) {
  led().set_lost_total(100);
  set(led().mutable_last_lost(), 59);
  EXPECT_EQ(codes(), "lost! queue_lost! ");
  queue.definition.rules.keep = true;
  EXPECT_EQ(codes(), "lost! queue_lost! ");
  EXPECT_TRUE(problems_of(figures(), Access()).empty());
  set(led().mutable_last_lost(), 60);
  EXPECT_EQ(codes(), "lost ");
}

TEST_F(QueueCauses, ALimitNamesTheJobThatBlocksMost) {
  led(0).set_blocked_by_it(2);
  led().set_blocked_by_it(99'999);
  set(led().mutable_blocker(), 0);
  EXPECT_EQ(codes(), "blocked ");
  set(led().mutable_blocker(), 0, 11);
  EXPECT_EQ(codes(), "blocked queue_blocked ");
  led().set_at_open_limit(true);
  EXPECT_EQ(codes(), "limit! queue_limit! ");
  EXPECT_TRUE(text().ends_with("Job mail/1/17 is ready, and blocks 99,999 jobs of its key.")) << text();
}

TEST_F(QueueCauses, WarningsComeFirstAndAFullDiskNamesTheQueue) {
  queue.partitions[0].error = Error{Errc::not_leader, ""};
  led().set_unstable(4);
  led().set_disk_full(true);
  led().set_held_bytes(3U << 20);
  EXPECT_EQ(codes(), "not_served! disk_full! retention! transaction queue_retention ");
  const std::vector<Problem> own = {{"disk_full", Problem::Severity::error, "it is full", ""}};
  EXPECT_TRUE(problems_of(figures(), Access::of_administrator(), &own)
                  .at(0)
                  .text.starts_with("it is full. The queue 'mailer' delays retention"));
}

TEST_F(QueueCauses, ADiskFullOfOtherFilesBlamesNoSmallQueue) {
  led().set_held_bytes(259);
  Figures all = figures();
  all.nodes.resize(1);
  all.nodes[0].set_id(all.self.value);
  all.nodes[0].set_disk_total_bytes(180U << 20);
  const std::vector<Problem> own = {{"disk_full", Problem::Severity::error, "it is full", "trim"}};
  const Problem full = problems_of(all, Access::of_administrator(), &own).at(0);
  EXPECT_EQ(full.text, "it is full. All topics together hold only 0 B");
  EXPECT_EQ(full.advice, "find out what else fills that disk. Then trim");
}

TEST_F(QueueCauses, TheLargestQueuesGetTheProblemsAndTheMetrics) {
  led().set_held_bytes(1);
  Figures all;
  for (std::uint64_t ready = 0; ready <= 1'001; ++ready) {
    queue.definition.name = std::to_string(ready);
    led().set_ready(ready);
    all.queues.emplace_back(QueueFigures::of(queue)).is_reported_here = ready <= 1'000;
  }
  const auto problems = problems_of(all, Access::of_administrator());
  EXPECT_EQ(problems.at(0).public_subject(), "1001");
  EXPECT_EQ(problems.at(20).code, "more_queues");
  const auto reported = reported_queues(all.queues);
  EXPECT_EQ(reported.front().name + " " + reported.back().name, "1000 1");
}

TEST_F(QueueCauses, APartitionThatAnswersAgainIsNoBurstInTheGraph) {
  const auto rate_since = [this](const Figures& earlier) {
    Figures later = figures();
    later.taken += std::chrono::seconds(2);
    later.compare_with(earlier);
    History history;
    history.record(later);
    return history.points(std::array{History::of_queue("mailer", "mail", "done")}, History::Span::hour, kSampleNowMs)
        .values.back();
  };
  Figures earlier = figures();
  led().set_done_total(10);
  EXPECT_EQ(rate_since(earlier), 5.0);
  earlier.queues[0].topics[0].jobs.answered = 1;
  EXPECT_EQ(rate_since(earlier), 0.0);
}

}  // namespace
}  // namespace sluice::broker
