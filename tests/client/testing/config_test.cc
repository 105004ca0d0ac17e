// The configuration, as a program sees it in its unit tests.
#include <gtest/gtest.h>
#include <sluice/config.h>
#include <sluice/discovery.h>
#include <sluice/testing.h>

#include <condition_variable>
#include <deque>
#include <future>
#include <map>
#include <mutex>
#include <random>

namespace {

using sluice::ErrorCode;

/// The changes that a watch has reported.
class Reported {
 public:
  void watch(const sluice::Config& config, std::string name) {
    config.watch(std::move(name), [this](const sluice::ConfigChange& change) {
      const auto text = [](const auto& entry) { return entry ? entry->value : "none"; };
      const std::lock_guard lock(mutex_);
      lines_.push_back(change.name + ": " + text(change.before) + " -> " + text(change.after));
      added_.notify_one();
    });
  }
  std::string next() {
    std::unique_lock lock(mutex_);
    if (!added_.wait_for(lock, std::chrono::seconds(60), [this] { return !lines_.empty(); })) return "nothing came";
    std::string line = std::move(lines_.front());
    lines_.pop_front();
    return line;
  }

 private:
  std::mutex mutex_;
  std::condition_variable added_;
  std::deque<std::string> lines_;
};

class ConfigTest : public ::testing::Test {
 protected:
  std::uint64_t write(std::vector<sluice::ConfigWrite> writes, std::string comment = {}) {
    const auto revision = client_.admin().write_config(std::move(writes), {std::move(comment)}).get();
    EXPECT_TRUE(revision) << revision.error().text();
    return revision ? *revision : 0;
  }
  ErrorCode refusal(std::vector<sluice::ConfigWrite> writes, sluice::ConfigWriteOptions options = {}) {
    const auto revision = client_.admin().write_config(std::move(writes), std::move(options)).get();
    return revision ? ErrorCode::internal : revision.error().code;
  }

  Reported reported_;
  sluice::testing::Broker broker_{{.settings = {{"environment", "prod"}}}};
  sluice::Client client_ = *broker_.connect({.name = "tester",
                                             .reconnect_least = std::chrono::milliseconds(1),
                                             .log = [](sluice::LogLevel, std::string_view) {}});
};

TEST_F(ConfigTest, TheLaterLayerWinsAndEveryValueHasItsOrigin) {
  write(
      {{"config/application/db.pool", "1"}, {"config/application,prod/db.pool", "2"}, {"config/orders/db/pool", "3"}});
  const std::uint64_t revision =
      write({{"config/orders,prod/db.pool", "4"}, {"config/orders,dev/db.pool", "5"}}, "why");
  const sluice::Config config = *client_.config("orders").get();
  EXPECT_EQ(config.profile(), "prod");
  std::string values;
  for (const sluice::ConfigEntry& entry : config.explain("db.pool")) values += entry.value;
  EXPECT_EQ(values, "4321");
  const sluice::ConfigEntry entry = *config.find("db/pool");
  EXPECT_EQ(entry.by + entry.from + entry.comment, "tester127.0.0.1why");
  EXPECT_EQ(entry.revision, revision);
  EXPECT_GT(entry.changed_ms, 1'700'000'000'000);
  EXPECT_EQ(*client_.config("orders", {.profile = "dev"}).get()->get<int>("db.pool"), 5);
  EXPECT_EQ(*client_.config("stock").get()->get<int>("db.pool"), 2);
  EXPECT_EQ(client_.config("a/b").get().error().code, ErrorCode::invalid_argument);
}

TEST_F(ConfigTest, ItEqualsANaiveMerge) {
  const std::vector<std::string> layers = {"config/application/", "config/application,prod/", "config/orders/",
                                           "config/orders,prod/", "config/stock/"};
  const std::vector<std::string> names = {"a.b", "a/b", "c", "d"};
  const sluice::Config config = *client_.config("orders").get();
  reported_.watch(config, "step");
  std::mt19937 random(7);
  std::map<std::string, std::string> keys;
  for (int step = 1; step <= 150; ++step) {
    const std::string key = layers[random() % layers.size()] + names[random() % names.size()],
                      value = std::to_string(step);
    const bool remove = random() % 2 == 0;
    write({{key, remove ? std::nullopt : std::optional(value)}, {"config/orders/step", value}});
    remove ? void(keys.erase(key)) : void(keys[key] = value);
    ASSERT_TRUE(reported_.next().ends_with("-> " + value));
    std::map<std::string, std::string> expected = {{"step", value}}, got;
    for (std::size_t layer = 0; layer < 4; ++layer)
      for (const std::string& name : names)
        if (keys.contains(layers[layer] + name)) expected[name == "a/b" ? "a.b" : name] = keys[layers[layer] + name];
    for (const sluice::ConfigEntry& entry : config.entries()) got[entry.name] = entry.value;
    ASSERT_EQ(got, expected);
  }
}

TEST_F(ConfigTest, ValuesHaveTypes) {
  write({{"config/a/number", " 300\n"},
         {"config/a/flag", "Yes"},
         {"config/a/share", "+0.25"},
         {"config/a/nan", "nan"},
         {"config/a/bytes", "a\n"}});
  const sluice::Config config = *client_.config("a").get();
  EXPECT_EQ(*config.get<int>("number"), 300);
  EXPECT_EQ(config.get<std::uint8_t>("number").error().code, ErrorCode::decode_failed);
  EXPECT_EQ(config.get("share", 7).error().code, ErrorCode::decode_failed) << "a default hides no wrong value";
  EXPECT_EQ(*config.get<double>("share"), 0.25);
  EXPECT_TRUE(*config.get<bool>("flag"));
  EXPECT_EQ(config.get("none").error().code, ErrorCode::not_found);
  EXPECT_EQ(*config.get("none", "text"), "text");
  EXPECT_EQ(sluice::Config().get("any", 3).error().code, ErrorCode::invalid_argument);
  EXPECT_FALSE(config.get<double>("nan"));
  EXPECT_NE(config.get<int>("bytes").error().message.find(R"("a\n")"), std::string::npos);
}

TEST_F(ConfigTest, NoCallbackStartsAfterTheLastHandleIsGone) {
  sluice::Config dropped = *client_.config("orders").get();
  std::promise<void> called;
  int calls = 0;
  dropped.watch("", [&](const sluice::ConfigChange&) {
    dropped = {};
    if (++calls == 1) called.set_value();
  });
  write({{"config/orders/a", "1"}, {"config/orders/b", "1"}});
  called.get_future().wait();
  client_.close();
  EXPECT_EQ(calls, 1);
}

TEST_F(ConfigTest, AWatchReportsOnlyWhatTheServiceGetsAlsoAfterACrash) {
  write({{"config/orders/pool", "1"}, {"config/orders/same", "1"}});
  const sluice::Config config = *client_.config("orders").get();
  reported_.watch(config, "");
  write({{"config/application/pool", "hidden"}, {"config/stock/pool", "other"}});
  write({{"config/orders/pool", "2"}});
  EXPECT_EQ(reported_.next(), "pool: 1 -> 2");
  broker_.crash();
  EXPECT_EQ(*config.get<int>("pool"), 2);
  ASSERT_TRUE(broker_.start());
  ASSERT_TRUE(broker_.connect()->admin().write_config({{"config/orders/pool"}}).get());
  EXPECT_EQ(reported_.next(), "pool: 2 -> hidden");
  EXPECT_FALSE(config.stale());
  ASSERT_TRUE(config.close().get());
  EXPECT_TRUE(config.stale());
}

TEST_F(ConfigTest, AClosedClientLeavesTheLastValues) {
  write({{"config/orders/pool", "1"}});
  const sluice::Config config = *client_.config("orders").get();
  config.watch("", [config](const sluice::ConfigChange&) {});  // the close has to end this cycle
  client_.close();
  EXPECT_TRUE(config.stale());
  EXPECT_EQ(*config.get<int>("pool"), 1);
  EXPECT_EQ(client_.config("orders").get().error().code, ErrorCode::closed);
}

TEST_F(ConfigTest, WritesAreAtomicConditionalAndBounded) {
  const std::uint64_t first = write({{"a", "1", 0}});
  EXPECT_EQ(refusal({{"b", "1"}, {"a", "2", 0}}), ErrorCode::conflict);
  EXPECT_EQ(refusal({{"a", "2", first + 1}}, {.validate_only = true}), ErrorCode::conflict);
  EXPECT_EQ(*client_.admin().write_config({{"b", "1"}}, {.validate_only = true}).get(), first);
  EXPECT_EQ(write({{"a", "1"}}), first);
  for (const char* key : {"", "/a", ".sluice/x", "a\nb", "\xff"})
    EXPECT_EQ(refusal({{key, "1"}}), ErrorCode::invalid_argument);
  const std::string most(512U << 10, 'x');
  EXPECT_EQ(refusal({{std::string(1025, 'k'), "1"}}), ErrorCode::too_large);
  EXPECT_EQ(refusal({{"b", most + "x"}}), ErrorCode::too_large);
  EXPECT_EQ(refusal({{"b", most}, {"c", most}}), ErrorCode::too_large);
  EXPECT_EQ(refusal({{"b", "1"}}, {.comment = std::string(4000, 'c')}), ErrorCode::too_large);
  std::vector<sluice::ConfigWrite> many;
  while (many.size() <= 2000) many.push_back({"many/" + std::to_string(many.size()), "1"});
  EXPECT_EQ(refusal(many), ErrorCode::too_large);
  EXPECT_EQ(client_.admin().read_config().get()->entries.size(), 1U);
  many.pop_back();
  write(many);
  write({{std::string(1024, 'k'), most}});
  EXPECT_EQ(client_.admin().read_config().get()->entries.size(), 2002U);
  EXPECT_EQ(client_.admin().read_config(std::vector<std::string>(65, "a")).get().error().code,
            ErrorCode::invalid_argument);
}

TEST_F(ConfigTest, TheLastGoodValueStaysAndTheInstanceReportsTheBadOne) {
  const auto registration = *client_.register_service({.name = "orders", .port = 80}).get();
  const auto await_marks = [&](const std::string& wanted) {
    std::string marks = "none";
    for (const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(60);
         marks != wanted && std::chrono::steady_clock::now() < end;) {
      auto catalog = *client_.admin().catalog("orders").get();
      marks = catalog.instances.at(0).meta["sluice-refused"];
    }
    EXPECT_EQ(marks, wanted);
  };
  const auto config = *client_.config("orders", {.keep_last_good = true}).get();
  reported_.watch(config, "max");
  const auto set = [&](const char* value) {
    const std::uint64_t revision = write({{"config/orders/max", value}});
    reported_.next();
    return std::to_string(revision);
  };
  EXPECT_EQ(*config.get("max", 7), 7);
  set("many");
  EXPECT_EQ(*config.get("max", 7), 7) << "the default was the last good value";
  set("40");
  await_marks(set("5O") + "-264564004");
  EXPECT_EQ(*config.get<int>("max"), 40);
  EXPECT_EQ(*config.get("max"), "5O");
  EXPECT_NE(config.refusals().at(0).message.find("5O"), std::string::npos);
  set("50");
  await_marks("");
  EXPECT_TRUE(config.refusals().empty());
  EXPECT_EQ(registration.state(), sluice::InstanceState::up);

  ASSERT_TRUE(config.close().get());
  const std::string revision = std::to_string(write({{"config/orders/max", "x"}}));
  const auto strict = *client_.config("orders").get();
  EXPECT_EQ(strict.get<int>("max").error().code, ErrorCode::decode_failed);
  await_marks(revision + "-264564004");
}

TEST_F(ConfigTest, TheNodeTellsItsEnvironmentAndHttpAddress) {
  const sluice::PlatformInfo platform = *client_.admin().platform().get();
  EXPECT_EQ(platform.environment, "prod");
  EXPECT_EQ(platform.http_address, broker_.http_address());
}

}  // namespace
