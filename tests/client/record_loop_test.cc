// A group's position follows the program's loops, over single records and over batches.
#include <future>
#include <stdexcept>
#include <thread>

#include "tests/client/group_fixture.h"

namespace sluice::client {
namespace {

using RecordLoopTest = ConsumerGroupTest;

static_assert(std::ranges::contiguous_range<const Batch> && std::ranges::input_range<Subscriber::Records>);

TEST_F(RecordLoopTest, ARecordComesAgainIfItsLoopIsLeft) {
  publish(0, 100, 0);
  const Subscriber member = join(client_);
  std::vector<std::int64_t> offsets;
  const auto until = [&](std::int64_t last, bool throws) {
    for (const Record& record : member.records(30s)) {
      offsets.push_back(record.offset);
      if (record.offset == last) return throws ? throw std::runtime_error("the database is away") : void();
    }
  };
  until(4, false);
  EXPECT_THROW(until(5, true), std::runtime_error);
  until(8, false);
  EXPECT_EQ(offsets, (std::vector<std::int64_t>{0, 1, 2, 3, 4, 4, 5, 5, 6, 7, 8}));
  need(member.close().get());
  EXPECT_EQ(lag(), 92);
  EXPECT_FALSE(member.failure());
}

TEST_F(RecordLoopTest, ThePositionIsAtThePresentRecord) {
  publish(0, 100, 0);
  const Subscriber member = join(client_, {.commit_every = 1ms});
  for (const Record& record : member.records(30s)) {
    if (record.offset < 29) continue;
    EXPECT_TRUE(lag_becomes(71));
    need(member.close().get());
  }
  EXPECT_TRUE(soon([](const GroupDescription& told) { return told.members.empty(); }));
  EXPECT_EQ(lag(), 70) << "the loop has finished the record in which it closed";
}

TEST_F(RecordLoopTest, TheFirstRecordsAreCommittedInGrowingSteps) {
  publish(0, 100, 0);
  for (const Record& record : join(client_, {.commit_every = 1h}).records(30s)) {
    if (record.offset < 29) continue;
    EXPECT_EQ(lag(), 100 - (1 + 2 + 4 + 8)) << "a crash here would not repeat these";
    return;
  }
  ADD_FAILURE() << "the record did not come";
}

TEST_F(RecordLoopTest, APartitionMovesBehindThePresentRecord) {
  publish(0, 400);
  std::atomic<int> leaving{0};
  const Subscriber first = join(client_, {.commit_every = 0ms, .on_notice = [&](const SubscriptionNotice& notice) {
                                            if (notice.kind == SubscriptionNotice::Kind::leaving) ++leaving;
                                          }});
  std::vector<Subscriber::Records> loops;
  std::vector<Subscriber::Records::Iterator> places;
  loops.reserve(4);
  while (places.size() < 4) places.push_back(loops.emplace_back(first.records(30s)).begin());
  const Subscriber second = join(client_);
  ASSERT_TRUE(soon([&](const auto&) { return leaving == 2; }));
  client_.stop();
  for (auto& place : places) EXPECT_TRUE(++place == std::default_sentinel);
  need(first.commit().get());
  EXPECT_EQ(lag(), 396);
  client_.close();
}

TEST_F(RecordLoopTest, ABacklogThatHasAllCreditDoesNotHoldUpOtherPartitions) {
  publish(0, 100, 0);
  const Subscriber member = join(client_, {.credit_bytes = 10'000, .max_deliver_bytes = 1});
  auto backlog = member.records(30s);
  ASSERT_EQ(backlog.begin()->partition, 0);
  const std::uint64_t held = member.statistics().bytes;
  for (int from = 100; from < 2'000; from += 100) publish(from, from + 100, 0);
  ASSERT_TRUE(soon([&](const auto&) { return member.statistics().bytes >= 10'000; }));
  for (int restart = 0; restart < 2; ++restart) {
    broker_.stop();
    const std::uint64_t before = member.statistics().bytes;
    broker_.start();
    ASSERT_TRUE(soon([&](const auto&) { return held + member.statistics().bytes - before >= 10'000; }))
        << "a full queue is dropped, and is filled again";
  }
  publish(0, 1, 1);
  {
    auto others = member.records(30s);
    const auto found = others.begin();
    ASSERT_FALSE(found == others.end());
    EXPECT_EQ(found->partition, 1);
  }
  int count = 0;
  for (auto at = backlog.begin(); at != backlog.end() && ++count < 2'001;) ++at;
  EXPECT_EQ(count, 2'001) << "the backlog is resumed";
}

TEST_F(RecordLoopTest, BatchesAreBoundedAndPartitionsTakeTurns) {
  publish(0, 100, 0);
  const Subscriber member = join(client_, {.max_poll_records = 10});
  EXPECT_EQ(next(member).size(), 10U);
  publish(0, 100, 1);
  ASSERT_TRUE(soon([&](const auto&) { return member.positions().at(1).high_watermark == 100; }));
  need(member.commit().get());
  std::string partitions;
  while (partitions.size() < 4) partitions += std::to_string(next(member).records().front().partition);
  EXPECT_EQ(partitions, "0101");
}

TEST_F(RecordLoopTest, TheRestOfABatchRemainsForTheGroup) {
  publish(0, 20, 0);
  const auto lag_after = [&](const auto& work) {
    const Subscriber member = join(client_);
    work(next(member));
    need(member.close().get());
    return lag();
  };
  const auto leave_at = [](const auto& records, std::int64_t offset) {
    for (const Record& record : records)
      if (record.offset == offset) return;
  };
  EXPECT_EQ(lag_after([](const Batch&) {}), 20);
  EXPECT_EQ(lag_after([](const Batch& batch) { EXPECT_EQ(batch.size(), 20U); }), 20);
  EXPECT_EQ(lag_after([&](const Batch& batch) { leave_at(batch, 0); }), 20);
  EXPECT_EQ(lag_after([&](const Batch& batch) { leave_at(batch.records(), 5); }), 15);
  const auto peek = [](const Batch& batch) {
    const auto all = batch.records();
    EXPECT_EQ(std::distance(all.subspan(1).begin(), all.rbegin().base()), 14);
    for (decltype(all)::iterator at = all.begin(); at != all.end(); at++)
      if (at + 1 != all.end() && at->offset == 7) return;
  };
  EXPECT_EQ(lag_after(peek), 13);
  EXPECT_EQ(lag_after([&](const Batch& batch) { leave_at(batch, 19); }), 1);
  EXPECT_EQ(lag_after([&](const Batch& batch) { EXPECT_EQ(batch.begin()->offset, 19); }), 0);
  publish(0, 20, 0);
  EXPECT_EQ(
      lag_after([&](const Batch& batch) { EXPECT_EQ(std::vector<Record>(batch.begin(), batch.end()).size(), 20U); }),
      0);
}

TEST_F(RecordLoopTest, AnotherPollSkipsThatRestAndWarnsOnce) {
  publish(0, 30, 0);
  const Client service = logging_client();
  const Subscriber member = join(service, {.max_poll_records = 10});
  for (int batch = 0; batch < 3; ++batch)
    for (const Record& record : next(member))
      if (record.offset % 10 == 4) break;
  need(member.commit().get());
  EXPECT_EQ(lag(), 6);
  EXPECT_EQ(warnings("has skipped"), 1);
}

TEST_F(RecordLoopTest, ACallbackWaitsAndThenTakesTheRecordsThatHaveArrived) {
  const Subscriber member = join(client_);
  std::promise<std::int64_t> first;
  member.wait().then([&](const Result<void>& arrived) {
    need(arrived);
    for (const Record& record : member.records(0ms)) return first.set_value(record.offset);
    first.set_value(-1);
  });
  publish(0, 5, 0);
  EXPECT_EQ(first.get_future().get(), 0);
  EXPECT_EQ(process({member}, 5), numbers(0, 5));
}

TEST_F(RecordLoopTest, AQueueGroupGetsBackTheJobsThatALoopHasLeft) {
  const SubscribeOptions options{.topics = {"orders"}, .queue_group = "packers"};
  const Subscriber first = need(client_.subscribe(options).get());
  publish(0, 20, 0);
  for (const Record& record : first.records(30s))
    if (record.offset == 5) break;
  const Subscriber second = need(client_.subscribe(options).get());
  need(first.close().get());
  EXPECT_EQ(process({second}, 15), numbers(5, 20));
}

TEST_F(RecordLoopTest, TheLogNamesAMissingTopicAndARecoveryButNoRebalance) {
  const Client service = logging_client();
  const Subscriber first = need(service.subscribe({.topics = {"orders", "ordres"}, .group = "billing"}).get());
  EXPECT_TRUE(warns("'ordres'"));
  const Subscriber second = join(client_);
  ASSERT_TRUE(soon([&](const auto&) { return second.positions().size() == 2; }));
  EXPECT_EQ(warnings(""), 1);
  broker_.stop();
  broker_.start();
  EXPECT_TRUE(warns("resumed 'orders' and 1 more"));
}

}  // namespace
}  // namespace sluice::client
