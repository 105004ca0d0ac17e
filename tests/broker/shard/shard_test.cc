#include "broker/shard/shard.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

using Strings = std::vector<std::string>;
using Producer = TestProducer;

TEST(Shard, TakesAppliesAndReadsBack) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  EXPECT_EQ(m.produce("a")->base_offset, Offset(0));
  EXPECT_EQ(m.produce("b")->base_offset, Offset(1));
  EXPECT_EQ(m.values(), (Strings{"a", "b"}));
}

TEST(Shard, ManyInOneTurnShareAnEntryAndKeepTheirOrder) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  const LogIndex before = m.replica().applied_index();
  std::vector<ShardMachine::Answer> answers;
  Strings expected;
  for (int i = 0; i < 50; ++i) {
    expected.push_back("record " + std::to_string(i));
    answers.push_back(m.send(expected.back()));
  }
  m.run_until([&] { return answers.back()->has_value(); });
  for (int i = 0; i < 50; ++i) EXPECT_EQ((**answers[static_cast<std::size_t>(i)])->base_offset, Offset(i));
  EXPECT_EQ(m.replica().applied_index(), before.next());
  EXPECT_EQ(m.values(), expected);
}

TEST(Shard, ASmallAppendDoesNotWaitForAllThatAnotherPartitionBrings) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create({}, 0);
  m.create({}, 1);
  std::vector<ShardMachine::Answer> large;
  for (int i = 0; i < 12; ++i) large.push_back(m.send(std::string(50'000, 'x')));
  const auto small = m.send("small", {}, false, 1);
  m.run_until([&] { return small->has_value(); });
  ASSERT_TRUE(**small);
  EXPECT_LE(std::ranges::count_if(large, [](const auto& answer) { return answer->has_value(); }), 2);
  m.run_until([&] { return large.back()->has_value(); });
  for (std::size_t i = 0; i < large.size(); ++i) EXPECT_EQ((**large[i])->base_offset, Offset(static_cast<int>(i)));
}

TEST(Shard, ATurnTakesNoMoreThanTheJournalCanBeginToWriteHoweverManyGroupsBringMuch) {
  ShardMachine m;
  m.groups.clear();
  for (std::uint32_t group = 0; group < 8; ++group) m.groups.emplace_back(group);
  ASSERT_TRUE(m.start());
  m.run();
  std::size_t sent = 0, answered = 0;
  for (const RaftGroupId group : m.groups) {
    std::optional<Result<std::uint64_t>> made;
    const PartitionId id = m.partition(static_cast<int>(group.value));
    m.shard().replica(group)->submit(CreatePartitionCommand{id, LeaderEpoch(0), {}},
                                     [&](Result<std::uint64_t> result) { made = std::move(result); });
    m.run_until([&] { return made.has_value(); });
  }
  std::vector<ShardMachine::Answer> answers;
  for (const RaftGroupId group : m.groups) {
    for (int i = 0; i < 2; ++i) {
      answers.push_back(m.send(std::string(50'000, 'x'), {}, false, static_cast<int>(group.value), group));
      sent += 50'000;
    }
  }
  std::size_t queued = m.shard().report().queued_bytes;
  EXPECT_GE(queued, sent);
  while (queued > 0 && !m.fatal_error) {
    ASSERT_TRUE(m.scheduler.run_next());
    const std::size_t left = m.shard().report().queued_bytes;
    EXPECT_LE(queued - left, 4 * 51'000U) << "a flush of one batch each: two under way, one waiting, one being filled";
    queued = left;
  }
  m.run_until([&] {
    answered = static_cast<std::size_t>(std::ranges::count_if(answers, [](auto& each) { return each->has_value(); }));
    return answered == answers.size();
  });
  for (const auto& answer : answers) EXPECT_TRUE(**answer);
}

/// Some devices serve one write after the other. A small append then waits for the spill's write, however large it is.
TEST(Shard, WhereSomebodyWaitsForTheJournalSpillsWriteLittleAtOnce) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  for (int nth = 0; nth < 8; ++nth) m.create({}, nth);
  m.run();
  const auto bound = [&] { return m.shard().report().logs.spilling_bound_bytes; };
  const std::size_t alone = bound();
  std::vector<ShardMachine::Answer> answers;
  std::size_t most = 0;
  for (int nth = 0; nth < 200; ++nth) answers.push_back(m.send(std::string(10'000, 'x'), {}, false, nth % 8));
  m.run_until([&] {
    if (m.shard().report().logs.spilling_bytes > 0) EXPECT_LT(bound(), alone);
    most = std::max(most, m.shard().report().logs.spilling_bytes);
    return std::ranges::all_of(answers, [](const auto& answer) { return answer->has_value(); });
  });
  EXPECT_GT(most, 0U);
  EXPECT_LE(most, 512U << 10);
  m.run();
  ASSERT_TRUE(m.replica().ready());
  m.checkpoint();
  EXPECT_EQ(bound(), alone) << "nobody waits any more";
}

TEST(Shard, BesideSingleRecordsSpillsAreSmall) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  m.run();
  const auto answer = m.send("a");
  m.run_until([&] { return answer->has_value(); });
  EXPECT_EQ(m.shard().report().logs.spilling_bound_bytes, 64U << 10);
}

TEST(Shard, NothingIsAcknowledgedBeforeItsSync) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  m.run();
  m.store.stall("journal", std::chrono::seconds(5));
  const auto all = m.send("a");
  const auto leader = m.send("b", {}, true);
  m.run(std::chrono::seconds(1));
  EXPECT_FALSE(all->has_value());
  EXPECT_FALSE(leader->has_value());
  EXPECT_TRUE(m.values().empty()) << "what is not committed is not shown";
  m.store.stall("journal", Nanos(0));
  m.run_until([&] { return all->has_value() && leader->has_value(); });
  EXPECT_TRUE(**all);
  EXPECT_TRUE(**leader);
}

TEST(Shard, AcknowledgedRecordsSurvivePowerLoss) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    ShardMachine m(seed);
    ASSERT_TRUE(m.start());
    m.create();
    Strings kept;
    for (int life = 0; life < 3; ++life) {
      for (int i = 0; i < 20; ++i) {
        kept.push_back(std::to_string(life) + "/" + std::to_string(i) + std::string(3000, 'x'));
        ASSERT_TRUE(m.produce(kept.back()));
        if (i == 10 && m.random.one_in(2)) m.checkpoint();
      }
      ASSERT_TRUE(m.crash());
      ASSERT_EQ(m.values(), kept);
    }
  }
}

TEST(Shard, ARetryIsAnsweredWithTheFirstOffset) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  const Producer producer{ProducerId(5), 0};
  EXPECT_EQ(m.produce("a", producer)->base_offset, Offset(0));
  EXPECT_EQ(m.produce("a", producer)->base_offset, Offset(0));
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.produce("a", producer)->base_offset, Offset(0));
  EXPECT_EQ(m.values(), Strings{"a"});
  EXPECT_EQ(m.produce("c", {ProducerId(5), 2}).error().code, Errc::out_of_order_sequence);
}

TEST(Shard, ADuplicateOfWhatIsPendingSharesItsOutcome) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  const Producer producer{ProducerId(5), 0};
  const auto first = m.send("a", producer);
  const auto same_turn = m.send("a", producer);
  m.store.stall("journal", std::chrono::seconds(1));
  m.run();
  const auto later_turn = m.send("a", producer);
  m.run();
  EXPECT_FALSE(first->has_value() || same_turn->has_value() || later_turn->has_value());
  m.store.stall("journal", Nanos(0));
  m.run_until([&] { return first->has_value() && same_turn->has_value() && later_turn->has_value(); });
  for (const auto& answer : {first, same_turn, later_turn}) EXPECT_EQ((**answer)->base_offset, Offset(0));
  EXPECT_EQ(m.values(), Strings{"a"});
}

TEST(Shard, ADuplicateOfWhatDiesGetsTheSameError) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  m.store.fail_next(sim::SimOp::write, "journal");
  const Producer producer{ProducerId(5), 0};
  const auto first = m.send("a", producer);
  const auto duplicate = m.send("a", producer);
  m.run();
  ASSERT_TRUE(m.fatal_error);
  ASSERT_TRUE(first->has_value() && duplicate->has_value());
  EXPECT_FALSE(**first);
  EXPECT_EQ((**first).error().code, (**duplicate).error().code);
  EXPECT_EQ(m.send("b")->value().error().code, Errc::not_leader) << "nothing is taken after a failed write";
}

TEST(Shard, AnAppendBehindADeleteIsRefusedNotFatal) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  bool deleted = false;
  m.replica().submit(DeletePartitionCommand{m.partition()},
                     [&](const Result<std::uint64_t>& r) { deleted = r.has_value(); });
  const auto behind = m.send("late");
  m.run_until([&] { return behind->has_value(); });
  EXPECT_TRUE(deleted);
  EXPECT_EQ((**behind).error().code, Errc::unknown_topic);
  EXPECT_FALSE(m.fatal_error);
}

TEST(Shard, AFullDiskRefusesProducingAndRecoversByItself) {
  ShardMachine m;
  m.store.set_capacity(8U << 20);
  ASSERT_TRUE(m.start());
  m.create();
  ASSERT_TRUE(m.produce("before"));
  m.store.set_capacity(m.store.used_bytes() + (100U << 10));
  m.run(std::chrono::seconds(2));
  EXPECT_TRUE(m.shard().disk_full());
  EXPECT_EQ(m.values(), Strings{"before"}) << "reads go on";
  EXPECT_TRUE(m.command(AdvanceStartCommand{m.partition(), Offset(1)})) << "control commands go on";
  m.store.set_capacity(16U << 20);
  m.run(std::chrono::seconds(3));
  EXPECT_FALSE(m.shard().disk_full());
  EXPECT_TRUE(m.produce("after"));
  EXPECT_FALSE(m.fatal_error);
}

TEST(Shard, AJournalThatCheckpointsDoNotEmptyTakesCommandsStillAndLosesNothing) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  m.store.stall("group-1/checkpoint", std::chrono::seconds(60));
  std::vector<ShardMachine::Answer> answers;
  for (int i = 0; i < 80; ++i) answers.push_back(m.send(std::to_string(i) + std::string(50'000, 'j')));
  m.run(std::chrono::seconds(5));
  const auto kept = [&] {
    return std::ranges::count_if(answers, [](const auto& answer) { return answer->has_value(); });
  };
  const auto before = kept();
  EXPECT_GT(before, 20);
  EXPECT_LT(before, 60) << "what does not fit waits";
  const ShardReport full = m.shard().report();
  EXPECT_GT(full.journal_used_bytes, full.journal_capacity_bytes / 2);
  EXPECT_LT(full.journal_used_bytes, full.journal_capacity_bytes);
  m.create({}, 1);
  EXPECT_TRUE(m.replica().find(ShardMachine::partition(1)) != nullptr) << "the last of it is for commands";
  EXPECT_EQ(kept(), before);
  m.store.stall("group-1/checkpoint", Nanos(0));
  m.run_until([&] { return kept() == 80; });
  for (int i = 0; i < 80; ++i) ASSERT_TRUE(**answers[static_cast<std::size_t>(i)]) << i;
  EXPECT_EQ(m.values().size(), 80U);
  EXPECT_FALSE(m.fatal_error);
}

TEST(Shard, AWriteThatNeverEndsEndsTheNode) {
  for (const int stall_s : {12, 120}) {  // of the write, and of its sync
    ShardMachine m;
    ASSERT_TRUE(m.start());
    m.create();
    m.store.stall("journal", std::chrono::seconds(stall_s));
    const auto answer = m.send("late");
    m.run(std::chrono::seconds(20));
    EXPECT_FALSE(m.fatal_error);
    m.run(std::chrono::seconds(20));
    EXPECT_EQ(m.fatal_error.has_value(), stall_s > 30);
    if (m.fatal_error) {
      EXPECT_NE(m.fatal_error->message.find("does not answer"), std::string::npos) << m.fatal_error->message;
      EXPECT_TRUE(answer->has_value() && !**answer) << "nothing is acknowledged";
    } else {
      m.run_until([&] { return answer->has_value(); });
      EXPECT_TRUE(**answer);
    }
  }
}

TEST(Shard, TailsOfManyPartitionsNeverStarveTheJournalOfBuffers) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  constexpr int kPartitions = 100;  // each would keep a flush buffer of its own: more than there are
  for (int i = 0; i < kPartitions; ++i) m.create({}, i);
  for (int round = 0; round < 2; ++round)
    for (int i = 0; i < kPartitions; ++i)
      ASSERT_TRUE(m.produce(std::string(60'000, 'w'), {}, i)) << "round " << round << " partition " << i;
}

// A retry opens a flush and writes nothing to it; the memory that a quiet shard frees was that flush's.
TEST(Shard, ARetryThenQuietThenAWrite) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  for (int nth = 0; nth < 40; ++nth) {
    ASSERT_TRUE(m.produce("a", {ProducerId(5), nth}));
    ASSERT_TRUE(m.produce("a", {ProducerId(5), nth}));
    m.run(std::chrono::seconds(30));
  }
}

TEST(Shard, ACommandThatFindsNoBufferHasThemFreed) {
  ShardMachine m;
  m.journal_bytes = 8U << 20;  // no checkpoint frees them
  ASSERT_TRUE(m.start());
  m.create();
  constexpr int kFlushes = 600;  // of a block each: twice the buffers
  for (int i = 1; i < kFlushes; ++i) {
    const SteadyTime before = m.scheduler.now();
    if (i % 7 == 0)
      ASSERT_TRUE(m.produce("a"));  // too little to be spilled, and it keeps the buffer that it shares with commands
    else
      m.create({}, i);
    ASSERT_LT(m.scheduler.now() - before, std::chrono::seconds(1)) << "flush " << i;
  }
}

TEST(Shard, DrainLeavesNothingForTheJournal) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  ASSERT_TRUE(m.produce("a"));
  bool drained = false;
  m.shard().drain([&] { drained = true; });
  m.run_until([&] { return drained; });
  EXPECT_EQ(m.replica().entries_since_checkpoint(), 0U);
  m.store.kill();
  m.end();
  ASSERT_TRUE(m.start());
  EXPECT_EQ(m.values(), Strings{"a"});
}

TEST(Shard, TableWritesAreConditionalAndSurvive) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  std::optional<Result<std::uint64_t>> first, second;
  const auto write = [&](std::string value, std::optional<std::uint64_t> expected, auto& answer) {
    m.shard()
        .replica(kControllerGroup)
        ->submit(WriteTableCommand{std::string(kClusterTable), {{"k", std::move(value), expected}}},
                 [&](Result<std::uint64_t> result) { answer = std::move(result); });
    m.run_until([&] { return answer.has_value(); });
  };
  write("one", 0, first);
  write("two", 0, second);
  ASSERT_TRUE(*first);
  EXPECT_EQ(second->error().code, Errc::conflict);
  EXPECT_EQ(m.rows["k"], "one");
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.shard().replica(kControllerGroup)->table(kClusterTable)->find("k")->value, "one");
}

TEST(Shard, ATablesFeedTellsEveryWriteOnceWhateverIsLost) {
  ShardMachine m(7);
  ASSERT_TRUE(m.start());
  const PartitionId feed = table_feed_partition(kClusterTable);
  for (int life = 0; life < 4; ++life) {
    for (int nth = 0; nth < 20; ++nth) {
      std::optional<Result<std::uint64_t>> answer;
      const std::string key = "k" + std::to_string(m.random.below(5));
      auto value = m.random.below(4) == 0 ? std::nullopt : std::optional(std::to_string(life * 100 + nth));
      m.shard()
          .replica(kControllerGroup)
          ->submit(WriteTableCommand{std::string(kClusterTable), {{key, std::move(value), std::nullopt}}},
                   [&](Result<std::uint64_t> result) { answer = std::move(result); });
      m.run_until([&] { return answer.has_value(); });
      ASSERT_TRUE(*answer);
    }
    // Some lives go on from a checkpoint and some from the journal alone.
    if (life % 2 == 0) m.checkpoint(kControllerGroup);
    ASSERT_TRUE(m.crash());
    const auto records = m.records(feed, kControllerGroup);
    EXPECT_EQ(records.size(), 20U * (static_cast<std::size_t>(life) + 1));
    std::map<std::string, std::string> map;
    for (const auto& [key, value] : records) value ? map[key] = *value : (map.erase(key), std::string());
    std::map<std::string, std::string> rows;
    for (const auto& [key, row] : m.shard().replica(kControllerGroup)->table(kClusterTable)->rows())
      rows[key] = row.value;
    EXPECT_EQ(map, rows);
  }
}

TEST(Shard, NobodyAppendsToATablesFeed) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  std::optional<Result<AppendResult>> answer;
  const SharedBytes bytes = SharedBytes::take(ShardMachine::batch("forged"));
  m.shard()
      .replica(kControllerGroup)
      ->append({table_feed_partition(kClusterTable), *parse_batch_header(bytes), bytes, false,
                [&](Result<AppendResult> result) { answer = std::move(result); }});
  m.run_until([&] { return answer.has_value(); });
  EXPECT_EQ(answer->error().code, Errc::invalid_topic);
}

TEST(Shard, AGroupWithMuchToWriteCostsAnotherAboutAFlush) {
  ShardMachine m;
  constexpr RaftGroupId kSmall{2};
  m.groups.push_back(kSmall);
  ASSERT_TRUE(m.start());
  m.create();
  std::optional<Result<std::uint64_t>> made;
  m.shard().replica(kSmall)->submit(CreatePartitionCommand{m.partition(1), LeaderEpoch(0), {}},
                                    [&](Result<std::uint64_t> result) { made = std::move(result); });
  m.run_until([&] { return made.has_value(); });
  for (int turn = 0; turn < 9; ++turn) {  // whichever group a turn begins with
    std::vector<ShardMachine::Answer> much;
    for (int i = 0; i < 30; ++i) much.push_back(m.send(std::string(30'000, 'x')));
    const auto little = m.send("small", {}, false, 1, kSmall);
    m.run_until([&] { return little->has_value(); });
    ASSERT_TRUE(**little);
    const auto answered = std::ranges::count_if(much, [](const auto& answer) { return answer->has_value(); });
    EXPECT_LE(answered, 8) << "a flush takes two of them";
    m.run_until([&] { return much.back()->has_value(); });
    for (const auto& answer : much) EXPECT_TRUE(**answer);
    m.run(std::chrono::microseconds(turn));
  }
}

}  // namespace
}  // namespace sluice::broker
