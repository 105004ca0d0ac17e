// A shard on a disk with little space or none: it keeps serving, and deletes the files that it does not need.
#include "protocol/base/byte_sizes.h"
#include "protocol/base/log.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

using std::chrono::milliseconds, std::chrono::seconds;
using Strings = std::vector<std::string>;

const std::string kRecord(60'000, 'w');

TopicSettings bounded(std::int64_t bytes) {
  TopicSettings settings;
  settings.retention_bytes = bytes;
  settings.segment_bytes = 250'000;
  return settings;
}

std::uint64_t journal_bytes(ShardMachine& m) {
  std::uint64_t bytes = 0;
  for (const std::string& path : m.files(".wal")) bytes += m.store.read_view(path)->size();
  return bytes;
}

/// The journal was asked to be larger than the disk.
TEST(ShardSpace, BoundedTopicsAreWrittenForeverOnASmallDisk) {
  ShardMachine m;
  m.journal_bytes = 32 * kMiB;
  m.store.set_capacity(8 * kMiB);
  ASSERT_TRUE(m.start());
  m.create(bounded(500'000));
  for (int i = 0; i < 600; ++i) {
    ASSERT_TRUE(m.produce(kRecord)) << i;
    if (i % 10 == 0) {
      m.replica().expire({.clock_trusted = true});
      m.run(milliseconds(200));
    }
  }
  EXPECT_LE(journal_bytes(m), 2 * kMiB);
  ASSERT_TRUE(m.crash());
  EXPECT_GE(m.values().size(), 8U);
}

TEST(ShardSpace, TheJournalGivesFilesBackWhenSomebodyElseFillsTheDisk) {
  ShardMachine m;
  m.journal_bytes = 16 * kMiB;
  m.store.set_capacity(200 * kMiB);
  ASSERT_TRUE(m.start());
  m.create();
  for (int i = 0; i < 120; ++i) ASSERT_TRUE(m.produce(kRecord));
  m.run(seconds(30));
  const std::uint64_t before = journal_bytes(m);
  EXPECT_GT(before, 4 * kMiB);
  m.store.set_capacity(m.store.used_bytes() + 300'000);
  m.run(seconds(30));
  EXPECT_LT(journal_bytes(m), kMiB) << "nobody needs any of it";
  EXPECT_FALSE(m.shard().disk_full());
  ASSERT_TRUE(m.produce("after"));
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.values().size(), 121U);
  EXPECT_EQ(m.values().back(), "after");
}

TEST(ShardSpace, RemovalsOfObjectsHaveALimitedAllowanceWithoutRoom) {
  ShardMachine m;
  m.store.set_capacity(200 * kMiB);
  ASSERT_TRUE(m.start());
  m.create();
  const auto takes = [&m](bool removes_objects) {
    const auto taken = std::make_shared<std::optional<bool>>();
    const SharedBytes bytes = SharedBytes::take(ShardMachine::batch(kRecord));
    AppendRequest request{ShardMachine::partition(), *parse_batch_header(bytes), bytes, false,
                          [taken](const Result<AppendResult>& result) { *taken = result.has_value(); }};
    request.removes_objects = removes_objects;
    m.replica().produce(std::move(request));
    m.run_until([&] { return taken->has_value(); });
    return taken->value_or(false);
  };
  for (int round = 0; round < 2; ++round) {
    m.replica().set_voters_room(VotersRoom::lacking);
    EXPECT_FALSE(takes(false));
    int count = 0;
    while (count < 100 && takes(true)) ++count;
    EXPECT_EQ(count, 70) << "4 MiB";
    m.replica().set_voters_room(VotersRoom::enough);
    EXPECT_TRUE(takes(false));
  }
  m.run(seconds(30));
  m.store.set_capacity(m.store.used_bytes() / 2);
  m.run(seconds(5));
  EXPECT_FALSE(takes(true)) << "an exhausted disk keeps its reserve";
}

/// With records that the full disk had no room for.
TEST(ShardSpace, ATopicThatIsCutToItsEndGivesItsSpaceBack) {
  for (const bool idle : {false, true}) {
    ShardMachine m;
    m.store.set_capacity(40 * kMiB);
    ASSERT_TRUE(m.start());
    m.create(bounded(-1));
    std::int64_t sent = 0;
    for (; sent < 50; ++sent) ASSERT_TRUE(m.produce(kRecord));
    if (idle) m.run(seconds(30));
    for (int i = 0; i < 10; ++i) {  // somebody else takes what the journal gives back
      m.store.set_capacity(m.store.used_bytes() + 100'000);
      m.run(seconds(1));
    }
    ASSERT_TRUE(m.shard().disk_full());
    ASSERT_FALSE(m.files("0000-0/").empty());
    ASSERT_TRUE(m.command(AdvanceStartCommand{ShardMachine::partition(), Offset(sent)}));
    m.run(seconds(10));
    EXPECT_EQ(m.files("0000-0/"), Strings{});
    EXPECT_FALSE(m.shard().disk_full());
    ASSERT_TRUE(m.produce("after"));
    ASSERT_TRUE(m.crash());
    EXPECT_EQ(m.values(), Strings{"after"});
  }
}

/// The start moves while a spill holds the files: no entry comes behind that.
TEST(ShardSpace, FilesGoThoughNothingElseHappens) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create(bounded(-1));
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(m.produce(kRecord));
  m.store.stall("0000-0/", seconds(15));
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(m.produce(kRecord));
  m.run(milliseconds(100));
  ASSERT_TRUE(m.command(AdvanceStartCommand{ShardMachine::partition(), Offset(8)}));
  m.store.stall("0000-0/", Nanos(0));
  m.run(seconds(60));
  EXPECT_EQ(m.files("0000-0/"), Strings{});
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.values(), Strings{});
}

TEST(ShardSpace, WhatHasNoSpaceIsTriedOnceASecondAndAStopDoesNotWaitForIt) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  ASSERT_TRUE(m.produce("a"));
  m.store.inject({.op = sim::SimOp::open,
                  .path_contains = "checkpoint-",
                  .error = Errc::no_space,
                  .times = sim::SimFault::kAlways});
  m.run(seconds(60));
  const auto tried = m.shard().report().counters.checkpoints_without_space;
  EXPECT_GE(tried, 45U);
  EXPECT_LE(tried, 61U);
  EXPECT_TRUE(m.shard().disk_full());
  EXPECT_EQ(m.values(), Strings{"a"});
  bool drained = false;
  m.shard().drain([&] { drained = true; });
  m.run(seconds(3));
  EXPECT_TRUE(drained);
}

TEST(ShardSpace, AFullDiskRefusesProducersButNotTheBrokersOwnBatches) {
  ShardMachine m;
  ASSERT_TRUE(m.start());
  m.create();
  ASSERT_TRUE(m.produce("a"));
  m.store.inject({.op = sim::SimOp::open,
                  .path_contains = "checkpoint-",
                  .error = Errc::no_space,
                  .times = sim::SimFault::kAlways});
  m.run(seconds(30));
  ASSERT_TRUE(m.shard().disk_full());
  const SharedBytes batch = SharedBytes::take(ShardMachine::batch("refused", {}));
  std::optional<Errc> refusal;
  m.replica().produce({ShardMachine::partition(), *parse_batch_header(batch), batch, false,
                       [&](const Result<AppendResult>& result) { refusal = result ? Errc{} : result.error().code; }});
  EXPECT_TRUE(m.produce("appended"));
  EXPECT_EQ(refusal, Errc::no_space);
  EXPECT_EQ(m.values(), (Strings{"a", "appended"}));
}

TEST(ShardSpace, ProducersAreToldThatTheJournalsOwnDiskIsFull) {
  ShardMachine m;
  m.journal_directory = "journal-disk/shard-0";
  ASSERT_TRUE(m.start());
  m.create();
  ASSERT_TRUE(m.produce("before", {ProducerId(5), 0}));
  const auto fault = m.store.inject(
      {.op = sim::SimOp::write, .path_contains = ".wal", .error = Errc::no_space, .times = sim::SimFault::kAlways});
  const auto waits = m.send("waits", {ProducerId(5), 1});
  m.run(seconds(7));
  ASSERT_TRUE(waits->has_value());
  EXPECT_EQ((**waits).error().code, Errc::no_space);
  EXPECT_TRUE(m.shard().disk_full());
  EXPECT_EQ(m.produce("later").error().code, Errc::no_space);
  EXPECT_EQ(m.values(), Strings{"before"}) << "reads go on";
  m.run(seconds(60));
  EXPECT_TRUE(m.shard().disk_full()) << "as long as it lasts";
  m.store.clear_fault(fault);
  m.run(seconds(4));
  EXPECT_FALSE(m.shard().disk_full());
  const auto again = m.produce("waits", {ProducerId(5), 1});
  ASSERT_TRUE(again);
  EXPECT_EQ(again->base_offset, Offset(1)) << "it was written when there was room";
  EXPECT_EQ(m.values(), (Strings{"before", "waits"}));
  EXPECT_FALSE(m.fatal_error);
}

TEST(ShardSpace, AFullDiskDoesNotKeepANodeFromStarting) {
  ShardMachine m;
  m.start_files = 2;
  ASSERT_TRUE(m.start());
  m.create();
  ASSERT_TRUE(m.produce("a"));
  m.run(seconds(5));
  m.store.set_capacity(m.store.used_bytes());
  m.run(seconds(5));
  for (int life = 0; life < 2; ++life) {
    m.store.set_capacity(m.store.used_bytes());
    m.store.set_free_files(0);
    m.store.kill();
    m.end();
    const auto started = m.start();
    ASSERT_TRUE(started) << started.error().message;
    EXPECT_EQ(m.values(), Strings{"a"});
    EXPECT_TRUE(m.shard().disk_full());
  }
  m.store.set_capacity(0);
  m.store.set_free_files(1000);
  m.run(seconds(5));
  ASSERT_TRUE(m.produce("b"));
  ASSERT_TRUE(m.crash());
  EXPECT_EQ(m.values(), (Strings{"a", "b"}));
}

}  // namespace
}  // namespace sluice::broker
