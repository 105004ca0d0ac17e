// Handlers on worker threads, slow callbacks, and the orderly end of a service.
#include <array>
#include <csignal>
#include <future>
#include <latch>
#include <stdexcept>
#include <thread>

#include "tests/client/group_fixture.h"

namespace sluice::client {
namespace {

using HandlersTest = ConsumerGroupTest;

TEST_F(HandlersTest, WorkersRunTogetherAndKeepTheOrderOfEachPartition) {
  publish(0, 8'000);
  std::array<std::int64_t, 4> due{};
  std::latch together(4);
  const auto handle = [&](const Record& record) -> Result<void> {
    if (record.offset == 0) together.arrive_and_wait();
    EXPECT_EQ(record.offset, due.at(static_cast<std::size_t>(record.partition))++);
    return {};
  };
  join(client_, {.commit_every = 10ms, .on_record = handle, .workers = 8});
  EXPECT_TRUE(lag_becomes(0));
  client_.close();
  EXPECT_EQ(due, (std::array<std::int64_t, 4>{2'000, 2'000, 2'000, 2'000}));
}

TEST_F(HandlersTest, AFailedRecordComesAgainWhileOtherPartitionsGoOn) {
  publish(0, 40);
  std::atomic<int> attempts{0};
  std::atomic<bool> repaired{false};
  const Client service = logging_client();
  const auto handle = [&](const Record& record) -> Result<void> {
    if (record.value != "20" || repaired) return {};
    if (++attempts == 1) throw std::runtime_error("no memory");
    return Error{.message = "the database is away"};
  };
  join(service, {.commit_every = 10ms, .on_record = handle});
  EXPECT_TRUE(lag_becomes(5));
  EXPECT_TRUE(
      warns("offset 5 of 'orders' partition 0 comes again, because attempt 2 has failed: the database is away"));
  EXPECT_EQ(warnings("no memory"), 1);
  repaired = true;
  EXPECT_TRUE(lag_becomes(0));
}

TEST_F(HandlersTest, OnBatchThatGivesUpLosesNothing) {
  publish(0, 100, 0);
  std::latch last(1);
  const auto handle = [&](const Batch& batch) {
    if (batch.records().back().offset == 99) last.count_down();
    for (const Record& record : batch)
      if (record.offset >= 19) return;
  };
  const Subscriber member = join(client_, {.on_batch = handle, .max_poll_records = 10});
  last.wait();
  need(member.close().get());
  EXPECT_EQ(lag(), 81);
}

TEST_F(HandlersTest, HeartbeatsGoOnDuringASlowCallback) {
  std::latch began(1), may_end(1);
  std::atomic<bool> inside{false};
  const Client service = logging_client();
  const auto handle = [&](Batch batch) {
    batch.release();
    inside = true;
    began.count_down();
    may_end.wait();
    EXPECT_GT(service.statistics().frames_sent, 0U);
    inside = false;
  };
  join(service, {.commit_every = 10ms, .on_notice = [&](const auto&) { EXPECT_FALSE(inside); }, .on_batch = handle});
  publish(0, 10, 0);
  began.wait();
  // The commit and the hand-over need the client's loop.
  EXPECT_TRUE(lag_becomes(0));
  const Subscriber second = join(client_);
  EXPECT_TRUE(soon([&](const auto&) { return second.positions().size() == 2; }));
  // This record leaves the client only after its linger, by which time the callback counts as slow.
  const Producer late = service.producer({.linger = 2s});
  need(late.send("orders", {.value = "10", .partition = second.positions().at(0).partition.partition}));
  EXPECT_EQ(process({second}, 1), numbers(10, 11));
  may_end.count_down();
  EXPECT_TRUE(warns("a slow callback (on_batch)"));
}

TEST_F(HandlersTest, ServicesMayBlockOnWorkersOrAnExecutor) {
  std::vector<std::jthread> own;
  std::latch together(2);
  const auto executor = [&](Callback<void()> task) { own.emplace_back(std::move(task)); };
  need(client_
           .serve({.subject = "stock", .executor = executor},
                  [](const Invocation& call) {
                    if (call.body() == "plums") throw std::runtime_error("no such fruit");
                    call.reply("3");
                  })
           .get());
  need(client_
           .serve({.subject = "shop", .workers = 2},
                  [&](const Invocation& call) {
                    together.arrive_and_wait();
                    call.reply(client_.request({.subject = "stock", .body = std::string(call.body())})
                                   .get()
                                   .value_or({"none"})
                                   .body);
                  })
           .get());
  const auto apples = client_.request({.subject = "shop", .body = "apples"});
  EXPECT_EQ(need(client_.request({.subject = "shop", .body = "plums"}).get()).body, "none");
  EXPECT_EQ(need(apples.get()).body, "3");
  client_.close();
  EXPECT_EQ(own.size(), 2U);
}

TEST_F(HandlersTest, SigtermEndsAServiceBehindThePresentRecord) {
  publish(0, 1'000, 0);
  const Client service = broker_.client();
  const Producer producer = service.producer();
  need(service.stop_on_signals());
  const auto handle = [&](const Record& record) -> Result<void> {
    if (record.offset != 100) return {};
    kill(getpid(), SIGTERM);
    EXPECT_TRUE(soon([&](const auto&) { return service.stopped(); }));
    return producer.publish("invoices", {.value = record.value}).get().transform([](const Published&) {});
  };
  join(service, {.on_record = handle});
  need(service.run(60s));
  EXPECT_EQ(lag(), 899);
  EXPECT_TRUE(group().members.empty());
  EXPECT_EQ(std::signal(SIGTERM, SIG_DFL), SIG_DFL) << "the earlier handler is back";
}

TEST_F(HandlersTest, TwoSignalsThatComeTogetherCountAsOne) {
  const Client service = broker_.client();
  need(service.stop_on_signals());
  for (int nth = 0; nth < 2; ++nth) ASSERT_EQ(std::raise(SIGTERM), 0);
  need(service.run(60s));
}

TEST_F(HandlersTest, RunEndsWithTheErrorOfASubscription) {
  const Client service = logging_client();
  join(service, {.instance = "pod-1", .on_record = [](const Record&) { return Result<void>(); }});
  const Subscriber newer = join(client_, {.instance = "pod-1"});
  EXPECT_EQ(service.run().error_or({}).code, ErrorCode::fenced_instance);
}

TEST_F(HandlersTest, WorkersThatLeaveTheirBatchesTogetherSkipNothing) {
  publish(0, 40);
  std::latch together(5);
  const auto handle = [&](const Batch& batch) {
    for (const Record& record : batch)
      if (record.offset == 3) return together.arrive_and_wait();
  };
  const Subscriber member = join(client_, {.on_batch = handle, .workers = 4});
  together.arrive_and_wait();
  need(member.close().get());
  EXPECT_EQ(lag(), 28);
}

TEST_F(HandlersTest, RunTellsThatAWorkerHasNotReturned) {
  const Client service = broker_.client();
  const auto may_end = std::make_shared<std::latch>(1);
  need(service
           .serve({.subject = "slow", .workers = 1},
                  [may_end](const Invocation& call) {
                    call.reply("begun");
                    may_end->wait();
                  })
           .get());
  need(client_.request({.subject = "slow"}).get());
  service.stop();
  EXPECT_EQ(service.run(10ms).error_or({}).code, ErrorCode::timed_out);
  may_end->count_down();
}

TEST_F(HandlersTest, NoHandlerOfAFailedSubscriptionOutlivesRun) {
  publish(0, 100, 0);
  const Client service = logging_client();
  std::atomic<int> finished{0};
  const auto handle = [&](const Record&) -> Result<void> {
    client_.admin().delete_topic("orders").forget();
    while (!service.stopped()) need(client_.admin().ping().get());
    need(service.admin().ping().get());
    ++finished;
    return {};
  };
  need(service.subscribe({.partitions = {{{"orders", 0}, Position::start()}}, .on_record = handle}).get());
  EXPECT_FALSE(service.run(60s));
  EXPECT_EQ(finished, 1);
}

TEST_F(HandlersTest, AFailingPartitionDoesNotKeepTheCredit) {
  for (int from = 0; from < 1'500; from += 300) publish(from, from + 300, 0);
  std::atomic<bool> repaired{false};
  std::array<std::int64_t, 2> due{};
  const Client service = logging_client();
  const auto handle = [&](const Record& record) -> Result<void> {
    if (record.partition == 0 && !repaired) return Error{.message = "the database is away"};
    EXPECT_EQ(record.offset, due.at(static_cast<std::size_t>(record.partition))++);
    return {};
  };
  join(service, {.commit_every = 10ms, .credit_records = 350, .max_deliver_bytes = 1, .on_record = handle});
  ASSERT_TRUE(warns("attempt 4"));
  for (int from = 0; from < 50; from += 10) publish(from, from + 10, 1);
  EXPECT_TRUE(lag_becomes(1'500));
  repaired = true;
  EXPECT_TRUE(lag_becomes(0));
}

TEST_F(HandlersTest, RecordsWaitForTheNoticeOfTheirPartition) {
  std::latch may_end(1);
  const Client service = logging_client();
  const Subscriber member = need(
      service.subscribe({.topics = {"later"}, .group = "billing", .on_notice = [&](const auto&) { may_end.wait(); }})
          .get());
  need(client_.producer().publish("later", {.value = "0"}).get());
  EXPECT_TRUE(soon([&](const auto&) { return member.statistics().bytes > 0; }));
  EXPECT_TRUE(need(member.poll(10ms)).empty());
  may_end.count_down();
  EXPECT_EQ(process({member}, 1), numbers(0, 1));
}

TEST_F(HandlersTest, ContradictoryOptionsAreRefused) {
  const auto is_refused = [&](SubscribeOptions options) {
    options.topics = {"orders"};
    return client_.subscribe(std::move(options)).get().error_or({}).code == ErrorCode::invalid_argument;
  };
  const auto handle = [](const Record&) { return Result<void>(); };
  EXPECT_TRUE(is_refused({.workers = 2}));
  EXPECT_TRUE(is_refused({.max_poll_records = 0}));
  EXPECT_TRUE(is_refused({.on_record = handle, .workers = 2'000}));
  EXPECT_TRUE(is_refused({.on_batch = [](const Batch&) {}, .on_record = handle}));
}

}  // namespace
}  // namespace sluice::client
