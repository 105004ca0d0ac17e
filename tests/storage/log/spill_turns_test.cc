#include "storage/log/spill_turns.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "storage/log/file_pool.h"
#include "tests/storage/log/log_machine.h"

namespace sluice::storage {
namespace {

struct Spills {
  void take(const std::string& name, std::size_t bytes) {
    turns->take(bytes, alive, [this, name](SpillTurns::Turn turn) {
      got += name;
      held.push_back(std::move(turn));
    });
  }
  void end(std::size_t nth = 0) {
    SpillTurns::Turn turn = std::move(held.at(nth));
    held.erase(held.begin() + static_cast<std::ptrdiff_t>(nth));
    turn.end();
  }
  std::shared_ptr<SpillTurns> turns = std::make_shared<SpillTurns>();
  std::shared_ptr<bool> alive = std::make_shared<bool>(true);
  std::string got;
  std::vector<SpillTurns::Turn> held;
};

TEST(SpillTurns, WithinTheBoundInTheirOrder) {
  Spills s;
  s.turns->set_bound(100);
  s.take("a", 60);
  s.take("b", 50);
  s.take("c", 10);  // small enough, but it does not overtake b
  EXPECT_EQ(s.got, "a");
  s.end();
  EXPECT_EQ(s.got, "abc");
  EXPECT_EQ(s.turns->bytes(), 60U);
  s.take("d", 40);
  EXPECT_EQ(s.got, "abcd");
}

TEST(SpillTurns, OneThatIsLargerGoesAlone) {
  Spills s;
  s.turns->set_bound(100);
  s.take("a", 500);
  s.take("b", 1);
  EXPECT_EQ(s.got, "a");
  s.end();
  EXPECT_EQ(s.got, "ab");
}

TEST(SpillTurns, AHigherBoundLetsMoreIn) {
  Spills s;
  s.turns->set_bound(10);
  for (const char* name : {"a", "b", "c"}) s.take(name, 10);
  EXPECT_EQ(s.got, "a");
  s.turns->set_bound(20);
  EXPECT_EQ(s.got, "ab");
  s.turns->set_bound(10);  // running spills continue
  s.end();
  EXPECT_EQ(s.got, "ab");
  s.end();
  EXPECT_EQ(s.got, "abc");
}

TEST(SpillTurns, WhoIsGoneIsLeftOut) {
  Spills s;
  s.turns->set_bound(10);
  s.take("a", 10);
  const auto others = std::exchange(s.alive, std::make_shared<bool>(true));
  s.take("b", 10);
  *others = false;
  s.turns->drop_dead();
  s.end();
  EXPECT_EQ(s.got, "ab");
  s.take("c", 10);
  *s.alive = false;
  s.end();
  EXPECT_EQ(s.got, "ab");
  EXPECT_EQ(s.turns->bytes(), 0U);
}

/// Logs with megabytes each are spilled at the same time. The device
/// never has more than the limit at once, and all spills finish.
TEST(SpillTurns, ManyLogsSpillWithinTheBound) {
  constexpr std::size_t kLogs = 6, kBound = 64U << 10;
  SeededRandom random{1};
  sim::SimScheduler scheduler;
  sim::SimStore store(1);
  sim::SimClock clock(scheduler, 1);
  store.make_durable_dirs("data/group-1");
  sim::SimDisk disk(store, clock, random);
  const auto files = make_file_pool(disk, 16);
  std::vector<std::unique_ptr<PartitionLog>> logs;
  std::size_t bytes = 0, spilled = 0;
  for (std::size_t nth = 0; nth < kLogs; ++nth) {
    logs.push_back(std::make_unique<PartitionLog>(files, "data/group-1/" + std::to_string(nth), LogOptions{}));
    logs.back()->create(Offset(0));
    for (std::int64_t offset = 0; offset < 40; ++offset) {
      const auto batch = make_batch(Offset(offset), {1}, 20'000);
      logs.back()->append(SharedBytes::copy_of(batch), 1);
      bytes += batch.size();
    }
  }
  bound_spills(*files, kBound);
  for (auto& log : logs)
    log->spill([&](const Result<void>& result) {
      EXPECT_TRUE(result);
      ++spilled;
    });
  std::size_t most = 0;
  do most = std::max(most, log_stats(*files).spilling_bytes);
  while (scheduler.run_next());
  EXPECT_EQ(spilled, kLogs);
  EXPECT_EQ(log_stats(*files).spilled_bytes, bytes);
  EXPECT_GT(most, kBound / 2);
  EXPECT_LE(most, kBound);
  EXPECT_EQ(log_stats(*files).spilling_bytes, 0U);
}

TEST(SpillTurns, ASpillLeavesLaterRecordsUnlessItIsAskedAgain) {
  for (const bool again : {false, true}) {
    LogMachine m;
    m.append_many(2);
    ASSERT_TRUE(m.run<void>([&](auto done) {
      m.log->spill(std::move(done));
      m.append_many(3);
      if (again) m.log->spill([](const Result<void>&) {});
    }));
    EXPECT_EQ(m.log->unspilled_batches(), again ? 0U : 3U);
  }
}

TEST(SpillTurns, TheSmallRestOfALargeSpillBypassesThePageCacheToo) {
  LogMachine m(1, LogOptions{});
  bound_spills(*m.files, 64U << 10);
  m.append_many(4, 20'000);
  ASSERT_TRUE(m.spill());
  EXPECT_EQ(log_stats(*m.files).spill_writes, 2U);
  EXPECT_EQ(m.files->unsynced_files(), 0U);
}

}  // namespace
}  // namespace sluice::storage
