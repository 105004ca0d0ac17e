// The latest records of a coordinators' topic survive whatever happens to the shard.
#include "broker/core/topics/coordinator_topics.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

using Rows = std::map<std::string, std::string>;

PartitionId groups_partition(std::int32_t index = 0) {
  return {*coordinator_topic_id(kGroupsTopic), PartitionIndex(index)};
}

Rows rows_of(ShardMachine& m) {
  Rows rows;
  const Partition* const partition = m.replica().find(groups_partition());
  if (partition == nullptr || !partition->latest) return {{"", "(none)"}};
  partition->latest->for_each("", "", [&](std::string_view key, const LatestRecord& record) {
    rows[std::string(key)] = record.value;
    return true;
  });
  return rows;
}

/// Writes a record and waits until it is applied.
void put(ShardMachine& m, const std::string& key, const std::optional<std::string>& value) {
  BatchBuilder builder({});
  builder.add(1000, as_bytes(key), value ? std::optional(as_bytes(*value)) : std::nullopt);
  const SharedBytes bytes = SharedBytes::take(builder.build());
  bool done = false;
  m.replica().append(
      {groups_partition(), *parse_batch_header(bytes), bytes, false, [&](const Result<AppendResult>& result) {
         EXPECT_TRUE(result) << result.error().message;
         done = true;
       }});
  m.run_until([&] { return done; });
}

TEST(ShardLatestRecords, AreTheSameAfterCrashesSpillsAndCheckpoints) {
  std::uint64_t checkpoints = 0;
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    ShardMachine m(seed);
    ASSERT_TRUE(m.start());
    TopicSettings settings = coordinator_topic_settings();
    settings.segment_bytes = 16U << 10;
    settings.retention_bytes = 32 << 10;  // the log forgets most of it
    ASSERT_TRUE(m.command(CreatePartitionCommand{groups_partition(), LeaderEpoch(0), settings}));
    Rows expected;
    for (int step = 0; step < 150; ++step) {
      const std::string key = "key" + std::to_string(m.random.below(12));
      if (m.random.one_in(5)) {
        put(m, key, std::nullopt);
        expected.erase(key);
      } else {
        expected[key] = std::string(m.random.below(2000), static_cast<char>('a' + m.random.below(26)));
        put(m, key, expected[key]);
      }
      if (m.random.one_in(20)) checkpoints += m.shard().checkpoint(ShardMachine::kGroup) ? 1 : 0;
      if (m.random.one_in(40)) ASSERT_TRUE(m.crash());
      ASSERT_EQ(rows_of(m), expected);
    }
    m.checkpoint();
    ASSERT_TRUE(m.crash());
    ASSERT_EQ(rows_of(m), expected);
  }
  EXPECT_GT(checkpoints, 50U);
}

TEST(ShardLatestRecords, OrdinaryPartitionsHaveNone) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  EXPECT_EQ(m.replica().find(ShardMachine::partition())->latest, nullptr);
}

}  // namespace
}  // namespace sluice::broker
