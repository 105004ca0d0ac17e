// Discovery, as a program sees it in its unit tests.
#include <gtest/gtest.h>
#include <sluice/config.h>
#include <sluice/discovery.h>
#include <sluice/testing.h>
#include <unistd.h>

#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <future>
#include <mutex>

namespace {

using sluice::ErrorCode;

/// The states that a watch has reported, by id.
class WatchedStates {
 public:
  using States = std::map<std::string, std::string>;
  void watch(const sluice::Service& service) {
    service.watch([this](const sluice::InstanceChange& change) {
      const std::lock_guard lock(mutex_);
      if (change.after) states_[change.after->id] = state_name(change.after->state);
      if (!change.after && change.before) states_.erase(change.before->id);
      changed_.notify_one();
    });
  }
  bool become(const States& wanted) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, std::chrono::seconds(60), [&] { return states_ == wanted; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  States states_;
};

class DiscoveryTest : public ::testing::Test {
 protected:
  ~DiscoveryTest() override { std::filesystem::remove_all(cache_); }
  sluice::Client connect(std::string cache_dir = {}) {
    return *broker_.connect({.reconnect_least = std::chrono::milliseconds(1),
                             .log = [](sluice::LogLevel, std::string_view) {},
                             .cache_dir = std::move(cache_dir)});
  }
  struct Program {
    sluice::Client client;
    sluice::Registration self;
  };
  /// A program that answers `orders.get` with its version.
  Program program(const std::string& version, bool starting = false) {
    const sluice::Client client = connect();
    Program made{
        client,
        *client.register_service({.name = "orders", .version = version, .id = version, .starting = starting}).get()};
    EXPECT_TRUE(client.serve({"orders.get"}, [version](const sluice::Invocation& call) { call.reply(version); }).get());
    return made;
  }
  std::map<std::string, int> answers(const std::string& versions = {}) {
    std::map<std::string, int> counts;
    for (int key = 0; key < 200; ++key) {
      const auto reply =
          client_.request({.subject = "orders.get", .versions = versions, .key = std::to_string(key)}).get();
      ++counts[reply ? reply->body : std::string(error_name(reply.error().code))];
    }
    return counts;
  }
  using Answers = std::map<std::string, int>;

  const std::filesystem::path cache_ =
      std::filesystem::temp_directory_path() / ("sluice-cache-" + std::to_string(::getpid()));
  WatchedStates states_;
  std::promise<ErrorCode> ended_;
  sluice::testing::Broker broker_;
  sluice::Client client_ = connect();
};

TEST_F(DiscoveryTest, AnInstanceIsPickedOnlyWhileItIsUp) {
  const sluice::Service orders = client_.service("ORDERS");
  states_.watch(orders);
  EXPECT_EQ(orders.pick().error().code, ErrorCode::not_found);
  {
    const auto self =
        *client_
             .register_service({.name = "orders", .port = 8080, .endpoints = {{"metrics", "", 9100}}, .starting = true})
             .get();
    ASSERT_TRUE(states_.become({{"orders-8080", "starting"}}));
    EXPECT_FALSE(orders.pick());
    ASSERT_TRUE(self.up().get());
    ASSERT_TRUE(states_.become({{"orders-8080", "up"}}));
    const sluice::Choice chosen = *orders.pick({.endpoint = "metrics"});
    EXPECT_EQ(std::pair(chosen.host, chosen.port), std::pair(std::string("127.0.0.1"), 9100));
    chosen.done(true);
    ASSERT_TRUE(self.drain().get());
    EXPECT_EQ(self.state(), sluice::InstanceState::draining);
    ASSERT_TRUE(states_.become({{"orders-8080", "draining"}}));
    EXPECT_FALSE(orders.pick());
  }
  EXPECT_TRUE(states_.become({})) << "the last handle deregisters";
}

TEST_F(DiscoveryTest, ACloseInACallbackDeregisters) {
  std::promise<void> closed;
  {
    const sluice::Client client = connect();
    const auto first = *client.register_service({.name = "orders", .id = "a"}).get();
    const auto second = *client.register_service({.name = "orders", .id = "b"}).get();
    client.admin().ping().then([&](const auto&) {
      client.close(std::chrono::minutes(1));
      closed.set_value();
    });
    closed.get_future().wait();
  }
  const auto catalog = client_.admin().catalog("orders").get();
  ASSERT_TRUE(catalog);
  EXPECT_EQ(catalog->instances.size(), 0U);
}

TEST_F(DiscoveryTest, AClientWhoseHandlesEndInACallbackDeregisters) {
  const sluice::Service orders = client_.service("orders");
  states_.watch(orders);
  Program last = program("1");
  ASSERT_TRUE(states_.become({{"1", "up"}}));
  std::promise<void> dropped;
  const auto ping = last.client.admin().ping();
  ping.then([&](const auto&) {
    last = {};
    dropped.set_value();
  });
  dropped.get_future().wait();
  EXPECT_TRUE(states_.become({}));
}

TEST_F(DiscoveryTest, AnInstanceChangesItsMetadata) {
  const auto self = *client_.register_service({.name = "orders", .meta = {{"a", "1"}, {"b", "2"}}}).get();
  EXPECT_EQ(self.set_meta("a", "\n").error().code, ErrorCode::invalid_argument);
  for (const auto& [name, value] : std::map<std::string, std::string>{{"a", ""}, {"c", "3"}}) {
    ASSERT_TRUE(self.set_meta(name, value));
    ASSERT_TRUE(self.up().get());  // it follows the change
  }
  EXPECT_EQ(client_.admin().catalog("orders").get()->instances.at(0).meta,
            (std::map<std::string, std::string>{{"b", "2"}, {"c", "3"}}));
}

TEST_F(DiscoveryTest, ARolloutIsWrittenOnlyAtTheExpectedRevision) {
  const sluice::Admin admin = client_.admin();
  sluice::RouteWrite write{{{"2", 25}}, sluice::RolloutState{"2", 25, UINT64_MAX, 1, {{"1.*", 3}}}, 0};
  const auto revision = admin.write_route("Orders", write).get();
  ASSERT_TRUE(revision);
  sluice::Catalog catalog = *admin.catalog("orders").get();
  EXPECT_EQ(catalog.route_revisions["orders"], *revision);
  EXPECT_EQ(catalog.rollouts["orders"].run, UINT64_MAX);
  EXPECT_EQ(catalog.rollouts["orders"].before.at(0).versions, "1.*");
  EXPECT_EQ(admin.write_route("orders", write).get().error().code, ErrorCode::conflict);
  for (const sluice::RolloutState& bad : {sluice::RolloutState{"2.*"}, sluice::RolloutState{"2", 101}})
    EXPECT_EQ(admin.write_route("orders", {write.split, bad}).get().error().code, ErrorCode::invalid_argument);
  ASSERT_TRUE(admin.set_route("orders", write.split).get());
  write.expected_revision = *revision;
  EXPECT_EQ(admin.write_route("orders", write).get().error().code, ErrorCode::conflict);
  EXPECT_TRUE(admin.catalog("orders").get()->rollouts.empty());
}

TEST_F(DiscoveryTest, RequestsFollowStatesVersionsAndTheSplit) {
  const Program old = program("1.4.2"), young = program("1.5.0", true);
  ASSERT_TRUE(client_.admin().set_route("orders", {{"1.5.*", 10}}).get());
  EXPECT_EQ(answers(), (Answers{{"1.4.2", 200}}));
  ASSERT_TRUE(young.self.up().get());
  EXPECT_NEAR(answers()["1.5.0"], 20, 10);
  EXPECT_EQ(answers("1.5.*"), (Answers{{"1.5.0", 200}}));
  ASSERT_TRUE(old.self.drain().get());
  EXPECT_EQ(answers(), (Answers{{"1.5.0", 200}}));
  ASSERT_TRUE(young.self.close().get());
  EXPECT_EQ(answers(), (Answers{{"no_responders", 200}}));
  ASSERT_TRUE(client_.serve({"orders.get"}, [](const sluice::Invocation& call) { call.reply("plain"); }).get());
  EXPECT_EQ(answers(), (Answers{{"plain", 200}}));
}

TEST_F(DiscoveryTest, TheNewerRegistrationKeepsTheKey) {
  const sluice::Client other = connect();
  const auto older =
      *other
           .register_service({.name = "orders",
                              .port = 1,
                              .on_end = [this](const sluice::Error& why) { ended_.set_value(why.code); }})
           .get();
  const auto newer = *client_.register_service({.name = "orders", .version = "2", .port = 1}).get();
  EXPECT_EQ(ended_.get_future().get(), ErrorCode::in_use);
  other.close();
  const sluice::Catalog catalog = *client_.admin().catalog("orders").get();
  ASSERT_EQ(catalog.instances.size(), 1U);
  EXPECT_EQ(catalog.instances[0].version, "2");
}

TEST_F(DiscoveryTest, AnOldHandleEndsOnlyItsOwnRegistration) {
  sluice::Registration self;
  for (int version = 0; version < 50; ++version) {
    const auto newer = client_.register_service({.name = "orders", .version = std::to_string(version), .port = 1});
    ASSERT_TRUE(version == 0 || self.close().get());
    self = *newer.get();
    ASSERT_TRUE(self.up().get());
  }
  EXPECT_EQ((*client_.admin().catalog().get()).instances.size(), 1U);
}

TEST_F(DiscoveryTest, AProgramStartsFromItsCacheAndRegistersWhenTheBrokerIsBack) {
  ASSERT_TRUE(client_.admin().register_instance({.name = "db", .port = 5432, .host = "db.example"}).get());
  ASSERT_TRUE(client_.admin().write_config({{"config/orders/db.pool", "64"}}).get());
  {
    const sluice::Client earlier = connect(cache_);
    ASSERT_TRUE(earlier.service("db").pick());
    ASSERT_TRUE(earlier.config("orders").get());
  }
  broker_.crash();
  const sluice::Client client = connect(cache_);
  const sluice::Service db = client.service("db");
  EXPECT_EQ((*db.pick()).host, "db.example");
  EXPECT_TRUE(db.stale());
  EXPECT_EQ(*(*client.config("orders").get()).get<int>("db.pool"), 64);
  const auto self = *client.register_service({.name = "orders", .port = 1}).get();
  for (const auto& file : std::filesystem::directory_iterator(cache_)) std::ofstream(file.path(), std::ios::app) << "x";
  EXPECT_FALSE(client.config("orders", {}, std::chrono::milliseconds(1)).get()) << "a damaged file counts as none";
  ASSERT_TRUE(broker_.start());
  const sluice::Service all = client_.service("");
  states_.watch(all);
  EXPECT_TRUE(states_.become({{"db-5432", "up"}, {"orders-1", "up"}}));
}

TEST_F(DiscoveryTest, WrongCallsAreRefused) {
  for (const sluice::RegisterOptions& options :
       std::vector<sluice::RegisterOptions>{{.name = "a..b"},
                                            {.name = "application"},
                                            {.name = "a", .port = -1},
                                            {.name = "a", .port = 1, .host = "b:1"},
                                            {.name = "a", .check_path = "/"}})
    EXPECT_EQ(client_.register_service(options).get().error().code, ErrorCode::invalid_argument) << options.name;
  EXPECT_EQ(
      client_.admin().register_instance({.name = "a", .port = 1, .host = "b", .check_path = "/"}).get().error().code,
      ErrorCode::invalid_argument);
  EXPECT_EQ(client_.admin().remove_instance("route/a").get().error().code, ErrorCode::not_found);
  EXPECT_EQ(client_.service("a b").pick().error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(sluice::Service().pick().error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(sluice::Registration().up().get().error().code, ErrorCode::invalid_argument);
}

}  // namespace
