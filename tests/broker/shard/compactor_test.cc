// When a shard compacts, and how a replica copies a partition whose tombstones are gone.
#include "protocol/platform/compaction_request.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

struct Compacting : ::testing::Test {
  using Seconds = std::chrono::seconds;
  using Values = std::vector<std::string>;

  void create(const CompactionSettings& compaction) {
    ASSERT_TRUE(m.start());
    TopicSettings settings;
    settings.cleanup = CleanupPolicy::compacts;
    settings.compaction = compaction;
    m.create(settings);
  }
  void put(std::string_view key, std::optional<std::string_view> value, int partition = 0) {
    BatchBuilder builder({});
    builder.add(m.clock().wall().count(), as_bytes(key), value ? std::optional(as_bytes(*value)) : std::nullopt);
    const SharedBytes bytes = SharedBytes::take(builder.build());
    bool stored = false;
    m.replica().append({ShardMachine::partition(partition), *parse_batch_header(bytes), bytes, false,
                        [&stored](const Result<AppendResult>& result) { stored = result.has_value(); }});
    m.run_until([&] { return stored; });
  }
  Values after(Seconds time) {
    m.run(time);
    return m.values();
  }
  ShardCounters counters() { return m.shard().report().counters; }

  /// The follower copies the group. It is told that the group has its own members.
  void copy_to(ShardMachine& follower) {
    m.checkpoint();
    Checkpoint offered = m.checkpointed().value();
    offered.snapshot.configuration = follower.members;
    const SharedBytes file = SharedBytes::take(encode_checkpoint(offered));
    const CopyAnswer whole{offered.snapshot.last_index, static_cast<std::int64_t>(file.size()), {file}};
    const auto ask = [this, &follower, whole](NodeId, CopyQuestion question, CopyAnswered done) {
      std::optional<CopyAnswer> answer;
      question.max_bytes = 1;
      m.shard().answer(question,
                       [&](const Result<CopyAnswer>& given) { answer = question.partition ? given.value() : whole; });
      m.run_until([&] { return answer.has_value(); });
      follower.clock().call_after(Nanos(1), [done = std::move(done), answer]() mutable { done(*answer); });
    };
    follower.shard().connect_peers([](RaftGroupId, const RaftMessage&) {}, ask);
    RaftMessage offer;
    offer.kind = RaftMessage::Kind::install_snapshot;
    offer.from = NodeId(2);
    offer.to = NodeId(1);
    offer.term = Term(9);
    offer.snapshot = offered.snapshot;
    follower.shard().receive(ShardMachine::kGroup, offer);
    follower.run_until([&] { return follower.replica().checkpoint_index() == whole.checkpoint; });
  }

  struct Machine : ShardMachine {
    void check_tombstones(const PartitionId&, Offset, TombstonesChecked done) override {
      done(can_read_topic ? std::optional(KeptTombstones()) : std::nullopt);
    }
    bool can_read_topic = true;
  };
  Machine m;
};

TEST_F(Compacting, AQuietTopicLosesItsTombstonesAlsoAfterARestart) {
  create({.delete_retention_ms = 60'000, .max_lag_ms = 10'000});
  put("a", "1");
  put("a", {});
  put("b", "2");
  EXPECT_EQ(after(Seconds(9)), (Values{"1", "(null)", "2"}));
  EXPECT_EQ(after(Seconds(20)), (Values{"(null)", "2"}));
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(after(Seconds(35)), (Values{"(null)", "2"}));
  EXPECT_EQ(after(Seconds(20)), (Values{"2"}));
  const std::uint64_t passes = counters().compaction_passes;
  m.run(Seconds(100));
  EXPECT_EQ(counters().compaction_passes, passes);
  EXPECT_EQ(m.files(ShardMachine::partition().text()).size(), 2U);
}

TEST_F(Compacting, APurgeThatWaitsForItsTopicIsReported) {
  m.can_read_topic = false;
  create({.delete_retention_ms = 1'000, .max_lag_ms = 10'000});
  put("a", {});
  put("b", "2");
  m.run(Seconds(50));
  EXPECT_EQ(m.shard().report().failing_compactions, 0U);
  EXPECT_EQ(after(Seconds(70)), (Values{"(null)", "2"}));
  EXPECT_EQ(m.shard().report().failing_compactions, 1U);
  m.can_read_topic = true;
  EXPECT_EQ(after(Seconds(20)), (Values{"2"}));
  EXPECT_EQ(m.shard().report().failing_compactions, 0U);
}

TEST_F(Compacting, APassDuringAWrongClockDoesNotShortenTheLifeOfTombstones) {
  create({.delete_retention_ms = 60'000, .max_lag_ms = 600'000});
  put("a", "1");
  put("a", {});
  put("b", "2");
  m.clock().set_wall_skew(-std::chrono::hours(1));
  put(kCompactNowKey, {});
  EXPECT_EQ(after(Seconds(5)).front(), "(null)");
  m.clock().set_wall_skew(Millis(0));
  EXPECT_EQ(after(Seconds(50)).front(), "(null)");
  EXPECT_EQ(after(Seconds(40)).front(), "2");
}

TEST_F(Compacting, ARestartDoesNotConfirmTheTimeOfAWrongClock) {
  create({.delete_retention_ms = 60'000, .max_lag_ms = 600'000});
  put("a", "1");
  put("a", {});
  put("b", "2");
  m.run(Seconds(2));
  m.clock().set_wall_skew(-std::chrono::hours(1));
  put(kCompactNowKey, {});
  EXPECT_EQ(after(Seconds(5)).front(), "(null)");
  m.checkpoint();
  ASSERT_TRUE(m.crash());
  m.clock().set_wall_skew(Millis(0));
  EXPECT_EQ(after(Seconds(50)).front(), "(null)");
  EXPECT_EQ(after(Seconds(40)).front(), "2");
}

TEST_F(Compacting, TinyTombstonesWaitForTheLagOrForARequest) {
  create({.max_lag_ms = 600'000});
  const std::string large(2'000, 'x');
  for (const char* key : {"a", "b"}) put(key, large);
  m.run(Seconds(610));
  put("a", {});
  EXPECT_EQ(std::ranges::count(after(Seconds(590)), large), 2);
  EXPECT_EQ(std::ranges::count(after(Seconds(20)), large), 1);
  put("b", {});
  put(kCompactNowKey, {});
  EXPECT_EQ(std::ranges::count(after(Seconds(4)), large), 0);
  const std::uint64_t passes = counters().compaction_passes;
  put("c", "1");
  m.run(Seconds(60));
  EXPECT_EQ(counters().compaction_passes, passes) << "a request counts once";
}

TEST_F(Compacting, ARequestOutlastsARestartAndCountsOnce) {
  create({.max_lag_ms = 600'000});
  put("a", "1");
  put("a", {});
  put("kept", std::string(2'000, 'x'));
  put(kCompactNowKey, {});
  put("last", "1");  // the last batch stays dirty, so it must be a small share and no request
  m.checkpoint();
  ASSERT_EQ(counters().compaction_passes, 0U);
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(after(Seconds(20)).front(), "(null)");
  put("b", "2");
  m.checkpoint();
  ASSERT_TRUE(m.crash());
  m.run(Seconds(20));
  EXPECT_EQ(counters().compaction_passes, 0U);
}

TEST_F(Compacting, ATopicWithoutALimitForItsLagTakesNoRequest) {
  create({});
  put(kCompactNowKey, {});
  m.run(Seconds(30));
  EXPECT_EQ(counters().compaction_passes, 0U);
}

TEST_F(Compacting, YoungRecordsAndASmallDirtyPartWait) {
  create({.min_lag_ms = 30'000, .roll_ms = 1});
  for (const char* value : {"1", "2"}) put("a", value);
  put("b", "3");
  EXPECT_EQ(after(Seconds(29)), (Values{"1", "2", "3"}));
  EXPECT_EQ(after(Seconds(3)), (Values{"2", "3"}));
  put("a", "4");
  EXPECT_EQ(after(Seconds(60)), (Values{"2", "3", "4"}));
  for (const char* value : {"5", "6", "7"}) put("a", value);
  EXPECT_EQ(after(Seconds(60)), (Values{"3", "7"}));
}

TEST_F(Compacting, TinySegmentsAreSealedByTime) {
  create(with_defaults({}, {{"cleanup.policy", "compact"}, {"segment.bytes", "200"}}).compaction);
  for (const char* value : {"1", "2"}) put("a", value);
  EXPECT_EQ(after(Seconds(10)), (Values{"2"}));
}

TEST_F(Compacting, ManyPartitionsTakeTurnsAndThenRest) {
  constexpr int kPartitions = 150;
  ASSERT_TRUE(m.start());
  for (int nth = 0; nth < kPartitions; ++nth) {
    m.create(with_defaults({}, {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "5000"}}), nth);
    for (const char* value : {"1", "2"}) put("a", value, nth);
  }
  m.run(Seconds(40));
  for (int nth = 0; nth < kPartitions; ++nth) EXPECT_EQ(m.values(nth), (Values{"2"})) << nth;
  const ShardCounters before = counters();
  m.run(Seconds(60));
  EXPECT_EQ(counters().compaction_passes, before.compaction_passes);
  EXPECT_EQ(counters().checkpoints, before.checkpoints);
}

TEST_F(Compacting, AFailedPassIsTriedAgain) {
  create({.max_lag_ms = 1});
  for (const char* value : {"1", "2"}) put("a", value);
  m.store.fail_next(sim::SimOp::sync, ".1.log");
  m.run_until([&] { return m.shard().report().failing_compactions == 1; });
  EXPECT_EQ(after(Seconds(3)), (Values{"2"}));
  EXPECT_EQ(m.shard().report().failing_compactions, 0U);
  EXPECT_TRUE(m.files(".1.log").empty());
}

TEST_F(Compacting, DirectWritesAreReplayedAfterAPass) {
  m.direct_writes = {.least_bytes = 1, .most_bytes = 32U << 10, .least_batch_bytes = 1, .least_stretch_bytes = 1};
  create({.max_lag_ms = 1});
  for (int round = 0; round < 60; ++round) {
    const std::string value = std::to_string(round) + std::string(5000, 'x');
    put("a", value);
    m.run(Millis(m.random.below(4000)));
    ASSERT_TRUE(!m.random.one_in(4) || m.crash());
    ASSERT_EQ(m.values().back(), value);
  }
  EXPECT_EQ(after(Seconds(20)).size(), 1U);
}

TEST_F(Compacting, AReplicaThatHasMissedAPurgeCopiesFromTheStart) {
  ShardMachine follower;
  for (std::int32_t id = 1; id <= 3; ++id)
    follower.members.push_back({NodeId(id), "node-" + std::to_string(id), ServerRole::voter});
  follower.waits_until_ready = false;
  ASSERT_TRUE(follower.start());
  create({.delete_retention_ms = 0, .max_lag_ms = 1});
  put("a", "1");
  put("b", "2");
  copy_to(follower);
  put("a", {});
  put("c", "3");
  EXPECT_EQ(after(Seconds(50)), (Values{"2", "(null)", "3"})) << "a source purges nothing for a minute";
  EXPECT_EQ(after(Seconds(20)), (Values{"2", "3"}));
  copy_to(follower);
  EXPECT_EQ(follower.shard().report().counters.whole_copies, 1U);
  const storage::LogState copied = follower.checkpointed().value().partitions.at(0).log;
  EXPECT_EQ(copied.compaction.purged_below, Offset(3));
  EXPECT_GT(copied.segments.at(0).generation, 0U);
  EXPECT_EQ(copied.segments.at(0).size_bytes, m.replica().find(ShardMachine::partition())->size_bytes());
}

}  // namespace
}  // namespace sluice::broker
