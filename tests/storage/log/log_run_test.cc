// Runs: batches that are durable in their segment before they are appended. shard_direct_writes_test.cc tests
// their promises in combination with a shard's journal.
#include <gtest/gtest.h>

#include "tests/storage/log/log_machine.h"

namespace sluice::storage {
namespace {

LogOptions large_segments() {
  LogOptions options = LogMachine::small_segments();
  options.segment_bytes = 1U << 20;
  options.run_segment_bytes = 1000;
  return options;
}

/// Consecutive batches of one record each, and their place in the log.
struct WrittenRun {
  RunPlace place;
  std::vector<BatchHeader> headers;
  std::vector<std::byte> bytes;
  AlignedBuffer buffer;
};

class LogRuns : public ::testing::Test {
 protected:
  LogRuns() : m(1, large_segments()) {
    EXPECT_TRUE(m.run<void>([&](auto done) { m.log->settle_for_run(std::move(done)); }));
  }

  /// Makes a run of `count` batches from `first` on. Also adds them to the machine's list of appended batches.
  WrittenRun make(Offset first, int count, std::size_t value_bytes, std::optional<RunPlace> place = {}) {
    WrittenRun run;
    for (int i = 0; i < count; ++i) {
      const auto batch = make_batch(first.plus(i), {first.value + i}, value_bytes);
      run.headers.push_back(*parse_batch_header(batch));
      run.bytes.insert(run.bytes.end(), batch.begin(), batch.end());
      m.journal.push_back({first.plus(i), first.plus(i + 1), batch, {first.value + i}, 5});
    }
    run.place = place ? *place : *m.log->place_run(first, run.bytes.size(), 5);
    run.buffer = AlignedBuffer((run.place.lead() + run.bytes.size() + 2 * kDiskBlock) / kDiskBlock * kDiskBlock);
    std::ranges::copy(run.bytes, run.buffer.span().subspan(run.place.lead()).begin());
    return run;
  }
  void write(WrittenRun& run, ByteSpan following, std::optional<Result<void>>& outcome) {
    m.log->write_run(run.place, run.buffer.span(), run.bytes.size(), following, {},
                     [&outcome](Result<void> result) { outcome = std::move(result); });
  }
  void write(WrittenRun& run) {
    std::optional<Result<void>> outcome;
    write(run, {}, outcome);
    while (!outcome && m.scheduler.run_next()) {
    }
    ASSERT_TRUE(outcome && *outcome) << outcome->error().message;
  }
  void append(const WrittenRun& run) { ASSERT_TRUE(m.log->append_run(run.place, run.headers, {}, 5)); }

  LogMachine m;
};

TEST_F(LogRuns, AreReadByteForByteAndContinueTheirSegment) {
  for (int i = 0; i < 10; ++i) {
    WrittenRun run = make(m.log->end_offset(), 1 + i % 3, 200 + 1700 * static_cast<std::size_t>(i));
    EXPECT_EQ(run.place.begins_segment(), i == 0);
    write(run);
    append(run);
  }
  m.check_all(kNoLimit);
  EXPECT_EQ(m.log->segments().size(), 1U);
  EXPECT_FALSE(m.log->needs_sync());
}

TEST_F(LogRuns, TheNextOneIsWrittenMeanwhileAndEndsBehind) {
  WrittenRun first = make(Offset(0), 2, 3000);
  RunPlace behind = first.place;
  behind.position = first.bytes.size();
  WrittenRun second = make(Offset(2), 3, 5000, behind);
  std::optional<Result<void>> first_ended, second_ended;
  write(first, second.bytes, first_ended);
  ASSERT_TRUE(m.log->ready_for_run());
  m.store.stall("00000.log", Nanos(0));
  write(second, {}, second_ended);
  EXPECT_FALSE(m.log->ready_for_run()) << "two are enough";
  while (!second_ended && m.scheduler.run_next()) EXPECT_TRUE(first_ended || !second_ended);
  ASSERT_TRUE(first_ended && *first_ended && second_ended && *second_ended);
  append(first);
  append(second);
  m.check_all(kNoLimit);
}

TEST_F(LogRuns, WithoutItsBeginningTheNextOneWaits) {
  WrittenRun first = make(Offset(0), 2, 3000);
  std::optional<Result<void>> ended;
  write(first, {}, ended);
  EXPECT_FALSE(m.log->ready_for_run());
  while (!ended && m.scheduler.run_next()) {
  }
  EXPECT_TRUE(m.log->ready_for_run());
}

TEST_F(LogRuns, WhatAStartExpectsIsNotCut) {
  for (const bool expected : {true, false}) {
    SCOPED_TRACE(expected);
    WrittenRun first = make(m.log->end_offset(), 2, 3000);
    write(first);
    append(first);
    m.take_checkpoint();
    WrittenRun second = make(m.log->end_offset(), 2, 3000);
    write(second);
    append(second);
    m.shut_down();
    m.store.kill();
    m.boot();
    m.log->open(*m.checkpoint);
    if (expected) m.log->expect_run(second.place.segment, second.place.position + second.bytes.size());
    EXPECT_TRUE(m.run<void>([&](auto done) { m.log->settle_for_run(std::move(done)); }));  // opens and uses the files
    append(second);
    const auto read = m.read(second.headers[0].base_offset);
    EXPECT_EQ(read.has_value(), expected) << "what a crash left is cut";
    if (expected) m.check_all(kNoLimit);
  }
}

TEST_F(LogRuns, ASegmentOfWhichMoreIsToComeIsNotGivenUp) {
  WrittenRun first = make(Offset(0), 2, 3000);
  write(first);
  append(first);
  WrittenRun second = make(Offset(2), 2, 3000);
  std::optional<Result<void>> ended;
  write(second, {}, ended);
  m.log->advance_start(Offset(2));
  EXPECT_EQ(m.log->segments().size(), 1U);
  while (!ended && m.scheduler.run_next()) {
  }
  append(second);
  const auto read = m.read(Offset(2));
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->batches.size(), 2U);
  m.log->advance_start(Offset(4));
  EXPECT_EQ(m.log->segments().size(), 1U) << "a place in it may have been given to one more";
  m.log->end_runs();
  EXPECT_TRUE(m.log->segments().empty()) << "now nothing is to come";
}

TEST_F(LogRuns, RoomThatWasTakenAheadIsGivenBack) {
  WrittenRun first = make(Offset(0), 2, 3000);
  write(first);
  append(first);
  EXPECT_GT(m.store.read_view(m.segment(0))->size(), first.bytes.size() + 100'000);
  m.log->end_runs();
  EXPECT_EQ(m.store.read_view(m.segment(0))->size(), first.bytes.size());
  WrittenRun second = make(Offset(2), 2, 3000);
  EXPECT_EQ(second.place.position, first.bytes.size());
  write(second);
  append(second);
  m.check_all(kNoLimit);
}

TEST_F(LogRuns, WhoHasThemNowAndThenDoesNotLeaveManySmallSegments) {
  m.log->end_runs();
  int begun = 0;
  for (int i = 0; i < 30; ++i) {
    m.append_many(1, 20);
    ASSERT_TRUE(m.spill());
    if (!m.log->takes_runs()) continue;
    ++begun;
    WrittenRun run = make(m.log->end_offset(), 1, 20);
    write(run);
    append(run);
  }
  EXPECT_GE(begun, 2);
  EXPECT_LE(begun, 10) << "of a thousand bytes on average";
  m.check_all(kNoLimit);
}

TEST_F(LogRuns, ARunThatDoesNotContinueTheLogIsRefused) {
  WrittenRun first = make(Offset(0), 2, 300);
  write(first);
  append(first);
  RunPlace wrong = first.place;
  wrong.position = 17;
  EXPECT_EQ(m.log->append_run(wrong, first.headers, {}, 5).error().code, Errc::corrupt);
  EXPECT_EQ(m.log->append_run(first.place, first.headers, {}, 5).error().code, Errc::corrupt);
}

}  // namespace
}  // namespace sluice::storage
