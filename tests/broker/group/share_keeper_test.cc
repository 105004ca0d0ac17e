// A partition with a share, on a simulated disk whose files are measured after every event.
#include <gtest/gtest.h>

#include <algorithm>

#include "broker/core/topics/telemetry_share.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

struct ShareMachine : ShardMachine {
  using ShardMachine::ShardMachine;

  static TopicSettings share(std::uint64_t retention_bytes) {
    TopicSettings settings;
    settings.given = kTelemetryBit;
    set_share(settings, retention_bytes);
    return settings;
  }
  void resize(std::uint64_t retention_bytes) {
    ASSERT_TRUE(command(AlterPartitionCommand{partition(), share(retention_bytes)}));
  }
  std::uint64_t on_disk() const {
    std::uint64_t bytes = 0;
    for (const std::string& path : files(partition().text()))
      bytes += (store.read_view(path)->size() + 4095) / 4096 * 4096;
    return bytes;
  }
};

TEST(Shares, AFloodStaysWithinItsShareAndInOrderThroughPowerFailures) {
  constexpr std::uint64_t kKeptBytes = 128U << 10;
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    SCOPED_TRACE(seed);
    ShareMachine m(seed);
    ASSERT_TRUE(m.start());
    m.create(ShareMachine::share(kKeptBytes));
    std::uint64_t most = 0;
    for (int life = 0; life < 3; ++life) {
      const Offset first = m.replica().find(ShareMachine::partition())->state.end_offset();
      std::vector<ShardMachine::Answer> answers(50);
      for (auto& answer : answers)
        answer = m.send(std::string(m.random.below(m.random.one_in(8) ? 100'000 : 20'000), 'x'), {}, seed % 2 == 0);
      const std::size_t last = 25 + m.random.below(25);
      m.run_until([&] {
        most = std::max(most, m.on_disk());
        return answers[last]->has_value();
      });
      for (std::size_t nth = 0; nth <= last; ++nth)
        ASSERT_EQ(answers[nth]->value().value().base_offset, first.plus(static_cast<std::int64_t>(nth)));
      ASSERT_TRUE(m.crash());
    }
    EXPECT_LE(most, share_for(kKeptBytes));
    EXPECT_GT(most, kKeptBytes);
  }
}

TEST(Shares, ASmallerShareFreesALargeSegmentWithoutAnyWrite) {
  ShareMachine m;
  ASSERT_TRUE(m.start());
  m.create(ShareMachine::share(64U << 20));
  for (int nth = 0; nth < 8; ++nth) ASSERT_TRUE(m.produce(std::string(50'000, 'x')));
  m.checkpoint();
  m.resize(50'000);
  m.run(std::chrono::milliseconds(200));
  EXPECT_EQ(m.on_disk(), 0U);
  EXPECT_EQ(m.produce(std::string(100'000, 'x')).error().code, Errc::too_large);
  EXPECT_TRUE(m.produce("small"));
}

TEST(Shares, ABatchWaitsForItsShareForALimitedTimeAndAlone) {
  ShareMachine m;
  ASSERT_TRUE(m.start());
  m.create(ShareMachine::share(0));
  m.create({}, 1);
  EXPECT_EQ(m.produce("early").error().code, Errc::no_space);
  const auto waiting = m.send("first");
  EXPECT_TRUE(m.produce("order", {}, 1));
  EXPECT_FALSE(waiting->has_value());
  m.resize(100'000);
  EXPECT_TRUE(m.produce("second"));
  EXPECT_EQ(m.values(), (std::vector<std::string>{"first", "second"}));
}

TEST(Shares, ADeletionAnswersTheBatchesThatWait) {
  ShareMachine m;
  ASSERT_TRUE(m.start());
  m.create(ShareMachine::share(0));
  const auto waiting = m.send("line");
  ASSERT_TRUE(m.command(DeletePartitionCommand{ShareMachine::partition()}));
  m.run();
  EXPECT_EQ(waiting->value().error().code, Errc::unknown_topic);
}

}  // namespace
}  // namespace sluice::broker
