// Messages that fail while the program asked to hear of none of them.
#include <algorithm>
#include <future>
#include <mutex>

#include "tests/client/live_broker.h"

namespace sluice::client {
namespace {

using namespace std::chrono_literals;

class OutcomesTest : public ::testing::Test {
 protected:
  /// A client whose warnings are kept.
  Client connect() {
    ClientOptions options;
    options.log = [this](LogLevel level, std::string_view line) {
      const std::lock_guard lock(mutex_);
      if (level >= LogLevel::warn) warnings_ += std::string(line) + "\n";
    };
    return broker_.client(std::move(options));
  }
  std::string warnings() {
    const std::lock_guard lock(mutex_);
    return warnings_;
  }

  std::mutex mutex_;
  std::string warnings_;
  LiveBroker broker_;
};

TEST_F(OutcomesTest, ACloseCountsRefusedMessagesOfWhichNobodyWasTold) {
  const Client client = connect();
  const Producer producer = client.producer();
  ASSERT_TRUE(producer.send("events", {.value = "kept"}));
  ASSERT_TRUE(producer.send("events", {.value = std::string(2 << 20, 'x')}));
  ASSERT_TRUE(producer.send("no/name", {.value = "x"}));
  EXPECT_FALSE(producer.publish("no/name", {.value = "x"}).get()) << "this one is told";
  ASSERT_FALSE(producer.flush().get());
  EXPECT_NE(warnings().find("not published"), std::string::npos) << warnings();
  const auto left = producer.close().get();
  ASSERT_TRUE(left);
  EXPECT_EQ(left->undelivered, 2U);
}

TEST_F(OutcomesTest, WithAReportACloseCountsOnlyWhatItGivesUp) {
  const Client client = connect();
  int refused = 0;
  ProducerOptions options;
  options.on_delivery = [&refused](const DeliveryReport& report) { refused += report.error != nullptr; };
  const Producer producer = client.producer(std::move(options));
  ASSERT_TRUE(producer.send("no/name", {.value = "x"}));
  const auto left = producer.close().get();
  ASSERT_TRUE(left);
  EXPECT_EQ(left->undelivered, 0U);
  EXPECT_EQ(refused, 1);
  EXPECT_EQ(warnings().find("not published"), std::string::npos) << warnings();
}

TEST_F(OutcomesTest, TheLastHandleSaysWhatItGivesUp) {
  Client client = connect();
  ASSERT_TRUE(client.producer().publish("events", {.value = "kept"}).get());
  broker_.stop();
  {
    ProducerOptions options;
    options.delivery_timeout = 50ms;
    const Producer producer = client.producer(std::move(options));
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(producer.send("events", {.value = "lost"}));
  }
  client = Client();
  EXPECT_NE(warnings().find("not published"), std::string::npos) << warnings();
}

/// Without acknowledgement nothing comes back, but the client knows what the topic takes.
TEST_F(OutcomesTest, AMessageThatIsTooLargeCountsAsFailedAlsoWithoutAcks) {
  const Client client = connect();
  ProducerOptions options;
  options.acks = Acks::none;
  const Producer producer = client.producer(std::move(options));
  const std::string large(2 << 20, 'x');
  ASSERT_TRUE(producer.send("events", {.value = "small"}));
  ASSERT_TRUE(producer.send("events", {.value = large}));
  ASSERT_EQ(producer.flush().get().error_or({}).code, ErrorCode::too_large);
  EXPECT_EQ(producer.statistics().delivered, 1U);
  EXPECT_EQ(producer.statistics().failed, 1U);
  EXPECT_NE(warnings().find("max.message.bytes"), std::string::npos) << warnings();
  ASSERT_TRUE(client.admin().alter_topic("events", {{"max.message.bytes", "4000000"}}).get());
  const auto limit = std::chrono::steady_clock::now() + 30s;
  auto taken = producer.publish("events", {.value = large}).get();
  while (!taken && std::chrono::steady_clock::now() < limit)  // until the client has heard of it
    taken = producer.publish("events", {.value = large}).get();
  EXPECT_TRUE(taken) << taken.error().text();
}

// ---- A program that chose no log ----

class DefaultLogTest : public ::testing::Test {
 protected:
  /// Returns the client's output on standard error while the broker refuses a message that has no callback.
  std::string written(ClientOptions options) {
    options.brokers = {broker_.address()};
    ::testing::internal::CaptureStderr();
    {
      const Client client = *Client::connect(std::move(options)).get();
      const Producer producer = client.producer();
      EXPECT_TRUE(producer.send("no/name", {.value = "x"}));
      EXPECT_FALSE(producer.flush().get());
    }
    return ::testing::internal::GetCapturedStderr();
  }
  LiveBroker broker_;
};

TEST_F(DefaultLogTest, FailuresGoToStandardError) {
  const std::string said = written({});
  EXPECT_TRUE(said.starts_with("libsluice: warning: messages were not published")) << said;
  EXPECT_EQ(std::ranges::count(said, '\n'), 1) << said;
}

TEST_F(DefaultLogTest, AFunctionThatDoesNothingIsSilence) {
  EXPECT_EQ(written({.log = [](LogLevel, std::string_view) {}}), "");
}

TEST(FullDiskTest, ThatTheDiskIsFullIsLoggedAtOnceAndIsTheOutcome) {
  const LiveBroker broker(LiveBroker::Bounds{.min_free_bytes = std::uint64_t{1} << 60});
  std::promise<std::string> logged;
  ClientOptions options;
  options.log = [&logged, first = true](LogLevel level, std::string_view line) mutable {
    if (level == LogLevel::warn && std::exchange(first, false)) logged.set_value(std::string(line));
  };
  const Client client = broker.client(std::move(options));
  ASSERT_TRUE(client.admin().create_topic({.name = "events"}).get());
  ProducerOptions patient;
  patient.delivery_timeout = 5s;  // the first refusal has to come within it
  const auto outcome = client.producer(std::move(patient)).publish("events", {.value = "x"}).get();
  ASSERT_FALSE(outcome);
  EXPECT_EQ(outcome.error().code, ErrorCode::no_space) << outcome.error().text();
  auto line = logged.get_future();
  ASSERT_EQ(line.wait_for(0s), std::future_status::ready) << "it comes before the outcome";
  EXPECT_NE(line.get().find("disk is full"), std::string::npos);
}

}  // namespace
}  // namespace sluice::client
