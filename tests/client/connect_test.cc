// Brokers that are away while a client connects.
#include <atomic>
#include <future>

#include "tests/client/live_broker.h"

namespace sluice::client {
namespace {

using namespace std::chrono_literals;

/// Nobody listens at port 1.
constexpr const char* kNobody = "127.0.0.1:1";

TEST(Connect, ABrokerThatIsAwayDoesNotKeepItFromTheOthers) {
  const LiveBroker broker;
  for (const std::vector<std::string>& brokers : std::vector<std::vector<std::string>>{
           {kNobody, broker.address()}, {broker.address(), kNobody}, {kNobody, kNobody, broker.address()}})
    for (const bool wait : {true, false}) {
      auto client =
          Client::connect({.brokers = brokers, .reconnect_least = 60s, .reconnect_most = 60s, .wait_for_broker = wait})
              .get();
      ASSERT_TRUE(client) << client.error().text();
      EXPECT_TRUE(client->admin().ping().get());
    }
}

TEST(Connect, ItNeedNotWaitForABroker) {
  auto client = Client::connect({.brokers = {kNobody, kNobody}, .timeout = 1h, .wait_for_broker = false}).get();
  ASSERT_FALSE(client);
  EXPECT_EQ(client.error().code, ErrorCode::not_connected);
  EXPECT_NE(client.error().message.find(kNobody), std::string::npos);
}

TEST(Connect, NothingIsLoggedAfterItHasFailed) {
  const LiveBroker broker(LiveBroker::Bounds{.guarded = true});
  for (int round = 0; round < 30; ++round) {
    std::atomic<bool> failed = false;
    auto alive = std::make_shared<std::promise<void>>();
    const std::future<void> released = alive->get_future();
    ClientOptions options{
        .brokers = std::vector<std::string>(8, broker.address()), .reconnect_least = 0ms, .reconnect_most = 0ms};
    options.log = [&failed, alive](LogLevel, std::string_view line) { EXPECT_FALSE(failed) << line; };
    Client::connect(std::exchange(options, {})).then([&failed, alive = std::move(alive)](const Result<Client>& client) {
      failed = !client;
    });
    released.wait();
    EXPECT_TRUE(failed);
  }
}

TEST(Connect, OnceConnectedItWaits) {
  LiveBroker broker;
  const Client client = broker.client({.wait_for_broker = false});
  broker.stop();
  auto waiting = client.admin().ping();
  broker.start();
  EXPECT_TRUE(client.admin().list_topics().get());
  (void)waiting.get();
}

}  // namespace
}  // namespace sluice::client
