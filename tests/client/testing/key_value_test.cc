// Key-value views and conditional appends, as a program sees them in its unit tests.
#include <gtest/gtest.h>
#include <sluice/key_value.h>
#include <sluice/testing.h>

#include <mutex>
#include <string>
#include <vector>

namespace {

using namespace std::chrono_literals;
using sluice::KeyValue;

class KeyValueTest : public ::testing::Test {
 protected:
  /// Collects text from the library's thread.
  class Notes {
   public:
    void add(std::string_view more) {
      const std::lock_guard lock(mutex_);
      text_ += more;
    }
    std::string take() {
      const std::lock_guard lock(mutex_);
      return std::exchange(text_, {});
    }

   private:
    std::mutex mutex_;
    std::string text_;
  };

  sluice::Client connect() {
    return *broker_.connect({.reconnect_least = 1ms, .log = [this](auto, std::string_view line) { log_.add(line); }});
  }
  KeyValue open(sluice::KeyValueOptions options = {}) { return *first_.key_value("t", std::move(options)).get(); }
  void create(std::vector<sluice::Setting> settings = {}) {
    ASSERT_TRUE(admin_.create_topic({.name = "t", .partitions = 1, .settings = std::move(settings)}).get());
  }
  void publish(const sluice::Message& message) { ASSERT_TRUE(producer_.publish("t", message).get()); }
  auto publish_if(std::string_view key, std::int64_t since) { return producer_.publish_if("t", {key, "v"}, since); }
  void watch(const KeyValue& view, std::string prefix = {}) {
    view.watch(std::move(prefix), [this](const sluice::KeyValueChange& change) {
      changes_.add(change.key + ":" + (change.before ? change.before->value : "") + ">" +
                   (change.after ? change.after->value : "") + " ");
    });
  }
  bool has_logged(std::string_view part) { return log_.take().find(part) != std::string::npos; }
  static std::string content(const KeyValue& view) {
    view.catch_up().get().value();
    std::string text;
    for (const sluice::KeyValueEntry& entry : view.entries()) text += entry.key + "=" + entry.value + " ";
    return text;
  }
  static std::string_view outcome(const auto& pending) {
    const auto result = pending.get();
    return result ? "done" : sluice::error_name(result.error().code);
  }

  Notes log_, changes_;
  sluice::testing::Broker broker_;
  sluice::Client first_ = connect(), second_ = connect();
  sluice::Admin admin_ = second_.admin();
  sluice::Producer producer_ = second_.producer();
};

TEST_F(KeyValueTest, CreatesACompactedTopicAndReadsItsOwnWrites) {
  const KeyValue view = open();
  EXPECT_EQ(*view.put("apple", "3").get(), 0);
  EXPECT_EQ(view.get("apple")->value, "3");
  EXPECT_TRUE(view.put("pear", "").get() && view.put("plum", "1").get() && view.remove("plum").get());
  EXPECT_FALSE(view.get("plum") || view.stale() || has_logged("not compacted"));
  EXPECT_EQ(view.entries("p").size(), 1U);
  EXPECT_EQ(second_.key_value("t").get()->get("pear")->revision, 1);
}

TEST_F(KeyValueTest, WritesOnlyAtTheExpectedRevision) {
  const KeyValue view = open(), other = *second_.key_value("t").get();
  const std::int64_t created = *view.put_if("a", "1", KeyValue::kAbsent).get();
  EXPECT_EQ(outcome(other.put_if("a", "x", KeyValue::kAbsent)), "conflict");
  const std::int64_t changed = *other.put_if("a", "2", created).get();
  EXPECT_EQ(outcome(view.remove_if("a", created)), "conflict");
  EXPECT_EQ(view.get("a")->value, "2");
  EXPECT_EQ(outcome(view.put_if("a", "x", changed + 100)), "conflict");
  EXPECT_EQ(outcome(view.remove_if("a", changed)), "done");
  EXPECT_EQ(outcome(other.put_if("a", "3", KeyValue::kAbsent)), "done");
}

TEST_F(KeyValueTest, WritesSeveralKeysOrNone) {
  const KeyValue view = open();
  EXPECT_EQ(*view.write_if({{"a", "1", KeyValue::kAbsent}, {"b", "2"}}).get(), 0);
  EXPECT_EQ(outcome(view.write_if({{"a", "x", 0}, {"b", "x", 0}})), "conflict");
  EXPECT_EQ(outcome(view.write_if({{"a", std::nullopt, 0}, {"b", "3", 1}})), "done");
  EXPECT_EQ(content(view), "b=3 ");
  EXPECT_EQ(first_.close().undelivered, 0U);
}

TEST_F(KeyValueTest, RepeatsAWriteAfterAFalseConflict) {
  const KeyValue view = open();
  broker_.stop();
  // Both wait with the position 0. The leader makes its table behind the first.
  view.put("a", "1").forget();
  const auto conditional = view.put_if("b", "2", KeyValue::kAbsent), same = view.put_if("a", "x", KeyValue::kAbsent);
  ASSERT_TRUE(broker_.start());
  EXPECT_EQ(outcome(conditional), "done");
  EXPECT_EQ(outcome(same), "conflict");
}

TEST_F(KeyValueTest, AConflictIsNoLostMessage) {
  const KeyValue view = open();
  broker_.stop();  // so the broker finds the conflict, and not the view
  view.put("a", "1").forget();
  const auto both = view.write_if({{"a", "x", KeyValue::kAbsent}, {"b", "x"}});
  ASSERT_TRUE(broker_.start());
  EXPECT_EQ(outcome(both), "conflict");
  EXPECT_EQ(outcome(publish_if("a", 0)), "conflict");
  EXPECT_EQ(first_.close().undelivered + second_.close().undelivered, 0U);
  EXPECT_FALSE(has_logged("not published"));
}

TEST_F(KeyValueTest, AWatchGetsTheEntriesAndThenEachChange) {
  const KeyValue view = open();
  ASSERT_TRUE(view.write_if({{"a", "1"}, {"b", "1"}}).get());
  watch(view, "a");
  for (const char* value : {"2", "3", "3"}) view.put("a", value).forget();
  ASSERT_TRUE(view.remove("absent").get());
  broker_.crash();
  ASSERT_TRUE(broker_.start() && view.remove("a").get());
  EXPECT_EQ(changes_.take(), "a:>1 a:1>2 a:2>3 a:3>3 a:3> ");
}

TEST_F(KeyValueTest, FollowsATopicThatIsDeletedAndCreatedAgain) {
  const KeyValue view = open();
  ASSERT_TRUE(view.write_if({{"a", "1"}, {"b", "1"}}).get());
  watch(view);
  ASSERT_TRUE(view.catch_up().get() && admin_.delete_topic("t").get());
  EXPECT_EQ(outcome(view.put_if("a", "x", 0)), "unknown_topic");
  create();
  publish({"c", "1"});
  EXPECT_EQ(content(view), "c=1 ");
  EXPECT_EQ(outcome(view.put_if("c", "2", 0)), "done");
  EXPECT_EQ(changes_.take(), "a:>1 b:>1 a:1> b:1> c:>1 c:1>2 ");
}

TEST_F(KeyValueTest, KeepsOneValueOfAKeyThatMovesToANewPartition) {
  const KeyValue view = open();
  publish({.key = "a", .value = "old", .timestamp_ms = 1'000});
  ASSERT_TRUE(admin_.grow_topic("t", 3).get());
  publish({.key = "a", .value = "new", .partition = 1, .timestamp_ms = 3'000});
  publish({.key = "a", .value = "between", .partition = 2, .timestamp_ms = 2'000});
  publish({.key = "b", .value = "1", .partition = 2});
  EXPECT_EQ(content(view), "a=new b=1 ");
  EXPECT_TRUE(has_logged("partitioner=murmur2_random"));
  EXPECT_EQ(outcome(view.write_if({{"a", "x"}, {"b", "x"}})), "invalid_argument");
  EXPECT_EQ(outcome(view.remove_if("a", 0)), "done");
  EXPECT_EQ(content(open()), "b=1 ");
}

TEST_F(KeyValueTest, ATombstoneHidesTheOlderValuesOfOtherPartitions) {
  const KeyValue view = open({.partitions = 3});
  for (const std::int32_t partition : {0, 1, 2}) {
    const std::string key = std::to_string(partition);
    publish({.key = key, .value = "old", .partition = partition, .timestamp_ms = 1'000});
    publish({.key = key, .partition = (partition + 1) % 3, .timestamp_ms = 2'000});
  }
  publish({.key = "late", .partition = 0, .timestamp_ms = 2'000});
  EXPECT_EQ(content(view), "");
  publish({.key = "late", .value = "old", .partition = 1, .timestamp_ms = 1'000});
  publish({.key = "0", .value = "new", .partition = 2, .timestamp_ms = 3'000});
  EXPECT_EQ(content(view) + content(open()), "0=new 0=new ");
  watch(view);
  EXPECT_EQ(outcome(view.put_if("0", "own", view.get("0")->revision)), "done");
  for (const char* key : {"1", "2"}) EXPECT_EQ(outcome(view.put_if(key, "own", KeyValue::kAbsent)), "done");
  EXPECT_EQ(changes_.take(), "0:>new 0:new>own 1:>own 2:>own ");
  EXPECT_EQ(content(open()), "0=own 1=own 2=own ");
}

TEST_F(KeyValueTest, TombstonesDoNotCountAsEntries) {
  const KeyValue view = open({.max_bytes = 1'000, .partitions = 2});
  publish({.key = "a", .value = "old", .partition = 0, .timestamp_ms = 1'000});
  publish({.key = "a", .partition = 1});
  EXPECT_EQ(content(view), "");
  for (int nth = 0; nth < 30; ++nth) publish({.key = std::to_string(nth) + std::string(100'000, 'k')});
  EXPECT_EQ(content(view), "");
}

TEST_F(KeyValueTest, TombstonesHideValuesEvenIfTheyDoNotFitIntoTheView) {
  ASSERT_TRUE(open({.partitions = 2}).close().get());
  for (const std::int32_t partition : {0, 1}) {
    const std::string key = std::to_string(partition);
    publish({.key = key, .value = "old", .partition = 1 - partition, .timestamp_ms = 1'000});
    publish({.key = key, .partition = partition});
  }
  publish({"kept", "1"});
  // The first round overfills the entries, and the second one the records that are staged.
  for (const int count : {8, 24}) {
    for (int nth = 0; nth < count; ++nth)
      publish({.key = std::string(900'000, 'k') + std::to_string(nth), .partition = nth % 2});
    EXPECT_EQ(open({.max_bytes = 1'000}).entries().size(), 1U) << count;
  }
}

TEST_F(KeyValueTest, WarnsOfATopicThatIsNotCompacted) {
  create();
  publish({"a", "1"});
  ASSERT_TRUE(admin_.delete_records({{{"t", 0}}}).get());
  const KeyValue view = open();
  publish({.value = "without a key"});
  EXPECT_EQ(content(view), "");
  EXPECT_TRUE(has_logged("cleanup.policy=compact"));
}

TEST_F(KeyValueTest, LosesTheKeysBelowTheStartOfTheLog) {
  create({{"cleanup.policy", "compact,delete"}});
  for (const char* key : {"a", "b", "a", "c"}) publish({key, "1"});
  const KeyValue view = open();
  watch(view);
  ASSERT_TRUE(view.catch_up().get() && admin_.delete_records({{{"t", 0}, 2}}).get());
  EXPECT_EQ(content(view), "a=1 c=1 ");
  ASSERT_TRUE(admin_.delete_records({{{"t", 0}, 3}}).get() && view.put("d", "1").get());
  EXPECT_FALSE(view.get("a")) << "without catch_up()";
  EXPECT_TRUE(changes_.take().starts_with("a:>1 b:>1 c:>1 b:1> "));
  EXPECT_EQ(outcome(view.put_if("b", "2", KeyValue::kAbsent)), "done");
}

TEST_F(KeyValueTest, EndsBeyondItsMemory) {
  const KeyValue view = open({.max_bytes = 1'000});
  for (int round = 0; round < 3; ++round) ASSERT_TRUE(view.put("a", std::string(600, 'v')).get());
  publish({"b", std::string(600, 'v')});
  EXPECT_EQ(outcome(view.catch_up()), "limit_reached");
  EXPECT_TRUE(view.stale() && view.failure() && view.get("a"));
  EXPECT_EQ(outcome(first_.key_value("t", {.max_bytes = 1'000})), "limit_reached");
  EXPECT_EQ(open({.max_bytes = 1'000, .prefix = "b"}).entries().size(), 1U);
}

TEST_F(KeyValueTest, LoadsALogThatIsLargerThanItsMemoryAndItsCredit) {
  create();
  const std::string value(100'000, 'v');
  for (int round = 0; round < 200; ++round) ASSERT_TRUE(producer_.send("t", {"a", value}));
  publish({"a", "last"});
  EXPECT_EQ(content(open({.max_bytes = 200'000})), "a=last ");
}

TEST_F(KeyValueTest, RefusesImpossibleCalls) {
  EXPECT_EQ(outcome(first_.key_value("t", {.create = false})), "unknown_topic");
  const KeyValue view = open({.prefix = "a"});
  for (const auto& call : {view.write_if({}), view.write_if({{"a", "1"}, {"a", "2"}}), view.put("b", "1"),
                           view.put_if("a", "1", -2), KeyValue().put("a", "1")})
    EXPECT_EQ(outcome(call), "invalid_argument");
  EXPECT_EQ(outcome(view.put_if("a", std::string(2U << 20, 'v'), KeyValue::kAbsent)), "too_large");
  EXPECT_EQ(outcome(view.put("a", "1")), "done");
}

TEST_F(KeyValueTest, WritesOutliveStopAndCloseWaitsForThem) {
  const KeyValue view = open();
  first_.stop();
  const auto last = view.put_if("a", "1", KeyValue::kAbsent);
  first_.close();
  EXPECT_EQ(outcome(last), "done");
  EXPECT_EQ(outcome(view.put("a", "2")), "closed");
  EXPECT_EQ(outcome(first_.key_value("t")), "closed");
  EXPECT_FALSE(view.failure());
}

TEST_F(KeyValueTest, AWriteWithoutAnAnswerHasAnUnknownOutcome) {
  const KeyValue view = open();
  broker_.crash();
  EXPECT_EQ(outcome(view.put("a", "1", 1ms)), "outcome_unknown");
  ASSERT_TRUE(broker_.start() && view.put("b", "1").get());
  EXPECT_EQ(content(view), "a=1 b=1 ");
}

TEST_F(KeyValueTest, AConflictDisturbsNoOtherMessageOfItsProducer) {
  create();
  const std::vector calls = {publish_if("a", 0),
                             producer_.publish("t", {"b", "v"}),
                             publish_if("b", 1),
                             producer_.publish("t", {"c", "v"}),
                             publish_if("a", 1),
                             publish_if("a", 99),
                             producer_.publish("t", {"c", "v"})};
  std::string outcomes;
  for (const auto& call : calls) outcomes.append(outcome(call)).append(" ");
  EXPECT_EQ(outcomes, "done done conflict done done offset_out_of_range done ");
  EXPECT_EQ(publish_if("c", 5).get()->offset, 5);
  EXPECT_EQ(producer_.statistics().retries, 0U);
}

TEST_F(KeyValueTest, AConditionNeedsAKeyAcksAndADisk) {
  create({{"storage", "memory"}});
  for (const auto& call : {publish_if("a", 0), producer_.publish_if("disk", {"a", "v"}, -1),
                           producer_.publish_if("disk", {.value = "v"}, 0),
                           first_.producer({.acks = sluice::Acks::leader}).publish_if("disk", {"a", "v"}, 0)})
    EXPECT_EQ(outcome(call), "invalid_argument");
  EXPECT_EQ(outcome(first_.key_value("t")), "invalid_argument");
}

}  // namespace
