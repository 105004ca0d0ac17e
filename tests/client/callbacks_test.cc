// A callback gets an error from calls that it must not make. It may drop every handle.
#include <future>
#include <latch>
#include <thread>

#include "tests/client/live_broker.h"

namespace sluice::client {
namespace {

using namespace std::chrono_literals;

class CallbacksTest : public ::testing::Test {
 protected:
  LiveBroker broker_;
  Client client_ = broker_.client();
};

TEST_F(CallbacksTest, PollMayNotWaitInOne) {
  Producer producer = client_.producer();
  ASSERT_TRUE(producer.publish("events", {.value = "x"}).get());
  Subscriber subscriber = *client_.subscribe({.topics = {"events"}}).get();
  std::promise<Result<void>> waited, asked;
  client_.admin().ping().then([&](const auto&) {
    const auto of = [](const Result<Batch>& batch) { return batch ? Result<void>() : Result<void>(batch.error()); };
    asked.set_value(of(subscriber.poll(0ms)));
    waited.set_value(of(subscriber.poll(1h)));
  });
  EXPECT_TRUE(asked.get_future().get());
  const auto refused = waited.get_future().get();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::would_deadlock);
}

TEST_F(CallbacksTest, ACloseInOneCountsWhatItGivesUp) {
  Producer producer = client_.producer();
  ASSERT_TRUE(producer.publish("events", {.value = "x"}).get());
  std::promise<CloseReport> closed;
  client_.admin().ping().then([&](const auto&) {
    for (int i = 0; i < 10; ++i) EXPECT_TRUE(producer.send("events", {.value = "x"}));
    closed.set_value(client_.close());
  });
  EXPECT_EQ(closed.get_future().get().undelivered, 10U);
  EXPECT_FALSE(producer.flush().get());
  EXPECT_EQ(producer.statistics().failed, 10U);
}

/// A service that asks another one, each by a client of its own: the answer is given where the other one calls back.
TEST_F(CallbacksTest, ARequestMayBeAnsweredInTheCallbackOfAnotherClient) {
  Client backend = broker_.client(), caller = broker_.client();
  const Responder stock =
      *backend
           .serve({.subject = "stock"},
                  [](Invocation one) {
                    std::this_thread::sleep_for(5ms);  // by now the other loops sleep, and have to be woken
                    one.reply("3");
                  })
           .get();
  const Responder shop =
      *client_
           .serve(
               {.subject = "shop"},
               [&](Invocation one) {
                 backend.request({.subject = "stock"}).then([one = std::move(one)](const Result<Reply>& found) mutable {
                   found ? one.reply(found->body) : one.fail(1, found.error().message);
                 });
               })
           .get();
  for (int i = 0; i < 5; ++i) {
    const auto reply = caller.request({.subject = "shop"}, 4s).get();  // a PING would wake them after five
    ASSERT_TRUE(reply) << i << ": " << reply.error().text();
    EXPECT_EQ(reply->body, "3");
  }
}

TEST_F(CallbacksTest, AnotherClientMayBeWaitedForInOne) {
  Client other = broker_.client();
  Producer producer = other.producer();
  std::promise<bool> published, closed;
  client_.admin().ping().then([&](const auto&) {
    published.set_value(producer.publish("events", {.value = "x"}).get() ? true : false);
    for (int i = 0; i < 10; ++i) EXPECT_TRUE(producer.send("events", {.value = "x"}));
    closed.set_value(other.close().undelivered == 0);
  });
  EXPECT_TRUE(published.get_future().get());
  EXPECT_TRUE(closed.get_future().get());
}

/// A callback that tries again would run inside itself until the stack is used up.
TEST_F(CallbacksTest, NoneRunsWithinTheCallThatItIsGivenTo) {
  Producer closed = client_.producer();
  ASSERT_TRUE(closed.close().get());
  bool inside = false;  // of the library's thread, as all below
  int publishes = 0, subscribes = 0;
  std::promise<void> over;
  std::function<void()> publish, subscribe;
  publish = [&] {
    inside = true;
    closed.publish("events", {.value = "x"}, [&](const Result<Published>& outcome) {
      EXPECT_FALSE(inside);
      EXPECT_EQ(outcome.error().code, ErrorCode::closed);
      ++publishes < 100 ? publish() : subscribe();
    });
    inside = false;
  };
  subscribe = [&] {
    inside = true;
    client_.subscribe({}).then([&](const Result<Subscriber>& outcome) {
      EXPECT_FALSE(inside);
      EXPECT_EQ(outcome.error().code, ErrorCode::invalid_argument);
      ++subscribes < 100 ? subscribe() : over.set_value();
    });
    inside = false;
  };
  client_.admin().ping().then([&](const auto&) { publish(); });
  over.get_future().get();
  EXPECT_EQ(publishes + subscribes, 200);
}

TEST_F(CallbacksTest, AnOutcomeIsGivenOnce) {
  auto ping = client_.admin().ping();
  EXPECT_TRUE(ping.get());
  EXPECT_EQ(ping.get().error().code, ErrorCode::invalid_argument);
}

/// Also where the callback runs on the thread that waits, since that one turns the loop.
TEST_F(CallbacksTest, AllHandlesMayGoInOne) {
  for (int round = 0; round < 10; ++round) {
    std::optional<Client> client = broker_.client();
    std::optional<Producer> producer;
    bool last = false;
    std::latch returned(1);
    ProducerOptions options;
    options.on_delivery = [&](const DeliveryReport&) {
      if (!last) return;
      returned.wait();  // publish() uses the handle until then
      client.reset();
      producer.reset();
    };
    producer = client->producer(std::move(options));
    for (int i = 0; i < 20; ++i) ASSERT_TRUE(producer->publish("events", {.value = "x"}).get());
    last = true;
    auto published = producer->publish("events", {.value = "x"});
    returned.count_down();
    EXPECT_TRUE(published.get());
    EXPECT_FALSE(client);
  }
}

}  // namespace
}  // namespace sluice::client
