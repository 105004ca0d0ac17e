// Appends that go straight to their segments: what a partition has much of. Random histories with power loss, and the
// turns of fate that those seldom meet.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/broker/shard/shard_machine.h"
#include "tests/sim/seeds/asked_seeds.h"

namespace sluice::broker {
namespace {

DirectWriteOptions small_direct_writes() {
  return {.least_bytes = 8U << 10, .most_bytes = 24U << 10, .least_batch_bytes = 1, .least_stretch_bytes = 1};
}

/// Values of some kilobytes that tell their number.
std::string value_of(int number, std::size_t bytes) {
  std::string value = std::to_string(number) + ":";
  value.resize(std::max(value.size(), bytes), static_cast<char>('a' + number % 26));
  return value;
}
int number_of(const std::string& value) { return std::atoi(value.c_str()); }

std::uint64_t run_bytes(ShardMachine& m) { return m.shard().report().logs.run_bytes; }

TEST(ShardRuns, WhatIsMuchIsWrittenOnceAndSurvives) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  ASSERT_TRUE(m.start());
  m.create();
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 60; ++i) answers.push_back(m.send(value_of(i, 5000)));
  m.run_until([&] { return std::ranges::all_of(answers, [](const auto& answer) { return answer->has_value(); }); });
  const ShardReport report = m.shard().report();
  EXPECT_GT(report.logs.run_bytes, 50U * 5000);
  EXPECT_LT(report.journal.bytes, 100U << 10) << "the journal says only where they lie";
  for (int i = 0; i < 60; ++i) {
    ASSERT_TRUE(**answers[static_cast<std::size_t>(i)]) << i;
    EXPECT_EQ((**answers[static_cast<std::size_t>(i)])->base_offset, Offset(i));
  }
  for (int life = 0; life < 2; ++life) {
    const auto values = m.values();
    ASSERT_EQ(values.size(), 60U);
    for (int i = 0; i < 60; ++i) EXPECT_EQ(values[static_cast<std::size_t>(i)], value_of(i, 5000));
    ASSERT_TRUE(m.crash());
  }
}

TEST(ShardRuns, ASlowStreamOfLargeBatchesIsWrittenOnceOnlyBesideSmallOnes) {
  ShardMachine m;
  m.direct_writes = {.least_bytes = 64U << 10, .most_bytes = 24U << 10, .least_stretch_bytes = 1};
  ASSERT_TRUE(m.start());
  m.create();
  m.create({}, 1);
  const auto direct_of_20 = [&](int every_ms, bool with_small) {
    const std::uint64_t before = run_bytes(m);
    for (int nth = 0; nth < 20; ++nth) {
      if (with_small) m.send("small", {}, false, 1);
      m.send(value_of(nth, 8192));
      m.run(std::chrono::milliseconds(every_ms));
    }
    m.run(std::chrono::seconds(1));
    return (run_bytes(m) - before) / 8192;
  };
  EXPECT_GE(direct_of_20(10, true), 18U);
  EXPECT_EQ(direct_of_20(10, false), 0U);
  EXPECT_EQ(direct_of_20(50, true), 0U);
}

TEST(ShardRuns, ManyPartitionsWithOneBatchEachAreWrittenOnce) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  m.direct_writes.least_stretch_bytes = 4000;
  ASSERT_TRUE(m.start());
  constexpr int kPartitions = 30, kRounds = 3;
  for (int nth = 0; nth < kPartitions; ++nth) m.create({}, nth);
  for (int round = 0; round < kRounds; ++round) {
    for (int nth = 0; nth < kPartitions; ++nth) m.send(value_of(round, nth == 0 ? 100 : 5000), {}, false, nth);
    m.run();
  }
  m.checkpoint();
  const storage::LogStats logs = m.shard().report().logs;
  EXPECT_EQ(logs.spilled_bytes, m.replica().find(ShardMachine::partition(0))->log->size_bytes())
      << "only the small ones";
  EXPECT_EQ(logs.run_writes, std::uint64_t{kPartitions - 1} * kRounds);
  ASSERT_TRUE(m.crash());
  for (int nth = 0; nth < kPartitions; ++nth) EXPECT_EQ(m.values(nth).size(), std::size_t{kRounds});
}

TEST(ShardRuns, SpaceAheadIsReturnedLaterWhileOthersProduce) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  m.direct_writes.least_stretch_bytes = 4000;
  ASSERT_TRUE(m.start());
  m.create();
  m.create({}, 1);
  const auto has_space_ahead = [&] {
    const std::string path = m.files("-0/00000000000000000000.log").at(0);
    return m.store.read_view(path)->size() > m.replica().find(ShardMachine::partition())->log->size_bytes();
  };
  const auto trickle = [&](int seconds) {
    for (int nth = 0; nth < 2 * seconds; ++nth) {
      ASSERT_TRUE(m.produce("small", {}, 1));
      m.run(std::chrono::milliseconds(500));
    }
  };
  ASSERT_TRUE(m.produce(value_of(0, 20'000)));
  trickle(30);
  EXPECT_TRUE(has_space_ahead());
  trickle(35);
  EXPECT_FALSE(has_space_ahead());
  ASSERT_TRUE(m.produce(value_of(1, 20'000)));
  m.run(std::chrono::seconds(3));
  EXPECT_FALSE(has_space_ahead());
}

TEST(ShardRuns, AReplayIsNeededUntilACheckpointCoversThem) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  ASSERT_TRUE(m.start());
  m.create();
  EXPECT_FALSE(m.shard().replays_runs());
  ASSERT_TRUE(m.produce(value_of(0, 20'000)));
  EXPECT_TRUE(m.shard().replays_runs());
  ASSERT_TRUE(m.crash());
  EXPECT_TRUE(m.shard().replays_runs());
  m.checkpoint();
  EXPECT_FALSE(m.shard().replays_runs());
}

TEST(ShardRuns, ReadersAtTheTailFindTheLastOnesInMemory) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  m.tail_bytes = 1000;
  ASSERT_TRUE(m.start());
  m.create();
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 12; ++i) answers.push_back(m.send(value_of(i, 5000)));
  m.run_until([&] { return std::ranges::all_of(answers, [](const auto& answer) { return answer->has_value(); }); });
  ASSERT_FALSE(m.fatal_error) << m.fatal_error->message;
  for (const auto& answer : answers) ASSERT_TRUE(**answer) << (**answer).error().message;
  ASSERT_EQ(run_bytes(m), m.replica().find(ShardMachine::partition())->log->size_bytes()) << "all were runs";
  std::optional<Result<ReadResult>> read;  // at once, or it was not from memory
  m.replica().read(ShardMachine::partition(), (**answers.back())->base_offset, 1U << 20,
                   [&](Result<ReadResult> result) { read = std::move(result); });
  ASSERT_TRUE(read) << "it is read from the segment";
  ASSERT_TRUE(*read) << read->error().message;
  EXPECT_EQ((*read)->batches.size(), 1U);
  EXPECT_EQ(m.shard().report().logs.segment_reads, 0U);
}

TEST(ShardRuns, SmallBatchesAndLittleDataGoThroughTheJournal) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  m.direct_writes.least_batch_bytes = 1000;
  ASSERT_TRUE(m.start());
  m.create();
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 200; ++i) answers.push_back(m.send(value_of(i, 100)));
  answers.push_back(m.send(value_of(200, 3000), {}, false, 0));
  m.run_until([&] { return answers.back()->has_value(); });
  EXPECT_EQ(run_bytes(m), 0U);
}

TEST(ShardRuns, WhatComesInTheMeantimeKeepsItsOrder) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  ASSERT_TRUE(m.start());
  m.create();
  m.create({}, 1);
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 400; ++i) {  // now and then a burst, else a trickle
    answers.push_back(m.send(value_of(i, i % 100 < 30 ? 4000 : 50)));
    if (i % 7 == 0) answers.push_back(m.send("other", {}, i % 2 == 0, 1));
    if (i % 5 == 0) m.run(std::chrono::microseconds(200));
  }
  m.run_until([&] { return std::ranges::all_of(answers, [](const auto& answer) { return answer->has_value(); }); });
  EXPECT_GT(run_bytes(m), 0U);
  const auto values = m.values();
  ASSERT_EQ(values.size(), 400U);
  for (int i = 0; i < 400; ++i) EXPECT_EQ(number_of(values[static_cast<std::size_t>(i)]), i);
}

TEST(ShardRuns, ARetryOfWhatIsBeingWrittenSharesItsFate) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  ASSERT_TRUE(m.start());
  m.create();
  m.store.stall("group-1/", std::chrono::seconds(1));
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 20; ++i) answers.push_back(m.send(value_of(i, 4000), {ProducerId(5), i}));
  m.run(std::chrono::milliseconds(100));
  EXPECT_EQ(run_bytes(m), 0U) << "it is under way";
  for (int i = 0; i < 5; ++i) answers.push_back(m.send(value_of(15 + i, 4000), {ProducerId(5), 15 + i}));
  m.store.stall("group-1/", Nanos(0));
  m.run_until([&] { return std::ranges::all_of(answers, [](const auto& answer) { return answer->has_value(); }); });
  for (int i = 0; i < 5; ++i) EXPECT_EQ((**answers[static_cast<std::size_t>(20 + i)])->base_offset, Offset(15 + i));
  EXPECT_EQ(m.values().size(), 20U);
}

TEST(ShardRuns, ADeletedPartitionAnswersWhatWaited) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  ASSERT_TRUE(m.start());
  m.create();
  m.store.stall("group-1/", std::chrono::milliseconds(20));
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 40; ++i) answers.push_back(m.send(value_of(i, 4000)));
  m.run(std::chrono::milliseconds(30));
  ASSERT_TRUE(m.command(DeletePartitionCommand{ShardMachine::partition()}));
  m.store.stall("group-1/", Nanos(0));
  m.run_until([&] { return std::ranges::all_of(answers, [](const auto& answer) { return answer->has_value(); }); });
  m.run(std::chrono::seconds(1));
  EXPECT_FALSE(m.fatal_error);
  EXPECT_FALSE(**answers.back());
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.replica().find(ShardMachine::partition()), nullptr);
}

TEST(ShardRuns, TheJournalTakesWhatFindsNoSpaceInASegment) {
  ShardMachine m;
  m.direct_writes = small_direct_writes();
  ASSERT_TRUE(m.start());
  m.create();
  m.store.inject({.op = sim::SimOp::write, .path_contains = "group-1/", .error = Errc::no_space, .times = 3});
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 60; ++i) {
    answers.push_back(m.send(value_of(i, 5000)));
    if (i % 10 == 9) m.run(std::chrono::seconds(2));
  }
  m.run_until([&] { return std::ranges::all_of(answers, [](const auto& answer) { return answer->has_value(); }); });
  EXPECT_FALSE(m.fatal_error);
  EXPECT_GT(run_bytes(m), 0U);
  const auto values = m.values();
  ASSERT_EQ(values.size(), 60U);
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.values(), values);
}

/// Nothing acknowledged is lost, nothing is doubled, all is in order; power fails at any time, and records are deleted,
/// up to the end too. What several partitions write waits for what the others write.
void run_history(std::uint64_t seed) {
  SCOPED_TRACE("seed " + std::to_string(seed));
  ShardMachine m(seed);
  SeededRandom random(seed * 31 + 7);
  m.direct_writes = small_direct_writes();
  m.direct_writes.least_bytes = 1 + random.below(30'000);
  m.direct_writes.most_bytes = 1 + random.below(60'000);
  m.direct_writes.least_stretch_bytes = random.below(12'000);
  m.run_backlog_bytes = random.below(100'000);
  ASSERT_TRUE(m.start());
  TopicSettings settings;
  settings.segment_bytes = 20'000 + random.below(300'000);
  struct Sent {
    int number = 0;
    ShardMachine::Answer answer;
  };
  struct Log {
    int next = 0;
    std::vector<Sent> sent;
    std::map<int, Offset> acknowledged;
  };
  std::vector<Log> logs(1 + random.below(5));
  for (std::size_t nth = 0; nth < logs.size(); ++nth) m.create(settings, static_cast<int>(nth));
  const auto partition = [&](std::size_t nth) {
    return m.replica().find(ShardMachine::partition(static_cast<int>(nth)));
  };
  for (int step = 0; step < 60 && !m.fatal_error && !testing::Test::HasFailure(); ++step) {
    for (std::size_t nth = 0; nth < logs.size(); ++nth) {
      const std::uint64_t burst = random.below(12);
      const std::size_t largest = random.one_in(2) ? 9000 : 700;
      for (std::uint64_t i = 0; i < burst; ++i, ++logs[nth].next)
        logs[nth].sent.push_back({logs[nth].next, m.send(value_of(logs[nth].next, 1 + random.below(largest)), {},
                                                         random.one_in(4), static_cast<int>(nth))});
    }
    m.run(std::chrono::microseconds(random.below(3000)));
    for (Log& log : logs) {
      for (const Sent& one : log.sent)
        if (one.answer->has_value() && **one.answer) log.acknowledged[one.number] = (**one.answer)->base_offset;
      std::erase_if(log.sent, [](const Sent& one) { return one.answer->has_value(); });
    }
    if (random.one_in(4)) {
      const std::size_t nth = random.below(logs.size());
      const Offset start = partition(nth)->state.start_offset(), end = partition(nth)->state.end_offset();
      const Offset to(start.value +
                      static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(end.value - start.value) + 1)));
      m.replica().submit(
          AdvanceStartCommand{ShardMachine::partition(static_cast<int>(nth)), random.one_in(2) ? end : to},
          [](const Result<std::uint64_t>&) {});
    }
    if (random.one_in(10)) m.shard().checkpoint(ShardMachine::kGroup);
    if (!random.one_in(8)) continue;
    for (Log& log : logs) log.sent.clear();  // nobody learns what became of them
    ASSERT_TRUE(m.crash());
    for (std::size_t nth = 0; nth < logs.size() && !m.fatal_error; ++nth) {
      std::vector<int> kept;
      for (const std::string& value : m.values(static_cast<int>(nth))) kept.push_back(number_of(value));
      ASSERT_TRUE(std::ranges::is_sorted(kept, std::less_equal{})) << "out of order, or twice";
      for (const auto& [number, offset] : logs[nth].acknowledged)
        if (offset >= partition(nth)->state.start_offset())
          ASSERT_TRUE(std::ranges::binary_search(kept, number)) << number << " was acknowledged";
    }
  }
  EXPECT_FALSE(m.fatal_error) << m.fatal_error->message;
}

TEST(ShardRuns, HistoriesWithPowerLossKeepWhatWasAcknowledged) {
  for (const std::uint64_t seed : sim::asked_seeds(150)) {
    run_history(seed);
    if (HasFailure()) return;
  }
}

}  // namespace
}  // namespace sluice::broker
