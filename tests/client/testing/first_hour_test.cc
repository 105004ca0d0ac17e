// The calls that a new user writes first do what they seem to do, or warn.
#include <gtest/gtest.h>

#include <cstdlib>
#include <future>
#include <sstream>

#include "client/core/default_broker.h"
#include "tests/client/testing/logged_client.h"

namespace sluice::first_hour_tests {

using namespace std::chrono_literals;
using FirstHour = LoggedClient;

TEST(DefaultBroker, ComesFromTheEnvironment) {
  using Brokers = std::vector<std::string>;
  setenv("SLUICE_SANDBOX", "1", 1);
  setenv("SLUICE_BROKER", "127.0.0.1:17", 1);
  EXPECT_EQ(Client::default_brokers(), Brokers{"127.0.0.1:17"});
  EXPECT_TRUE(overlooks_environment({}));
  EXPECT_FALSE(overlooks_environment({.brokers = {"127.0.0.1:18"}}));
  setenv("SLUICE_BROKER", "localhost", 1);
  EXPECT_FALSE(overlooks_environment({}));
  unsetenv("SLUICE_BROKER");
  EXPECT_EQ(Client::default_brokers(), Brokers());
  unsetenv("SLUICE_SANDBOX");
  EXPECT_EQ(Client::default_brokers(), Brokers{"127.0.0.1:4150"});
  EXPECT_FALSE(overlooks_environment({}));
}

TEST_F(FirstHour, AnOwnedMessageOutlivesItsTemporariesAndATextIsAValue) {
  OwnedMessage message;
  message.value = std::string(100, 'v');
  message.headers.push_back({"host", std::string(100, 'h')});
  ASSERT_TRUE(producer_.publish("owned", message).get());
  const Batch owned = first_batch("owned");
  EXPECT_TRUE(!owned.begin()->key && owned.begin()->value == message.value);
  EXPECT_EQ(owned.begin()->header("host"), std::string(100, 'h'));

  ASSERT_TRUE(producer_.send("plain", std::string("hello")) && producer_.flush().get());
  const Batch plain = first_batch("plain");
  EXPECT_TRUE(!plain.begin()->key && plain.begin()->value == "hello");
}

TEST_F(FirstHour, ANewGroupSaysHowManyRecordsItsDefaultSkips) {
  for (int nth = 0; nth < 5; ++nth) producer_.publish("orders", "one").get().value();
  ASSERT_TRUE(client_.subscribe({.topics = {"orders"}, .from = Position::end(), .group = "chosen"}).get());
  for (int run = 0; run < 2; ++run)
    ASSERT_TRUE(client_.subscribe({.topics = {"orders"}, .group = "billing"}).get()->close().get());
  EXPECT_TRUE(
      comes_true([&] { return lines_with("'billing' begins at the end, and skips up to 5 older records") > 0; }));
  EXPECT_EQ(lines_with("skips"), 1);
}

TEST_F(FirstHour, AnErrorPrintsItselfWithAdviceThatFits) {
  std::ostringstream out;
  out << producer_.publish("orders", {.value = "one", .partition = 9}).get().error();
  EXPECT_TRUE(out.str().ends_with("(unknown_topic): choose another partition; the first one is 0")) << out.str();
  EXPECT_EQ(client_.subscribe({.partitions = {{{"orders", 9}}}}).get().error_or({}).cause(),
            ErrorCause::unknown_partition);
  EXPECT_TRUE(producer_.send("", "one").error().text().ends_with("(invalid_argument)"));
}

TEST_F(FirstHour, AConfigIsFollowedFromItsPresentValues) {
  ASSERT_TRUE(
      client_.admin().write_config({{"config/shop/pool", "1", Config::kAbsent}, {"config/shop/other", "x"}}).get());
  EXPECT_FALSE(client_.admin().write_config({{"config/shop/pool", "9", Config::kAbsent}}).get());
  const Config config = *client_.config("shop").get();
  std::promise<std::string> story;
  config.follow("pool", [&story, seen = std::string()](const ConfigChange& change) mutable {
    seen += change.after->value;
    if (change.before) story.set_value(seen);
  });
  ASSERT_TRUE(client_.admin().write_config({{"config/shop/pool", "2"}}).get());
  EXPECT_EQ(story.get_future().get(), "12");
  ASSERT_TRUE(config.close().get());
}

TEST_F(FirstHour, ADurationIsNeitherRoundedNorGuessed) {
  ASSERT_TRUE(
      client_.admin()
          .write_config({{"config/shop/short", " 1.5s\n"}, {"config/shop/bare", "30"}, {"config/shop/long", "20000w"}})
          .get());
  const Config config = *client_.config("shop").get();
  EXPECT_EQ(config.get("short", 0ms), 1500ms);
  EXPECT_EQ(config.get<std::chrono::duration<double>>("short")->count(), 1.5);
  EXPECT_EQ(config.get("long", 0h), 20'000 * 168h);
  EXPECT_EQ(config.get("missing", 30s), 30s);
  EXPECT_FALSE(config.get("short", 0s));
  EXPECT_FALSE(config.get("bare", 0s));
  EXPECT_FALSE(config.get("long", 0ns));
}

TEST_F(FirstHour, NamedTimeoutsWait) {
  ASSERT_TRUE(client_.admin().create_topic({.name = "orders"}, kDefaultTimeout).get());
  const Subscriber reader = *client_.subscribe({.topics = {"orders"}}, kForever).get();
  const Worker worker = *client_.work({.topics = {"orders"}, .queue = "q"}).get();
  const Producer slow = client_.producer({.linger = 50ms});
  for (const auto timeout : {kDefaultTimeout, kForever}) {
    ASSERT_TRUE(slow.send("orders", "one"));
    const Pending<Job> job = worker.next(timeout);
    EXPECT_EQ(reader.poll(timeout)->size(), 1U);
    job.get()->done();
  }
  ASSERT_TRUE(slow.send("later", "one"));
  EXPECT_EQ(client_.close(kDefaultTimeout).undelivered, 0U);
}

}  // namespace sluice::first_hour_tests
