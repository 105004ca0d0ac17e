// Requests and services over restarts of the node, with texts that are not UTF-8, and with as much as a node takes.
#include <atomic>
#include <future>
#include <optional>
#include <thread>

#include "tests/client/client_fixture.h"

namespace sluice::client {
namespace {

using namespace std::chrono_literals;

using ServicesTest = ClientTest;

TEST_F(ServicesTest, AnErrorTextThatIsNotUtf8ReachesTheCaller) {
  Client service = broker_.client();
  std::optional<Invocation> kept;
  std::atomic<bool> has_it{false};
  need(service
           .serve({.subject = "report"},
                  [&](Invocation call) {
                    kept = std::move(call);
                    has_it = true;
                  })
           .get());
  need(service.serve({.subject = "file"}, [](Invocation call) { call.fail(404, "f\xfcr M\xfcller"); }).get());
  need(service
           .serve({.subject = "header"},
                  [](Invocation call) {
                    call.reply("ok", {{"gr\xf6\xdf"
                                       "e",
                                       "\xff"}});
                  })
           .get());
  auto report = client_.request({.subject = "report"}, 60s);
  while (!has_it) std::this_thread::yield();
  const auto file = client_.request({.subject = "file"}, 60s).get();
  ASSERT_FALSE(file);
  EXPECT_EQ(file.error().service_code, 404);
  EXPECT_EQ(file.error().message, "f\xc3\xbcr M\xc3\xbcller");
  const Reply header = need(client_.request({.subject = "header", .headers = {{"\xfc", "v"}}}, 60s).get());
  ASSERT_EQ(header.headers.size(), 1U);
  EXPECT_EQ(header.headers[0].key,
            "gr\xc3\xb6\xc3\x9f"
            "e");
  EXPECT_EQ(header.headers[0].value, "\xff") << "values are bytes";
  kept->reply("done");
  EXPECT_EQ(need(report.get()).body, "done");
  EXPECT_EQ(service.statistics().disconnects, 0U);
}

TEST_F(ServicesTest, ATopicsNameThatIsNotUtf8HoldsUpNoOther) {
  Producer producer = client_.producer();
  EXPECT_EQ(producer.send("gr\xfcn", {.value = "x"}).error().code, ErrorCode::invalid_argument);
  need(producer.publish("green", {.value = "x"}).get());
  ClientOptions options;
  options.name = std::string(254, 'n') + "\xc3\xbc and more";
  broker_.client(options);
}

/// While the node is away, requests wait; then they wait for their service, which comes back by itself.
TEST_F(ServicesTest, RequestsFindAServiceThatComesBackWithTheNode) {
  ClientOptions slow;
  slow.reconnect_least = slow.reconnect_most = 300ms;
  Client service = broker_.client(slow), other = broker_.client();
  const auto echo = [](Invocation call) { call.reply(std::string(call.body())); };
  need(service.serve({.subject = "echo"}, echo).get());
  for (int round = 0; round < 3; ++round) {
    broker_.stop();
    // A request is not repeated if it goes out before its client has seen the end of the connection.
    ASSERT_TRUE(loses_its_connections(service) && loses_its_connections(other));
    auto own = service.request({.subject = "echo", .body = "own"}, 60s);
    auto others = other.request({.subject = "echo", .body = "others"}, 60s);
    broker_.start();
    EXPECT_EQ(need(own.get()).body, "own");
    EXPECT_EQ(need(others.get()).body, "others");
  }
  EXPECT_EQ(broker_.client().request({.subject = "nobody"}, 60s).get().error().code, ErrorCode::no_responders);
}

/// A service that closes takes no more, and answers what it has.
class ClosingServiceTest : public ClientTest {
 protected:
  /// A request that the service has, and does not answer yet.
  Pending<Reply> ask() {
    need(service_
             .serve({.subject = "slow"},
                    [this](Invocation one) {
                      if (has_it_) return one.reply("at once");
                      held_ = std::move(one);
                      has_it_ = true;
                    })
             .get());
    auto reply = client_.request({.subject = "slow", .body = "x"}, 60s);
    reply.ready();  // sends it
    while (!has_it_) std::this_thread::yield();
    return reply;
  }
  void wait_until_it_takes_no_more() {
    const auto limit = std::chrono::steady_clock::now() + 30s;
    while (std::chrono::steady_clock::now() < limit) {
      const auto reply = client_.request({.subject = "slow"}).get();
      if (!reply && reply.error().code == ErrorCode::no_responders) return;
    }
    ADD_FAILURE() << "it still takes requests";
  }

  Client service_ = broker_.client();
  Invocation held_;
  std::atomic<bool> has_it_{false};
};

TEST_F(ClosingServiceTest, RequestsUnderWayAreAnswered) {
  const auto reply = ask();
  const Producer producer = service_.producer();
  auto closed = std::async(std::launch::async, [this] { return service_.close(60s).undelivered; });
  wait_until_it_takes_no_more();
  // As a service does that answers once its request is stored.
  const Published kept = need(producer.publish("taken", {.value = held_.body()}).get());
  held_.reply("kept at " + std::to_string(kept.offset));
  EXPECT_EQ(need(reply.get()).body, "kept at 0");
  EXPECT_EQ(closed.get(), 0U);
}

TEST_F(ClosingServiceTest, OneThatIsNotAnsweredIsWaitedForNoLongerThanTheCloseMayTake) {
  const auto reply = ask();
  EXPECT_EQ(service_.close(50ms).undelivered, 0U);
  EXPECT_EQ(reply.get().error().code, ErrorCode::responder_gone);
}

TEST_F(ClosingServiceTest, ItWaitsForNoAnswerThatComesTooLateForItsCaller) {
  need(service_.serve({.subject = "slow"}, [this](Invocation one) { held_ = std::move(one); }).get());
  EXPECT_EQ(client_.request({.subject = "slow"}, 50ms).get().error().code, ErrorCode::timed_out);
  const auto before = std::chrono::steady_clock::now();
  (void)service_.close(10min);
  EXPECT_LT(std::chrono::steady_clock::now() - before, 5min);
}

TEST(ServicesBoundsTest, LargeRequestsAndRepliesPassThroughASmallNode) {
  LiveBroker broker({.memory_bytes = 32U << 20});  // 16 MiB for each of its shards
  Client service = broker.client();
  const auto echo = [](Invocation call) { call.reply(std::string(call.body())); };
  need(service.serve({.subject = "echo"}, echo).get());
  for (const std::size_t size : {700'000U, 1'000'000U, 1'500'000U, 2'000'000U})
    for (int round = 0; round < 6; ++round) {
      Client caller = broker.client();
      const std::string body(size, static_cast<char>('a' + round));
      const auto reply = caller.request({.subject = "echo", .body = body}, 60s).get();
      ASSERT_TRUE(reply) << size << ": " << reply.error().text();
      EXPECT_EQ(reply->body, body);
    }
}

TEST(ServicesBoundsTest, SeveralLargeRequestsAtOncePassThroughASmallNode) {
  LiveBroker broker({.memory_bytes = 32U << 20});
  Client service = broker.client();
  // The replies are small. Large ones would fit only if their callers took them fast enough.
  const auto measure = [](Invocation call) { call.reply(std::to_string(call.body().size())); };
  need(service.serve({.subject = "size"}, measure).get());
  std::vector<Client> callers;
  std::vector<Pending<Reply>> replies;
  const std::string body(900'000, 'x');
  for (int i = 0; i < 8; ++i)
    replies.push_back(callers.emplace_back(broker.client()).request({.subject = "size", .body = body}, 60s));
  for (auto& pending : replies) {
    const auto reply = pending.get();
    ASSERT_TRUE(reply) << reply.error().text();
    EXPECT_EQ(reply->body, "900000");
  }
}

TEST(ProducerPlacesTest, AProducerThatClosesGivesItsPlaceBack) {
  LiveBroker broker({.max_producers = 5});
  for (int i = 0; i < 40; ++i) {
    Client client = broker.client();
    Producer producer = client.producer({.delivery_timeout = 60s});
    need(producer.publish("events", {.value = std::to_string(i)}).get());
    EXPECT_EQ(need(producer.close().get()).undelivered, 0U);
  }
  Client client = broker.client();
  Subscriber reader = need(client.subscribe({.topics = {"events"}, .from = Position::start()}).get());
  EXPECT_EQ(read(reader, 40).size(), 40U);
}

}  // namespace
}  // namespace sluice::client
