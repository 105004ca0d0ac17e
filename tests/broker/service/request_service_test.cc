// Requests within one shard. The service picks a responder within the call that brings the request. The tests also
// cover limits, deadlines, and responders that leave.
#include "broker/service/requests/request_service.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "protocol/base/random.h"
#include "tests/sim/clock/sim_clock.h"

namespace sluice::broker {
namespace {

struct Server final : ResponderSink {
  Takes takes(std::size_t bytes) override { return bytes > most ? Takes::too_large : will; }
  void invoke(Invocation invocation) override { got.push_back(std::move(invocation)); }
  void reply(std::string_view text) {
    RequestReply reply;
    reply.body = SharedBytes::copy_of(as_bytes(text));
    const std::uint64_t token = got.front().token;
    got.pop_front();
    EXPECT_TRUE(responder->reply(token, std::move(reply)));
  }
  std::unique_ptr<Responder> responder;
  std::deque<Invocation> got;
  Takes will = Takes::yes;
  std::size_t most = 1U << 20;
};

class RequestServiceTest : public ::testing::Test {
 protected:
  RequestServiceTest() {
    context_.options.max_servings = 3;
    context_.options.max_requests_under_way = 5;
    context_.options.max_request_bytes_under_way = 10'000;
  }
  std::unique_ptr<Server> server(const std::string& subject, std::uint32_t max, std::uint32_t service = 7) {
    auto made = std::make_unique<Server>();
    made->responder = service_.connect(std::make_shared<const Caller>(), *made);
    serve(*made, service, subject, max);
    return made;
  }
  void serve(Server& server, std::uint32_t service, const std::string& subject, std::uint32_t max) {
    served_.clear();
    server.responder->serve(service, subject, max, [this](const Result<void>& done) { served_ = text(done); });
  }
  /// Sends a request. Returns the index of its outcome in `told_`.
  std::size_t ask(const std::string& subject, Millis timeout = Millis(1000), std::size_t bytes = 4) {
    const std::size_t place = told_.size();
    told_.emplace_back();
    service_.request({subject, timeout, {{"k", "v"}}, SharedBytes::copy_of(as_bytes(std::string(bytes, 'b')))},
                     [this, place](const Result<RequestReply>& result) {
                       EXPECT_EQ(told_[place], "") << "once";
                       told_[place] = result ? std::string(as_text(result->body)) : text(fail(result.error()));
                     });
    return place;
  }
  static std::string text(const Result<void>& done) { return done ? "ok" : std::string(errc_name(done.error().code)); }

  sim::SimScheduler scheduler_;
  sim::SimClock clock_{scheduler_, 1};
  SeededRandom random_{1};
  ServiceContext context_{.options = {},
                          .id = ShardId(0),
                          .clock = clock_,
                          .random = random_,
                          .view = {},
                          .shard = nullptr,
                          .peers = {},
                          .mailboxes = {},
                          .draining = false,
                          .ended = false,
                          .stats = {}};
  RequestService service_{context_};
  std::string served_;
  std::vector<std::string> told_;
};

TEST_F(RequestServiceTest, AskedAndAnsweredWithoutAStepBetween) {
  const auto one = server("a", 2);
  EXPECT_EQ(served_, "ok");
  const auto asked = ask("a");
  ASSERT_EQ(one->got.size(), 1U);
  EXPECT_EQ(one->got[0].service, 7U);
  EXPECT_EQ(one->got[0].left, Millis(1000));
  EXPECT_EQ(one->got[0].headers[0].value, "v");
  one->reply("pong");
  EXPECT_EQ(told_[asked], "pong");
  EXPECT_EQ(service_.under_way(), 0U);
  EXPECT_EQ(service_.bytes_under_way(), 0U);
}

TEST_F(RequestServiceTest, NobodyAndAllBusyAreToldAtOnceAndApart) {
  EXPECT_EQ(told_[ask("a")], "no_responders");
  const auto one = server("a", 1);
  EXPECT_EQ(told_[ask("b")], "no_responders");
  ask("a");
  EXPECT_EQ(told_[ask("a")], "responders_busy");
  one->reply("done");
  one->will = ResponderSink::Takes::not_now;
  EXPECT_EQ(told_[ask("a")], "responders_busy") << "it does not take what it is sent";
  one->will = ResponderSink::Takes::yes;
  EXPECT_EQ(told_[ask("a", Millis(1000), 2U << 20)], "too_large");
  one->responder->unserve(7);
  EXPECT_EQ(told_[ask("a")], "no_responders");
}

TEST_F(RequestServiceTest, ARequestWaitsForAServerThatIsStillReading) {
  const auto one = server("a", 5);
  one->will = ResponderSink::Takes::soon;
  const auto early = ask("a", Millis(60'000));
  scheduler_.run_for(Millis(4'000));
  const auto late = ask("a", Millis(60'000)), hasty = ask("a");
  scheduler_.run_for(Millis(2'000));
  one->will = ResponderSink::Takes::yes;
  scheduler_.run_for(Millis(10));
  ASSERT_EQ(one->got.size(), 1U);
  one->reply("pong");
  EXPECT_EQ(told_[early] + " " + told_[hasty] + " " + told_[late], "responders_busy timed_out pong");
}

TEST_F(RequestServiceTest, AReplyKeepsItsChargeWhileItWaitsForTheCaller) {
  const auto one = server("a", 1);
  bool is_congested = true, has_reply = false;
  RequestCall call{"a", Millis(1'000), {}, {}};
  call.is_congested = [&] { return is_congested; };
  service_.request(std::move(call), [&](const Result<RequestReply>& result) { has_reply = result.has_value(); });
  RequestReply reply;
  reply.charge = std::make_shared<int>(0);
  const std::weak_ptr<const void> charge = reply.charge;
  ASSERT_TRUE(one->responder->reply(one->got.front().token, std::move(reply)));
  scheduler_.run_for(Millis(500));
  EXPECT_FALSE(has_reply || charge.expired());
  is_congested = false;
  scheduler_.run_for(Millis(10));
  EXPECT_TRUE(has_reply && charge.expired());
}

TEST_F(RequestServiceTest, TheLeastLoadedGetsIt) {
  const auto small = server("a", 1), large = server("a", 3);
  ask("a");
  ask("a");
  EXPECT_EQ(large->got.size(), 2U);
  ask("a");
  ask("a");
  EXPECT_EQ(large->got.size(), 3U);
  EXPECT_EQ(small->got.size(), 1U);
  EXPECT_EQ(told_[ask("a")], "responders_busy");
  large->reply("x");
  ask("a");
  EXPECT_EQ(large->got.size(), 3U);
}

TEST_F(RequestServiceTest, EqualsTakeTurns) {
  const auto one = server("a", 9), two = server("a", 9);
  for (int i = 0; i < 4; ++i) ask("a");
  EXPECT_EQ(one->got.size(), 2U);
  EXPECT_EQ(two->got.size(), 2U);
}

TEST_F(RequestServiceTest, AResponderThatGoesIsTold) {
  auto one = server("a", 5);
  const auto first = ask("a"), second = ask("a");
  one->responder->unserve(7);
  one->reply("still answered");
  EXPECT_EQ(told_[first], "still answered");
  one->responder.reset();
  EXPECT_EQ(told_[second], "responder_gone");
  EXPECT_EQ(told_[ask("a")], "no_responders");
}

TEST_F(RequestServiceTest, ItsTimeOverItTimesOutAndItsPlaceIsFree) {
  const auto one = server("a", 1);
  const auto asked = ask("a", Millis(50));
  scheduler_.run_for(Millis(49));
  EXPECT_EQ(told_[asked], "");
  scheduler_.run_for(Millis(1));
  EXPECT_EQ(told_[asked], "timed_out");
  EXPECT_EQ(text(one->responder->reply(one->got[0].token, {})), "not_found");
  const auto again = ask("a");
  ASSERT_EQ(one->got.size(), 2U);
  one->got.pop_front();
  one->reply("in time");
  EXPECT_EQ(told_[again], "in time");
}

TEST_F(RequestServiceTest, DeadlinesKeepTheirOrderAndCostOneTimer) {
  const auto one = server("a", 100);
  const auto late = ask("a", Millis(300)), early = ask("a", Millis(100)), middle = ask("a", Millis(200));
  EXPECT_LE(scheduler_.pending(), 2U) << "where it came in, and where it is served";
  scheduler_.run_for(Millis(150));
  EXPECT_EQ(told_[early], "timed_out");
  EXPECT_EQ(told_[middle] + told_[late], "");
  scheduler_.run_for(Millis(150));
  EXPECT_EQ(told_[middle], "timed_out");
  EXPECT_EQ(told_[late], "timed_out");
}

TEST_F(RequestServiceTest, DeadlinesOfWhatWasAnsweredDoNotPileUp) {
  DeadlineQueue<int> queue(clock_, [](const int&) { return false; }, [](const int&) { FAIL(); });
  for (int i = 0; i < 100'000; ++i) {
    queue.add(clock_.steady() + Millis(3'600'000), i);
    queue.ended();
  }
  EXPECT_LT(queue.size(), 1'000U);
}

TEST_F(RequestServiceTest, Bounds) {
  const auto one = server("a", 100, 1);
  serve(*one, 2, "b", 1);
  serve(*one, 3, "c", 1);
  EXPECT_EQ(served_, "ok");
  serve(*one, 4, "d", 1);
  EXPECT_EQ(served_, "limit_reached");
  one->responder->unserve(3);
  serve(*one, 4, "d", 1);
  EXPECT_EQ(served_, "ok");

  const auto large = ask("a", Millis(1000), 9'900);
  EXPECT_EQ(told_[large], "");
  EXPECT_EQ(told_[ask("a", Millis(1000), 200)], "busy") << "bytes";
  one->reply("ok");
  EXPECT_EQ(told_[ask("a", Millis(1000), 20'000)], "") << "one alone may be larger";
  one->reply("ok");
  for (int i = 0; i < 5; ++i) EXPECT_EQ(told_[ask("a")], "");
  EXPECT_EQ(told_[ask("a")], "busy") << "requests";
}

TEST_F(RequestServiceTest, ADrainingNodeTakesNothing) {
  const auto one = server("a", 1);
  context_.draining = true;
  EXPECT_EQ(told_[ask("a")], "shutting_down");
  serve(*one, 2, "b", 1);
  EXPECT_EQ(served_, "shutting_down");
}

}  // namespace
}  // namespace sluice::broker
