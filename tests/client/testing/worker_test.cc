// Workers with their real threads. tests/sim/client has leases, time-outs and clusters.
#include <gtest/gtest.h>
#include <sluice/queues.h>
#include <sluice/testing.h>
#include <sluice/worker.h>

#include <latch>
#include <stdexcept>
#include <thread>

namespace sluice::worker_tests {

using namespace std::chrono_literals;

class WorkerTest : public ::testing::Test {
 protected:
  Client connect() {
    return *broker_.connect({.reconnect_least = 1ms, .reconnect_most = 20ms, .log = [](auto, auto) {}});
  }
  void publish(int count, std::string_view topic = "mail") {
    for (int nth = 0; nth < count; ++nth) producer_.send(topic, {.value = std::to_string(nth), .partition = 0}).value();
    producer_.flush().get().value();
  }
  Worker work(std::uint32_t parallel = 1, sluice_work::JobHandler handler = {}) {
    return *client_.work({.topics = {"mail"}, .queue = "mailer", .parallel = parallel}, std::move(handler)).get();
  }
  static Job next(const Worker& worker) { return *worker.next(30s).get(); }
  template <class T>
  static std::string_view outcome(const Pending<T>& call) {
    const Result<T> result = call.get();
    return result ? "ok" : error_name(result.error().code);
  }
  static std::string_view done(const Job& job) {
    const Pending<void> confirmed;
    job.done(confirmed.finisher());
    return outcome(confirmed);
  }
  auto facts(const std::string& id) { return *other_.admin().job("mailer", id).get(); }

  testing::Broker broker_;
  Client client_ = connect(), other_ = connect();
  Producer producer_ = other_.producer();
};

TEST_F(WorkerTest, TheFirstWorkerCreatesItsQueueAndGetsWholeRecords) {
  const Worker worker = work();
  EXPECT_TRUE(worker.created());
  EXPECT_FALSE(work(0).created());
  producer_
      .send("mail", {.key = "k",
                     .value = "v",
                     .headers = {{"a", "b"}, {"sluice-due", "x"}},
                     .partition = 0,
                     .due_ms = 1'000'000'000'017})
      .value();
  const Job job = next(worker);
  EXPECT_EQ(job.id(), "mail/0/0");
  EXPECT_EQ(job.attempt(), 1U);
  EXPECT_TRUE(job.record().key == "k" && job.record().value == "v" && job.record().header("a") == "b");
  EXPECT_TRUE(job.record().header("sluice-due") == "1000000000017" && job.record().header_count == 2);
  EXPECT_EQ(done(job), "ok");
  EXPECT_EQ(done(job), "invalid_argument");
  EXPECT_EQ(outcome(worker.next(1ms)), "timed_out");
}

TEST_F(WorkerTest, OnlyARetryUsesAnAttempt) {
  publish(1);
  const Worker worker = work();
  next(worker).postpone(1ms);
  next(worker).retry("busy", 0ms);
  const Job job = next(worker);
  EXPECT_EQ(job.attempt(), 2U);
  job.reject(std::string(255, 'x') + "ä");
  EXPECT_EQ(outcome(worker.close()), "ok");
  EXPECT_EQ(facts(job.id()).reason, std::string(255, 'x'));
  const WorkerStatistics counts = worker.statistics();
  EXPECT_TRUE(counts.taken == 3 && counts.postponed == 1 && counts.retried == 1 && counts.rejected == 1 &&
              counts.held == 0);
}

TEST_F(WorkerTest, HandlersRunSideBySideAndAJobWithoutAnOutcomeIsRetried) {
  publish(3);
  (void)*other_.admin().create_queue({.name = "mailer", .topics = {"mail"}, .settings = {{"backoff", "1h"}}}).get();
  std::latch together(4);
  const Worker worker = work(1, [&](Job job) {
    together.arrive_and_wait();
    if (job.record().offset == 0) throw std::runtime_error("no server");
    if (job.record().offset == 2) std::thread([moved = std::move(job)] { moved.done(); }).join();
  });
  worker.set_parallel(3);
  together.arrive_and_wait();
  EXPECT_EQ(outcome(worker.next()), "invalid_argument");
  EXPECT_EQ(outcome(worker.close()), "ok");
  EXPECT_EQ(facts("mail/0/0").reason, "exception: no server");
  EXPECT_EQ(facts("mail/0/1").reason, "the worker dropped the job without an outcome");
  EXPECT_EQ(worker.statistics().done, 1U);
}

TEST_F(WorkerTest, AQuickHandlerMayWaitForAConfirmationAndStopItsClient) {
  publish(200);
  const Worker worker = work(1, [&](Job job) {
    if (job.record().offset == 149) client_.stop();
    if (job.record().offset != 100) return job.done();
    EXPECT_EQ(done(job), "ok");
  });
  EXPECT_FALSE(worker.wait());
  EXPECT_EQ(worker.statistics().done, 150U);
}

TEST_F(WorkerTest, AHandlerMayCloseItsClient) {
  const Worker worker = work(1, [client = client_](Job job) {
    job.done();
    client.close(1h);
  });
  publish(1);
  EXPECT_FALSE(worker.wait());
  EXPECT_EQ(worker.statistics().done, 1U);
}

TEST_F(WorkerTest, CloseGivesBackWhatOutlastsItsTime) {
  publish(2);
  const Worker worker = work(2);
  const Job job = next(worker);
  const Pending<void> lost;
  job.on_lost([tell = lost.finisher()] { tell({}); });
  EXPECT_EQ(outcome(worker.close(1ms)), "timed_out");
  EXPECT_EQ(outcome(lost), "ok");
  EXPECT_EQ(done(job), "closed");
  EXPECT_EQ(outcome(worker.next()), "closed");
  const Worker second = work(2);
  for (const Job& again : {next(second), next(second)}) {
    EXPECT_EQ(again.attempt(), 1U);
    EXPECT_EQ(done(again), "ok");
  }
}

TEST_F(WorkerTest, JobsThatNobodyWantsGoBackWithoutAnAttempt) {
  const Worker worker = work(3);
  worker.next().cancel();
  worker.next().forget();
  publish(3);
  const Job kept = next(worker);
  worker.set_parallel(0);
  const Worker second = work(2);
  for (const Job& job : {next(second), next(second)}) EXPECT_EQ(job.attempt(), 1U);
  EXPECT_EQ(done(kept), "ok");
}

TEST_F(WorkerTest, AnOutcomeWaitsForABrokerThatHasCrashed) {
  publish(2);
  const Worker worker = work();
  const Job job = next(worker);
  broker_.crash();
  const Pending<void> confirmed;
  job.done(confirmed.finisher());
  broker_.start().value();
  EXPECT_EQ(outcome(confirmed), "ok");
  EXPECT_EQ(next(worker).id(), "mail/0/1");
}

TEST_F(WorkerTest, APatternFindsLaterTopicsAndTheirPartitions) {
  (void)*other_.admin().create_queue({.name = "mailer", .settings = {{"from", "end"}}}).get();
  const Worker worker = *client_.work({.topics = {"mail.*"}, .queue = "mailer"}).get();
  (void)*other_.admin().create_topic({.name = "mail.live", .settings = {{"storage", "memory"}}}).get();
  publish(1, "mail.eu");
  const Job job = next(worker);
  EXPECT_EQ(job.id(), "mail.eu/0/0");
  other_.admin().delete_topic("mail.eu").get().value();
  EXPECT_EQ(done(job), "lease_lost");
  (void)*other_.admin().create_topic({.name = "mail.eu", .partitions = 1}).get();
  other_.admin().grow_topic("mail.eu", 2).get().value();
  (void)*connect().producer().publish("mail.eu", {.partition = 1}).get();
  EXPECT_EQ(next(worker).id(), "mail.eu/1/0");
}

TEST_F(WorkerTest, ADeletedQueueEndsItsWorkersAndDoesNotStartAgain) {
  publish(1);
  const Worker worker = work();
  const Job job = next(worker);
  other_.admin().delete_queue("mailer").get().value();
  EXPECT_EQ(outcome(worker.ended()), "unknown_queue");
  EXPECT_TRUE(worker.failure() && job.lost());
  EXPECT_EQ(done(job), "unknown_queue");
  EXPECT_EQ(outcome(other_.admin().describe_queue("mailer")), "unknown_queue");
}

TEST_F(WorkerTest, WrongCallsGetErrors) {
  publish(1, "other");
  const Worker worker = work();
  const auto start = [&](WorkOptions options) { return outcome(client_.work(std::move(options))); };
  EXPECT_EQ(start({.topics = {"mail"}}), "invalid_argument");
  EXPECT_EQ(start({.topics = {"ma*"}, .queue = "q"}), "invalid_argument");
  EXPECT_EQ(start({.topics = {"mail"}, .queue = "q", .parallel = 100'001}), "invalid_argument");
  EXPECT_EQ(start({.topics = {"typo"}, .queue = "q", .create_topics = false}), "unknown_topic");
  EXPECT_EQ(start({.topics = {"mail"}, .queue = "q", .create = false}), "not_found");
  EXPECT_EQ(start({.topics = {"other"}, .queue = "mailer", .create = false}), "not_found");
  EXPECT_EQ(start({.topics = {"mail"}, .queue = "mailer", .create = false}), "ok");
  const Subscriber member = *other_.subscribe({.topics = {"mail"}, .group = "billing"}).get();
  EXPECT_EQ(start({.topics = {"mail"}, .queue = "billing"}), "name_taken");
  EXPECT_EQ(outcome(Worker().next()), "invalid_argument");
  EXPECT_EQ(done(Job()), "invalid_argument");
  client_.close();
  EXPECT_EQ(start({.topics = {"mail"}, .queue = "mailer"}), "closed");
}

}  // namespace sluice::worker_tests
