#include "storage/journal/journal.h"

#include <algorithm>

#include "storage/journal/journal_format.h"
#include "tests/storage/journal/journal_world.h"

namespace sluice::storage {
namespace {

using sim::SimOp;

struct JournalTest : ::testing::Test, JournalWorld {};

TEST_F(JournalTest, StartsEmptyAndReplaysWhatWasAppended) {
  boot();
  EXPECT_EQ(replayed.entries, 0);
  EXPECT_NE(journal->id(), 0U);
  const std::uint64_t id = journal->id();
  must_append(1, 1, "one");
  must_append(2, 1, "");
  must_append(1, 2, std::string(5000, 'x'));
  ASSERT_TRUE(journal->append_vote({RaftGroupId(1), Term(7), NodeId(3)}));
  EXPECT_FALSE(journal->clean());
  flush_and_run();
  EXPECT_TRUE(journal->clean());
  EXPECT_EQ(durable, 4U);
  restart();
  EXPECT_EQ(journal->id(), id);
  EXPECT_EQ(replayed.entries, 3);
  EXPECT_EQ(payload_of(1, 1), "one");
  EXPECT_EQ(payload_of(1, 2), std::string(5000, 'x'));
  EXPECT_EQ(replayed.logs[RaftGroupId(1)].vote, (Vote{Term(7), NodeId(3)}));
  EXPECT_EQ(read(position(1, 1)), "one");
}

TEST_F(JournalTest, NothingIsReportedBeforeItsSync) {
  options.sync = JournalSync::fdatasync;
  boot();
  run();
  disk_options.sync_latency = {};
  must_append(1, 1, "a");
  store.reset_counters();
  journal->flush();
  while (durable == 0) {
    ASSERT_TRUE(scheduler.run_next());
    if (durable != 0) {
      EXPECT_EQ(store.counters().syncs, 1U);
      EXPECT_EQ(store.counters().writes, 1U);
    }
  }
  const auto content = store.read_durable(path(1));
  ASSERT_TRUE(content);
  EXPECT_NE(as_text(*content).find("SLWF", 4096), std::string::npos);
}

TEST_F(JournalTest, CountsItsWritesAndTheirTimes) {
  boot();
  run();
  scheduler.run_for(std::chrono::seconds(100));  // a time since the start would otherwise look like one since the write
  const JournalStats before = journal->stats();
  store.stall("journal", std::chrono::seconds(3));
  must_append(1, 1, std::string(5000, 'x'));
  flush_and_run();
  const JournalStats& after = journal->stats();
  EXPECT_EQ(after.flushes - before.flushes, 2U) << "the entry's, and the marker behind it";
  EXPECT_EQ(after.bytes - before.bytes, 8192U + 4096U);
  EXPECT_EQ(after.write_ns.count() - before.write_ns.count(), 2U);
  EXPECT_EQ(after.write_ns.count_to_power(31) - before.write_ns.count_to_power(31), 0U) << "both took over 2.1 s";
  EXPECT_GE(after.write_ns.quantile(1), 3'000'000'000U);
  EXPECT_LE(after.write_ns.sum() - before.write_ns.sum(), 13'000'000'000U) << "a write and a sync each";
}

TEST_F(JournalTest, TheSecondFlushIsNotReportedBeforeTheFirst) {
  boot();
  run();
  store.stall(path(1), std::chrono::seconds(1));
  const std::uint64_t first = must_append(1, 1, "slow");
  journal->flush();
  store.stall(path(1), Nanos(0));
  const std::uint64_t second = must_append(1, 2, "fast");
  journal->flush();
  std::vector<std::uint64_t> reports;
  on_durable = [&](std::uint64_t sequence) { reports.push_back(sequence); };
  scheduler.run_for(std::chrono::milliseconds(500));
  EXPECT_TRUE(reports.empty());
  EXPECT_EQ(disk->in_flight(), 1U) << "the second was written";
  run();
  EXPECT_EQ(reports, std::vector<std::uint64_t>{second});
  EXPECT_LT(first, second);
}

TEST_F(JournalTest, CoalescesOnCompletion) {
  boot();
  run();
  store.reset_counters();
  for (std::uint64_t index = 1; index <= 50; ++index) {
    must_append(1, index, "small");
    journal->flush();
  }
  EXPECT_EQ(store.counters().writes, 0U);
  EXPECT_EQ(disk->in_flight(), 2U);
  run();
  EXPECT_EQ(durable, 50U);
  EXPECT_EQ(store.counters().writes, 5U) << "two at once, the rest together, a marker, and zeros ahead of them";
}

TEST_F(JournalTest, WritesOneMarkerWhenIdle) {
  boot();
  run();
  store.reset_counters();
  must_append(1, 1, "a");
  flush_and_run();
  EXPECT_EQ(store.counters().writes, 2U);
  journal->flush();
  run();
  EXPECT_EQ(store.counters().writes, 2U);
}

TEST_F(JournalTest, AReservationIsWrittenInPlace) {
  boot();
  auto reserved = journal->reserve(100);
  ASSERT_TRUE(reserved);
  std::memcpy(reserved->bytes.data(), "in place", 8);
  const SharedBytes slice = reserved->slice.slice(0, 8);
  auto appended = journal->append_entry({RaftGroupId(1), LogIndex(1), Term(1), 1}, slice, reserved->id);
  ASSERT_TRUE(appended);
  EXPECT_EQ(appended->payload.data(), reserved->bytes.data());
  must_append(1, 2, "behind");
  flush_and_run();
  restart();
  EXPECT_EQ(payload_of(1, 1), "in place");
  EXPECT_EQ(payload_of(1, 2), "behind");
}

TEST_F(JournalTest, ThePayloadOfADroppedReservationIsCopied) {
  boot();
  const auto dropped = journal->reserve(100);
  ASSERT_TRUE(dropped);
  ASSERT_TRUE(journal->reserve(100));
  ASSERT_TRUE(journal->append_entry({RaftGroupId(1), LogIndex(1), Term(1), 1}, SharedBytes::copy_of(as_bytes("own")),
                                    dropped->id));
  flush_and_run();
  restart();
  EXPECT_EQ(payload_of(1, 1), "own");
}

TEST_F(JournalTest, AForgottenReservationLeavesNothing) {
  boot();
  ASSERT_TRUE(journal->reserve(100));
  ASSERT_TRUE(journal->reserve(12000));
  ASSERT_TRUE(journal->reserve(60000));
  must_append(1, 1, "a");
  flush_and_run();
  restart();
  EXPECT_EQ(replayed.entries, 1);
}

TEST_F(JournalTest, AnEntryLargerThanAFlushOrAFile) {
  boot();
  const std::string large(30000, 'l');
  const std::string giant(150000, 'g');
  must_append(1, 1, "small");
  must_append(1, 2, large);
  must_append(1, 3, giant);
  must_append(1, 4, "behind");
  auto refused = append(1, 5, std::string(options.max_entry_bytes + 1, 'x'));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::too_large);
  flush_and_run();
  EXPECT_TRUE(journal->clean());
  EXPECT_GT(position(1, 3).file, position(1, 2).file);
  restart();
  EXPECT_EQ(payload_of(1, 2), large);
  EXPECT_EQ(payload_of(1, 3), giant);
  EXPECT_EQ(payload_of(1, 4), "behind");
}

TEST_F(JournalTest, FlushBuffersAreBoundedAndComeBack) {
  options.buffer_bytes = 4 * options.flush_bytes;
  boot();
  std::vector<SharedBytes> tail;
  Errc refused = Errc::internal;
  for (std::uint64_t index = 1; index < 100; ++index) {
    auto appended = journal->append_entry({RaftGroupId(1), LogIndex(index), Term(1), 1},
                                          SharedBytes::copy_of(as_bytes(std::string(9000, 't'))));
    if (!appended) {
      refused = appended.error().code;
      break;
    }
    tail.push_back(appended->payload);
    flush_and_run();
  }
  EXPECT_EQ(refused, Errc::busy);
  EXPECT_GE(tail.size(), 3U);
  for (const SharedBytes& slice : tail) EXPECT_EQ(as_text(slice), std::string(9000, 't'));
  const std::uint64_t next = tail.size() + 1;
  tail.clear();
  must_append(1, next, "again");
}

TEST_F(JournalTest, SmallFlushesShareABuffer) {
  options.buffer_bytes = 4 * options.flush_bytes;
  boot();
  std::vector<SharedBytes> tail;
  for (std::uint64_t index = 1; index <= 6; ++index) {
    auto appended =
        journal->append_entry({RaftGroupId(1), LogIndex(index), Term(1), 1}, SharedBytes::copy_of(as_bytes("small")));
    ASSERT_TRUE(appended) << "entry " << index;
    tail.push_back(appended->payload);
    flush_and_run();
  }
  EXPECT_EQ(tail[0].owner(), tail[1].owner());
}

TEST_F(JournalTest, ReadsFromMemoryAndFromTheFile) {
  boot();
  {
    auto appended =
        journal->append_entry({RaftGroupId(1), LogIndex(1), Term(1), 1}, SharedBytes::copy_of(as_bytes("mem")));
    ASSERT_TRUE(appended);
    EXPECT_EQ(read(position(1, 1)), "mem") << "not even flushed";
    flush_and_run();
  }
  must_append(1, 2, std::string(15000, 'x'));
  flush_and_run();
  journal->trim_memory();
  store.reset_counters();
  EXPECT_EQ(read(position(1, 1)), "mem");
  EXPECT_GT(store.counters().reads, 0U);
  store.flip_bit(path(position(1, 1).file), position(1, 1).offset + 70, 1);
  journal->trim_memory();  // the payload that was read back lives as long as its buffer
  EXPECT_EQ(read(position(1, 1)), "error: corrupt");
  JournalPosition elsewhere = position(1, 1);
  elsewhere.file = 77;
  EXPECT_EQ(read(elsewhere), "error: not_found");
}

TEST_F(JournalTest, TrimmingKeepsTheFlushThatIsBeingFilled) {
  boot();
  ASSERT_TRUE(journal->reserve(100));
  journal->trim_memory();  // the next flush begins a new buffer
  must_append(1, 1, "first after a quiet time");
  journal->trim_memory();
  flush_and_run();
  restart();
  EXPECT_EQ(replayed.logs[RaftGroupId(1)].entries.size(), 1U);
}

TEST_F(JournalTest, AnIndexThatGoesBackReplaces) {
  boot();
  for (std::uint64_t index = 1; index <= 5; ++index) must_append(1, index, "old");
  must_append(1, 3, "new", 2);
  EXPECT_FALSE(journal->position(RaftGroupId(1), LogIndex(4)));
  flush_and_run();
  restart();
  const auto& entries = replayed.logs[RaftGroupId(1)].entries;
  ASSERT_EQ(entries.size(), 3U);
  EXPECT_EQ(entries.at(LogIndex(3)), (Entry{Term(2), 1, "new"}));
}

TEST_F(JournalTest, ReleasedFilesAreRecycledUnderTheNextNumber) {
  boot();
  std::uint64_t index = 1;
  for (std::uint64_t file = 2; file <= 30; ++file) {
    index = fill_until(file, index + 1);
    ASSERT_FALSE(HasFailure());
    journal->release(RaftGroupId(9), LogIndex(index));
  }
  EXPECT_LE(store.files().size(), 6U);
  EXPECT_EQ(std::ranges::count(store.files(), path(1)), 0);
  EXPECT_LE(journal->usage().used_bytes, options.capacity_bytes);
  restart();
  EXPECT_EQ(journal->position(RaftGroupId(9), LogIndex(index)).value().file, 30U);
}

TEST_F(JournalTest, AFullJournalSaysSoAndRecoversByRelease) {
  boot();
  must_append(3, 1, "pins the first file");
  std::uint64_t index = 1;
  Errc refused = Errc::internal;
  for (;; ++index) {
    auto appended = append(9, index, std::string(7000, 'f'));
    flush_and_run();
    if (appended) continue;
    refused = appended.error().code;
    break;
  }
  EXPECT_EQ(refused, Errc::busy);
  EXPECT_FALSE(failure);
  EXPECT_TRUE(journal->clean());
  EXPECT_LT(journal->append_room(), 20000U);
  EXPECT_EQ(journal->usage().oldest_pinned_by, (std::vector<RaftGroupId>{RaftGroupId(3), RaftGroupId(9)}));
  journal->release(RaftGroupId(9), LogIndex(index - 1));
  ASSERT_FALSE(append(9, index, std::string(7000, 'f'))) << "group 3 pins the first file";
  EXPECT_EQ(journal->usage().oldest_pinned_by, std::vector<RaftGroupId>{RaftGroupId(3)});
  journal->release(RaftGroupId(3), LogIndex(1));
  must_append(9, index, std::string(7000, 'f'));
  flush_and_run();
  EXPECT_TRUE(journal->clean());
  EXPECT_GT(journal->append_room(), 4 * options.file_bytes);
  restart();
  EXPECT_EQ(payload_of(9, index), std::string(7000, 'f'));
}

TEST_F(JournalTest, AForgottenGroupPinsNothing) {
  boot();
  must_append(3, 1, "pins");
  std::uint64_t index = fill_until(3);
  journal->release(RaftGroupId(9), LogIndex(index));
  EXPECT_EQ(journal->usage().oldest_pinned_by, std::vector<RaftGroupId>{RaftGroupId(3)});
  journal->forget(RaftGroupId(3));
  EXPECT_TRUE(journal->usage().oldest_pinned_by.empty());
}

// The vote is appended after the header of the next file, with its table of votes, was written. Then the power fails at
// each later step while the vote's file is recycled.
TEST_F(JournalTest, AVoteOutlivesItsFile) {
  boot();
  run();
  std::uint64_t index = 1;
  must_append(9, index, "x");
  while (store.files().size() < 2) {  // until the second file is prepared
    must_append(9, ++index, std::string(7000, 'f'));
    flush_and_run();
  }
  ASSERT_EQ(position(9, index).file, 1U);
  ASSERT_TRUE(journal->append_vote({RaftGroupId(5), Term(42), NodeId(2)}));
  flush_and_run();
  std::uint64_t crashes = 0;
  const auto check = [&] {
    const std::unique_ptr<sim::SimStore> other = store.clone();
    SeededRandom other_random(++crashes);
    other->crash(other_random);
    sim::SimScheduler other_scheduler;
    sim::SimClock other_clock(other_scheduler, 1);
    sim::SimDisk other_disk(*other, other_clock, other_random);
    Journal copy(other_disk, other_random, options, *this);
    ReplayedLogs logs;
    auto recovered = copy.recover(logs);
    ASSERT_TRUE(recovered) << recovered.error().message;
    ASSERT_EQ(logs.logs[RaftGroupId(5)].vote, (Vote{Term(42), NodeId(2)})) << "crash " << crashes;
  };
  while (position(9, index).file < 7 && !HasFatalFailure()) {
    must_append(9, ++index, std::string(7000, 'f'));
    journal->flush();
    do {
      for (int i = 0; i < 3 && !HasFatalFailure(); ++i) check();
    } while (scheduler.run_next());
    journal->release(RaftGroupId(9), LogIndex(index - 1));
  }
  EXPECT_EQ(std::ranges::count(store.files(), path(1)), 0) << "it was recycled";
  EXPECT_GT(crashes, 100U);
}

TEST_F(JournalTest, VotesGivenAtStartAreDurable) {
  ASSERT_TRUE(recover());
  const JournalVote vote{RaftGroupId(4), Term(3), NodeId(1)};
  ASSERT_TRUE(start({&vote, 1}));
  crash();
  ASSERT_TRUE(recover());
  EXPECT_EQ(replayed.logs[RaftGroupId(4)].vote, (Vote{Term(3), NodeId(1)}));
}

// Replaced entries stay until their replacements are durable.
TEST_F(JournalTest, AnUnwrittenTruncationFreesNothing) {
  boot();
  must_append(1, 1, "old");
  std::uint64_t index = fill_until(3);
  journal->release(RaftGroupId(9), LogIndex(index));
  store.stall("journal", std::chrono::seconds(10));
  must_append(1, 1, "new", 2);
  journal->flush();
  const std::uint64_t used = journal->usage().used_bytes;
  EXPECT_GE(used, 2 * options.file_bytes) << "the first file is pinned";
  run();
  EXPECT_LT(journal->usage().used_bytes, used);
}

TEST_F(JournalTest, AFailureIsReportedOnceAndNothingIsAcknowledgedAfterIt) {
  for (SimOp op : {SimOp::write, SimOp::sync}) {
    options.sync = JournalSync::fdatasync;
    options.directory = "data/op-" + std::to_string(static_cast<int>(op));
    boot();
    must_append(1, 1, "a");
    flush_and_run();
    store.fail_next(op, options.directory);
    must_append(1, 2, "lost");
    journal->flush();
    must_append(1, 3, "lost too");
    journal->flush();
    run();
    ASSERT_TRUE(failure);
    EXPECT_EQ(failure->code, Errc::io_error);
    EXPECT_NE(failure->message.find(".wal"), std::string::npos);
    EXPECT_EQ(durable, 1U);
    EXPECT_FALSE(journal->clean());
    auto refused = append(1, 4, "x");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, Errc::io_error);
    run();
    EXPECT_EQ(durable, 1U);
  }
}

TEST_F(JournalTest, AShortDsyncWriteIsAFailure) {
  options.sync = JournalSync::dsync;
  boot();
  run();
  store.inject({.op = SimOp::write, .path_contains = ".wal", .short_write = true});
  must_append(1, 1, "short");
  flush_and_run();
  EXPECT_TRUE(failure);
  EXPECT_EQ(durable, 0U);
}

TEST_F(JournalTest, WaitsForSpaceAndGoesOn) {
  boot();
  std::uint64_t index = 0;
  const auto fault = store.inject(
      {.op = SimOp::open, .path_contains = path(2), .error = Errc::no_space, .times = sim::SimFault::kAlways});
  Errc refused = Errc::internal;
  while (true) {
    auto appended = append(9, index + 1, std::string(7000, 'f'));
    flush_and_run();
    if (appended) {
      ++index;
      continue;
    }
    refused = appended.error().code;
    break;
  }
  EXPECT_EQ(refused, Errc::no_space);
  EXPECT_FALSE(failure);
  EXPECT_TRUE(journal->clean()) << "what was taken is durable";
  EXPECT_TRUE(journal->waits_for_space());
  store.clear_fault(fault);
  journal->flush();
  EXPECT_EQ(append(9, index + 1, std::string(7000, 'f')).error().code, Errc::no_space) << "only retry() tries again";
  journal->retry();
  run();
  EXPECT_FALSE(journal->waits_for_space());
  must_append(9, index + 1, std::string(7000, 'f'));
  flush_and_run();
  EXPECT_TRUE(journal->clean());
  EXPECT_EQ(position(9, index + 1).file, 2U);
}

TEST_F(JournalTest, AWriteWithoutSpaceWaitsAndIsWrittenAgain) {
  boot();
  run();
  must_append(1, 1, "durable");
  flush_and_run();
  const std::uint64_t before = durable;
  const auto fault = store.inject(
      {.op = SimOp::write, .path_contains = ".wal", .error = Errc::no_space, .times = sim::SimFault::kAlways});
  must_append(1, 2, "refused");
  flush_and_run();
  EXPECT_TRUE(journal->waits_for_space());
  EXPECT_EQ(durable, before) << "nothing is told before it is written";
  EXPECT_EQ(append(1, 3, "later").error().code, Errc::no_space);
  journal->retry();
  flush_and_run();
  EXPECT_TRUE(journal->waits_for_space()) << "there is still no room";
  store.clear_fault(fault);
  journal->retry();
  run();
  EXPECT_FALSE(journal->waits_for_space());
  EXPECT_TRUE(journal->clean());
  must_append(1, 3, "later");
  flush_and_run();
  EXPECT_FALSE(failure);
  kill();
  ASSERT_TRUE(recover());
  EXPECT_EQ(payload_of(1, 1), "durable");
  EXPECT_EQ(payload_of(1, 2), "refused");
  EXPECT_EQ(payload_of(1, 3), "later");
}

TEST_F(JournalTest, ASmallOneGivesBackWhatNobodyNeeds) {
  options.capacity_bytes = 16 * options.file_bytes;
  boot();
  const auto bytes = [&] {
    std::uint64_t sum = 0;
    for (const std::string& file : store.files()) sum += store.read_view(file)->size();
    return sum;
  };
  std::uint64_t index = fill_until(9);
  must_append(1, 1, "needed");
  flush_and_run();
  journal->release(RaftGroupId(9), LogIndex(index));
  const std::uint64_t before = bytes();
  const auto maintain = [&] {
    for (int i = 0; i < 10; ++i) {
      journal->maintain();
      run();
    }
  };
  maintain();
  EXPECT_EQ(bytes(), before) << "it may keep them for their next use";
  journal->set_small(true);
  EXPECT_EQ(journal->capacity_bytes(), 4 * options.file_bytes);
  maintain();
  EXPECT_LT(bytes(), 4 * options.file_bytes);
  kill();
  boot();
  EXPECT_EQ(payload_of(1, 1), "needed");
  journal->release(RaftGroupId(1), LogIndex(1));
  journal->set_small(true);
  maintain();
  EXPECT_LT(bytes(), 3 * options.file_bytes);
  for (int life = 0; life < 3; ++life) {
    must_append(9, ++index, "after");
    flush_and_run();
    restart();
    EXPECT_EQ(payload_of(9, index), "after");
  }
}

TEST_F(JournalTest, FilesForStartsNeedNeitherSpaceNorInodes) {
  options.start_files = 2;
  options.file_bytes = 256U << 10;
  boot();
  must_append(1, 1, "a");
  flush_and_run();
  for (int i = 0; i < 5; ++i) {
    journal->maintain();
    run();
  }
  EXPECT_EQ(store.files().size(), 3U) << "the current one, and two";
  for (int life = 0; life < 2; ++life) {
    kill();
    store.set_capacity(store.used_bytes());
    store.set_free_files(0);
    boot();
    EXPECT_EQ(payload_of(1, 1), "a");
    must_append(1, static_cast<std::uint64_t>(life) + 2, "a little fits");
    flush_and_run();
    EXPECT_TRUE(journal->clean());
  }
  kill();
  ASSERT_TRUE(recover());
  EXPECT_EQ(start().error().code, Errc::no_space);
  kill();
  store.set_capacity(0);
  store.set_free_files(100);
  boot();
  EXPECT_EQ(payload_of(1, 3), "a little fits");
}

TEST_F(JournalTest, ASyncWithoutSpaceIsAFailure) {
  options.sync = JournalSync::fdatasync;
  boot();
  run();
  store.inject({.op = SimOp::sync, .path_contains = ".wal", .error = Errc::no_space});
  must_append(1, 1, "lost in the page cache");
  flush_and_run();
  EXPECT_TRUE(failure) << "the kernel tells it once, and may mean another flush's pages";
}

TEST_F(JournalTest, RecycledFilesAreWrittenWithDsync) {
  boot();
  std::uint64_t index = 1;
  for (std::uint64_t file = 2; file <= 14; ++file) {
    index = fill_until(file, index + 1);
    journal->release(RaftGroupId(9), LogIndex(index));
  }
  store.reset_counters();
  must_append(9, ++index, "x");
  flush_and_run();
  EXPECT_EQ(store.counters().dsync_writes, 2U) << "the entry and the marker";
  EXPECT_EQ(store.counters().syncs, 0U);
}

TEST_F(JournalTest, SlicesOutliveTheJournal) {
  boot();
  auto appended =
      journal->append_entry({RaftGroupId(1), LogIndex(1), Term(1), 1}, SharedBytes::copy_of(as_bytes("kept")));
  ASSERT_TRUE(appended);
  SharedBytes kept = appended->payload;
  appended->payload = {};
  flush_and_run();
  journal.reset();
  EXPECT_EQ(as_text(kept), "kept");
}

}  // namespace
}  // namespace sluice::storage
