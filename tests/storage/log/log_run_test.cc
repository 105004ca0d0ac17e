// Runs: batches that are durable in their segment before they are appended. shard_direct_writes_test.cc tests
// their promises in combination with a shard's journal.
#include <gtest/gtest.h>

#include <deque>

#include "tests/storage/log/log_machine.h"

namespace sluice::storage {
namespace {

LogOptions large_segments() {
  LogOptions options = LogMachine::small_segments();
  options.segment_bytes = 1U << 20;
  options.run_backlog_bytes = 20'000;
  return options;
}

/// Each batch has one record and its own entry, whose index is its offset plus one.
class LogRuns : public ::testing::Test {
 protected:
  static LogIndex entry_of(Offset offset) { return LogIndex(static_cast<std::uint64_t>(offset.value) + 1); }
  void announce(int count, std::size_t value_bytes = 3000, LeaderEpoch epoch = LeaderEpoch(1)) {
    for (int i = 0; i < count; ++i) {
      const Offset base = m.log->announced_end();
      announced.push_back(
          {base, base.next(), make_batch(base, {base.value}, value_bytes, Codec::none, epoch), {base.value}, 5});
      ASSERT_TRUE(m.log->announce(SharedBytes::copy_of(announced.back().bytes), entry_of(base), 5));
    }
  }
  Result<void> write(std::size_t most_bytes = 1U << 20) {
    return m.run<void>([&](auto done) { m.log->write_run(m.log->announced_end(), most_bytes, std::move(done)); });
  }
  void append_announced() {
    for (; !announced.empty(); announced.pop_front()) {
      m.journal.push_back(announced.front());
      m.log->append(SharedBytes::copy_of(announced.front().bytes), 5);
    }
  }
  void cancel(Offset from) {
    m.log->cancel_runs(entry_of(from));
    std::erase_if(announced, [from](const auto& batch) { return batch.base >= from; });
  }
  void append_directly(int count, std::size_t value_bytes = 3000) {
    announce(count, value_bytes);
    ASSERT_TRUE(write());
    append_announced();
  }
  /// The power fails. The journal has the appended batches, and the place of the last announced one.
  void crash_and_replay_run() {
    const LogMachine::Batch last = announced.back();
    const storage::Run run{entry_of(last.base), m.log->place_of(last.base), last.bytes.size(), last.next};
    announced.pop_back();
    m.store.crash(m.random);
    m.shut_down();
    m.boot();
    m.checkpoint ? m.log->open(*m.checkpoint) : m.log->create(Offset(0));
    m.log->expect_run(run);
    for (const auto& batch : m.journal)
      if (batch.base >= m.log->end_offset()) m.log->append(SharedBytes::copy_of(batch.bytes), batch.group_time_ms);
    append_announced();
    ASSERT_TRUE(m.spill());
    const BatchHeader header = *parse_batch_header(last.bytes);
    ASSERT_TRUE(m.log->append_run(run.place, {&header, 1}, 5));
    m.journal.push_back(last);
  }
  void check_files() {
    ASSERT_TRUE(m.spill());
    m.log->drop_tail();
    m.check_all(kNoLimit);
  }
  std::uint64_t spilled_bytes() const { return log_stats(*m.files).spilled_bytes; }
  std::size_t file_size(std::int64_t base) { return m.store.read_view(m.segment(base))->size(); }

  LogMachine m{1, large_segments()};
  std::deque<LogMachine::Batch> announced;
};

TEST_F(LogRuns, AreWrittenOnceAndContinueTheirSegment) {
  for (int i = 0; i < 10; ++i) append_directly(1 + i % 3, 200 + 1700 * static_cast<std::size_t>(i));
  check_files();
  EXPECT_EQ(spilled_bytes(), 0U);
  EXPECT_EQ(m.log->segments().size(), 1U);
  EXPECT_FALSE(m.log->needs_sync());
}

TEST_F(LogRuns, ASpillOfTheOldestBatchesLeavesTheLaterRunsInMemory) {
  for (int i = 0; i < 3; ++i) append_directly(1);
  ASSERT_TRUE(m.run<void>([&](auto done) { m.log->spill_oldest(std::move(done)); }));
  EXPECT_EQ(m.log->unspilled_batches(), 2U);
  append_directly(1);
  check_files();
  EXPECT_EQ(spilled_bytes(), 0U);
}

TEST_F(LogRuns, ReadersAndCheckpointsDoNotSeeThemBeforeTheyAreAppended) {
  announce(2);
  ASSERT_TRUE(write());
  m.take_checkpoint();
  EXPECT_EQ(*m.checkpoint, (LogState{Offset(0), Offset(0), {}}));
  EXPECT_TRUE(m.read(Offset(0))->batches.empty());
}

TEST_F(LogRuns, AWriteEndsAtItsLimitAndAtTheEndOfASegment) {
  m.log->set_segment_limits(10'000, 1'000);
  announce(5);
  for (const std::int64_t end : {2, 3, 5}) {
    ASSERT_TRUE(write(7'000));
    EXPECT_EQ(m.log->runs_end(), Offset(end));
  }
  EXPECT_EQ(m.log->place_of(Offset(3)), (RunPlace{Offset(3), 0, 5}));
  append_announced();
  check_files();
  EXPECT_EQ(m.log->segments().size(), 2U);
}

TEST_F(LogRuns, MakeTheBatchesBeforeThemInTheirSegmentDurable) {
  for (int life = 0; life < 20 && !HasFailure(); ++life) {
    m.append_many(3);
    ASSERT_TRUE(m.spill());
    m.append_many(2);
    announce(2);
    ASSERT_TRUE(write());
    crash_and_replay_run();
    EXPECT_EQ(spilled_bytes(), 0U);
    check_files();
    m.take_checkpoint();
  }
  EXPECT_EQ(m.log->segments().size(), 1U);
}

TEST_F(LogRuns, LeaveALongBacklogToTheSpill) {
  m.append_many(10, 3000);
  announce(1);
  ASSERT_TRUE(write());
  EXPECT_EQ(m.log->place_of(Offset(10)), (RunPlace{Offset(10), 0, 5}));
  crash_and_replay_run();
  check_files();
  EXPECT_EQ(m.log->segments().size(), 2U);
}

TEST_F(LogRuns, OtherBatchesTakeThePlaceOfCancelledOnes) {
  announce(3);
  ASSERT_TRUE(write());
  cancel(Offset(1));
  EXPECT_EQ(m.log->runs_end(), Offset(1));
  announce(2, 500, LeaderEpoch(2));
  ASSERT_TRUE(write());
  append_announced();
  check_files();
}

TEST_F(LogRuns, ASegmentOfCancelledBatchesIsRemoved) {
  append_directly(1);
  m.log->set_segment_limits(4'000, 10'000'000);
  announce(1);
  ASSERT_TRUE(write());
  ASSERT_TRUE(m.store.read_view(m.segment(1)));
  cancel(Offset(1));
  m.append_many(2, 20);
  check_files();
  EXPECT_FALSE(m.store.read_view(m.segment(1)));
}

TEST_F(LogRuns, AWriteWithoutSpaceLeavesNoFile) {
  m.store.inject({.op = sim::SimOp::write, .path_contains = ".log", .error = Errc::no_space, .times = 1});
  announce(1);
  EXPECT_EQ(write().error().code, Errc::no_space);
  EXPECT_FALSE(m.store.read_view(m.segment(0)));
  append_announced();
  check_files();
}

TEST_F(LogRuns, ACopyLeavesThemAsTheyAre) {
  append_directly(1);
  m.take_checkpoint();
  announce(1);
  ASSERT_TRUE(write());
  const RunPlace place = m.log->place_of(Offset(1));
  const std::vector<storage::Run> runs = m.log->runs();
  m.log->leave_runs();
  m.log->append(SharedBytes::take(make_batch(Offset(1), {1}, 700, Codec::none, LeaderEpoch(2))), 5);
  ASSERT_TRUE(m.spill());
  m.restart();  // the copy has failed
  for (const storage::Run& run : runs) m.log->expect_run(run);
  const BatchHeader header = *parse_batch_header(announced[0].bytes);
  ASSERT_TRUE(m.log->append_run(place, {&header, 1}, 5));
  m.journal.push_back(announced[0]);
  check_files();
}

TEST_F(LogRuns, ASegmentOfWhichMoreIsToComeIsNotGivenUp) {
  append_directly(2);
  announce(2);
  ASSERT_TRUE(write());
  m.advance_start(Offset(2));
  EXPECT_FALSE(m.log->end_runs());
  append_announced();
  check_files();
  m.advance_start(Offset(4));
  EXPECT_EQ(m.log->segments().size(), 1U);
  EXPECT_TRUE(m.log->end_runs());
  EXPECT_TRUE(m.log->segments().empty()) << "now nothing is to come";
}

TEST_F(LogRuns, SpaceThatWasAllocatedAheadIsGivenBack) {
  append_directly(2);
  EXPECT_GT(file_size(0), 4 * m.log->size_bytes());
  EXPECT_TRUE(m.log->end_runs());
  EXPECT_EQ(file_size(0), m.log->size_bytes());
  append_directly(2);
  check_files();
}

TEST_F(LogRuns, ARunThatDoesNotContinueTheLogIsRefused) {
  append_directly(2, 300);
  ASSERT_TRUE(m.spill());
  const BatchHeader header = *parse_batch_header(make_batch(Offset(2), {2}, 300));
  EXPECT_EQ(m.log->append_run({Offset(0), 17, 5}, {&header, 1}, 5).error().code, Errc::corrupt);
  EXPECT_EQ(m.log->append_run({Offset(0), 0, 5}, {&header, 1}, 5).error().code, Errc::corrupt);
}

}  // namespace
}  // namespace sluice::storage
