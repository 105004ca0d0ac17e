// Subscriptions as a client's users have them, against a whole broker.
#include <algorithm>
#include <atomic>
#include <future>
#include <set>
#include <thread>

#include "tests/client/client_fixture.h"

namespace sluice::client {
namespace {

using namespace std::chrono_literals;
using SubscriberTest = ClientTest;

TEST_F(SubscriberTest, PatternsFindNewTopics) {
  std::atomic<int> joined{0};
  SubscribeOptions options;
  options.topics = {"orders.*"};
  options.on_notice = [&](const SubscriptionNotice& notice) {
    joined += notice.kind == SubscriptionNotice::Kind::joined ? 1 : 0;
  };
  Subscriber subscriber = need(client_.subscribe(std::move(options)).get());
  Producer producer = client_.producer();
  need(client_.admin().create_topic({.name = "orders.new"}).get());
  need(producer.publish("orders.new", {.value = "first"}).get());
  EXPECT_EQ(read(subscriber, 1), std::vector<std::string>{"first"});
  EXPECT_EQ(joined, 1);
}

TEST_F(SubscriberTest, OneWhoPollsNoMoreLeavesTheOthersWaiting) {
  need(client_.admin().create_topic({.name = "events"}).get());
  Subscriber subscriber = need(client_.subscribe({.topics = {"events"}}).get());
  std::promise<std::size_t> got;
  std::thread patient([&] { got.set_value(need(subscriber.poll(60s)).size()); });
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(need(subscriber.poll(20ms)).empty());
  need(client_.producer().publish("events", {.value = "x"}).get());
  const auto came = got.get_future();
  EXPECT_EQ(came.wait_for(20s), std::future_status::ready);
  patient.join();
}

TEST_F(SubscriberTest, ATopicDeletedWhileTheConnectionWasLostIsReadAgainOnceItIsThere) {
  for (const char* name : {"away", "stays"}) need(client_.admin().create_topic({.name = name}).get());
  std::promise<void> gone;
  SubscribeOptions options;
  options.topics = {"away", "stays"};
  options.on_notice = [&](const SubscriptionNotice& told) {
    if (told.kind == SubscriptionNotice::Kind::gone) gone.set_value();
  };
  Subscriber subscriber = need(client_.subscribe(std::move(options)).get());
  broker_.stop();
  // A deletion is not repeated if it takes the old connection.
  ASSERT_TRUE(loses_its_connections(client_));
  broker_.start();
  need(client_.admin().delete_topic("away").get());
  ASSERT_EQ(gone.get_future().wait_for(30s), std::future_status::ready);
  need(client_.admin().create_topic({.name = "away"}).get());
  need(client_.producer().publish("away", {.value = "back"}).get());
  EXPECT_EQ(read(subscriber, 1), std::vector<std::string>{"back"});
}

TEST_F(SubscriberTest, AFailedSubscriberLeavesItsConnection) {
  need(client_.admin().create_topic({.name = "events"}).get());
  auto kept = std::make_shared<std::promise<void>>();
  const std::future<void> destroyed = kept->get_future();
  {
    SubscribeOptions options;
    options.partitions = {{{"events", 0}, Position::start()}};
    options.on_notice = [kept = std::move(kept)](const SubscriptionNotice&) {};
    Subscriber subscriber = need(client_.subscribe(std::move(options)).get());
    need(client_.admin().delete_topic("events").get());
    ASSERT_FALSE(subscriber.poll(30s));
  }
  EXPECT_EQ(destroyed.wait_for(20s), std::future_status::ready);
}

TEST_F(SubscriberTest, PartitionsThatAreDeletedEndIt) {
  need(client_.admin().create_topic({.name = "events"}).get());
  SubscribeOptions options;
  options.partitions = {{{"events", 0}, Position::start()}};
  Subscriber subscriber = need(client_.subscribe(std::move(options)).get());
  need(client_.admin().delete_topic("events").get());
  const auto limit = std::chrono::steady_clock::now() + 30s;
  auto polled = subscriber.poll(1s);
  while (polled && std::chrono::steady_clock::now() < limit) polled = subscriber.poll(1s);
  ASSERT_FALSE(polled);
  EXPECT_EQ(polled.error().code, ErrorCode::unknown_topic);
}

TEST_F(SubscriberTest, SubscribersSeekPauseAndResume) {
  need(client_.admin().create_topic({.name = "events"}).get());
  Producer producer = client_.producer();
  for (int i = 0; i < 10; ++i) need(producer.publish("events", {.value = std::to_string(i)}).get());
  Subscriber subscriber = need(client_.subscribe({.topics = {"events"}, .from = Position::start()}).get());
  EXPECT_EQ(read(subscriber, 10).size(), 10U);
  EXPECT_EQ(need(subscriber.seek({"events", 0}, Position::offset(7)).get()), 7);
  EXPECT_EQ(read(subscriber, 3), (std::vector<std::string>{"7", "8", "9"}));
  need(subscriber.pause({{"events", 0}}).get());
  need(producer.publish("events", {.value = "paused"}).get());
  EXPECT_TRUE(need(subscriber.poll(0ms)).empty());
  need(subscriber.resume({{"events", 0}}).get());
  EXPECT_EQ(read(subscriber, 1), std::vector<std::string>{"paused"});
  EXPECT_EQ(subscriber.seek({"other", 0}, Position::start()).get().error().code, ErrorCode::unknown_topic);
  need(subscriber.close().get());
  EXPECT_EQ(subscriber.poll(1s).error().code, ErrorCode::closed);
}

TEST_F(SubscriberTest, ASeekToNowhereIsRefusedAndEndsNothing) {
  Producer producer = client_.producer();
  need(producer.publish("events", {.value = "0"}).get());
  Subscriber subscriber = need(client_.subscribe({.topics = {"events"}}).get());
  for (const Position nowhere : {Position::offset(-5), Position::time(-1), Position::max_time()})
    EXPECT_EQ(subscriber.seek({"events", 0}, nowhere).get().error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(need(subscriber.seek({"events", 0}, Position::start()).get()), 0);
  EXPECT_EQ(read(subscriber, 1), std::vector<std::string>{"0"});
}

TEST_F(SubscriberTest, PositionsSayWhereReadingGoesOnBehindAGap) {
  Producer producer = client_.producer();
  for (int i = 0; i < 10; ++i) need(producer.publish("events", {.value = std::to_string(i)}).get());
  std::promise<void> moved, moved_back;
  SubscribeOptions options;
  options.topics = {"events"};
  options.from = Position::start();
  options.credit_records = 3;
  options.on_notice = [&](const SubscriptionNotice& told) {
    if (told.kind == SubscriptionNotice::Kind::reset) (told.from < told.to ? moved : moved_back).set_value();
  };
  Subscriber subscriber = need(client_.subscribe(std::move(options)).get());
  std::vector<Batch> held;
  for (std::size_t records = 0; records < 3; records += held.back().size()) held.push_back(need(subscriber.poll(10s)));
  need(client_.admin().delete_records({{{"events", 0}, std::nullopt}}).get());
  held.clear();  // its credit goes back, and finds nothing to be delivered
  ASSERT_EQ(moved.get_future().wait_for(20s), std::future_status::ready);
  EXPECT_EQ(subscriber.positions().at(0).position, 10);
  need(subscriber.seek({"events", 0}, Position::offset(99)).get());
  ASSERT_EQ(moved_back.get_future().wait_for(20s), std::future_status::ready);
  EXPECT_EQ(subscriber.positions().at(0).position, 10);
}

/// A program's stored offset, of a topic that was deleted and made anew since.
TEST_F(SubscriberTest, APositionBeyondTheEndBeginsWhereFromSays) {
  Producer producer = client_.producer();
  std::int64_t middle_ms = 0;
  for (int i = 0; i < 3; ++i) {
    const std::int64_t at_ms = 1'700'000'000'000 + i;
    if (i == 1) middle_ms = at_ms;
    need(producer.publish("events", {.value = std::to_string(i), .timestamp_ms = at_ms}).get());
  }
  const auto text_of = [](const SubscriptionNotice& told) {
    return std::to_string(told.from) + " to " + std::to_string(told.to) + " " +
           std::string(told.why ? error_name(told.why->code) : "");
  };
  using Strings = std::vector<std::string>;
  for (const auto& [from, expected, to] : {std::tuple{Position::start(), Strings{"0", "1", "2", "new"}, "0"},
                                           std::tuple{Position::time(middle_ms), Strings{"1", "2", "new"}, "1"},
                                           std::tuple{Position::end(), Strings{"new"}, "3"}})
    for (const bool by_seek : {false, true}) {
      std::promise<std::string> told;
      SubscribeOptions options;
      options.topics = {"events"};
      options.from = from;
      if (!by_seek) options.partitions = {{{"events", 0}, Position::offset(100)}};
      options.on_notice = [&](const SubscriptionNotice& notice) {
        if (notice.kind == SubscriptionNotice::Kind::reset) told.set_value(text_of(notice));
      };
      Subscriber subscriber = need(client_.subscribe(std::move(options)).get());
      if (by_seek) need(subscriber.seek({"events", 0}, Position::offset(100)).get());
      auto notice = told.get_future();
      ASSERT_EQ(notice.wait_for(30s), std::future_status::ready);
      EXPECT_EQ(notice.get(), "100 to " + std::string(to) + " offset_out_of_range");
      need(producer.publish("events", {.value = "new"}).get());
      EXPECT_EQ(read(subscriber, expected.size()), expected);
      EXPECT_EQ(subscriber.positions().at(0).position, 4);
      need(subscriber.close().get());
      need(client_.admin().delete_topic("events").get());
      for (int i = 0; i < 3; ++i)
        need(producer.publish("events", {.value = std::to_string(i), .timestamp_ms = 1'700'000'000'000 + i}).get());
    }
}

// More than one frame has room for: what it leaves out goes on where it was as well, also what is queued.
TEST_F(SubscriberTest, ASubscriptionOfVeryManyPartitionsComesBack) {
  const std::string name(249, 'n');
  constexpr std::int32_t kPartitions = 2000;
  need(client_.admin().create_topic({.name = name, .partitions = kPartitions}).get());
  Subscriber subscriber = need(client_.subscribe({.topics = {name}, .from = Position::start()}).get());
  Producer producer = client_.producer();
  const auto publish = [&](const char* value) {
    for (const std::int32_t partition : {0, kPartitions - 1})
      need(producer.publish(name, {.value = value, .partition = partition}).get());
  };
  publish("polled");
  EXPECT_EQ(read(subscriber, 2), (std::vector<std::string>{"polled", "polled"}));
  publish("queued");
  const auto limit = std::chrono::steady_clock::now() + 30s;
  while (subscriber.statistics().bytes < 4 * 60 && std::chrono::steady_clock::now() < limit) std::this_thread::yield();
  broker_.stop();
  broker_.start();
  publish("later");
  std::vector<std::string> got = read(subscriber, 4);
  std::ranges::sort(got);
  EXPECT_EQ(got, (std::vector<std::string>{"later", "later", "queued", "queued"}));
  EXPECT_TRUE(need(subscriber.poll(100ms)).empty());
}

TEST_F(SubscriberTest, APausedPartitionDoesNotStarveTheOthers) {
  need(client_.admin().create_topic({.name = "events", .partitions = 2}).get());
  Producer producer = client_.producer();
  std::vector<std::string> all;
  for (int i = 0; i < 200; ++i) {
    all.push_back(std::to_string(i));
    need(producer.publish("events", {.value = all.back(), .partition = 0}).get());
  }
  SubscribeOptions options;
  options.topics = {"events"};
  options.from = Position::start();
  options.credit_records = 20;
  Subscriber subscriber = need(client_.subscribe(std::move(options)).get());
  std::vector<std::string> got = read(subscriber, 1);
  need(subscriber.pause({{"events", 0}}).get());
  need(producer.publish("events", {.value = "other", .partition = 1}).get());
  EXPECT_EQ(read(subscriber, 1), std::vector<std::string>{"other"});
  need(subscriber.resume({{"events", 0}}).get());
  for (std::string& value : read(subscriber, all.size() - got.size())) got.push_back(std::move(value));
  EXPECT_EQ(got, all);
}

TEST_F(SubscriberTest, ASeekIntoABatchGivesNothingFromBefore) {
  need(client_.admin().create_topic({.name = "events"}).get());
  ProducerOptions options;
  options.linger = std::chrono::hours(1);  // one batch, until flush()
  Producer producer = client_.producer(std::move(options));
  for (int i = 0; i < 10; ++i) need(producer.send("events", {.value = std::to_string(i)}));
  need(producer.flush().get());
  EXPECT_EQ(producer.statistics().batches, 1U);
  SubscribeOptions from_offset;
  from_offset.partitions = {{{"events", 0}, Position::offset(6)}};
  Subscriber subscriber = need(client_.subscribe(std::move(from_offset)).get());
  EXPECT_EQ(read(subscriber, 4), (std::vector<std::string>{"6", "7", "8", "9"}));
  EXPECT_EQ(need(subscriber.seek({"events", 0}, Position::offset(8)).get()), 8);
  EXPECT_EQ(read(subscriber, 2), (std::vector<std::string>{"8", "9"}));
}

TEST_F(SubscriberTest, AQueueGroupSharesARecordEach) {
  need(client_.admin().create_topic({.name = "jobs"}).get());
  std::vector<Subscriber> members;
  for (int i = 0; i < 3; ++i)
    members.push_back(need(client_.subscribe({.topics = {"jobs"}, .queue_group = "workers"}).get()));
  Producer producer = client_.producer();
  constexpr std::size_t kCount = 300;
  for (std::size_t i = 0; i < kCount; ++i) need(producer.publish("jobs", {.value = std::to_string(i)}).get());
  std::multiset<std::string> seen;
  const auto limit = std::chrono::steady_clock::now() + 30s;
  while (seen.size() < kCount && std::chrono::steady_clock::now() < limit)
    for (Subscriber& member : members)
      for (const Record& record : need(member.poll(1ms))) seen.emplace(*record.value);
  EXPECT_EQ(seen.size(), kCount);
  EXPECT_EQ(std::set<std::string>(seen.begin(), seen.end()).size(), kCount) << "some came twice";
  for (Subscriber& member : members) EXPECT_EQ(member.statistics().reconnects, 0U);
}

}  // namespace
}  // namespace sluice::client
