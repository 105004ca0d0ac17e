// The short form of an entry, and the way back from it.
#include "broker/group/run_entries.h"

#include <gtest/gtest.h>

#include "storage/log/segment.h"
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

/// An entry with two batches of partition 0, one of partition 1 that has no run, and one more of partition 0.
class RunEntries : public ::testing::Test {
 protected:
  static constexpr std::size_t kBefore = 10;
  RunEntries() {
    EntryWriter writer(entry);
    for (const int partition : {0, 0, 1, 0}) {
      const MutableByteSpan batch =
          writer.append(ShardMachine::partition(partition), ShardMachine::batch(std::string(900, 'v')));
      stamp_batch(batch, Offset(writer.count()), LeaderEpoch(3));
      if (partition == 0) segment.insert(segment.end(), batch.begin(), batch.end());
    }
    entry.resize(writer.finish(77));
    std::uint64_t position = kBefore;
    short_entry = shorten(entry, [&](const AppendCommand& append) -> std::optional<storage::RunPlace> {
      if (append.partition != ShardMachine::partition(0)) return std::nullopt;
      return storage::RunPlace{Offset(0), std::exchange(position, position + append.batch.size()), 5};
    });
    store.make_durable_dirs(directory);
  }
  void write_segment() { store.put_file(storage::segment_path(directory, Offset(0)), segment); }
  tl::expected<SharedBytes, RestoreFailure> restored() {
    std::optional<tl::expected<SharedBytes, RestoreFailure>> outcome;
    restore_entry(disk, "group", short_entry, 1U << 20, [&](auto result) { outcome = std::move(result); });
    scheduler.run_until_idle();
    return outcome.value_or(SharedBytes());
  }

  std::vector<std::byte> entry = std::vector<std::byte>(10'000), segment = std::vector<std::byte>(kBefore);
  SharedBytes short_entry;
  const std::string directory = "group/" + ShardMachine::partition(0).text();
  SeededRandom random{1};
  sim::SimScheduler scheduler;
  sim::SimStore store{1};
  sim::SimClock clock{scheduler, 1};
  sim::SimDisk disk{store, clock, random};
};

TEST_F(RunEntries, ConsecutiveBatchesShareARun) {
  std::vector<std::size_t> batches;
  for_each_run(short_entry, [&](const AppendRunCommand& run) { batches.push_back(run.batches.size()); });
  EXPECT_EQ(batches, (std::vector<std::size_t>{2, 1}));
  EXPECT_FALSE(has_runs(entry));
  EXPECT_LT(short_entry.size(), entry.size() / 2);
}

TEST_F(RunEntries, TheRestoredEntryHasTheSameBytes) {
  write_segment();
  const auto read = restored();
  ASSERT_TRUE(read) << read.error().error.message;
  EXPECT_TRUE(std::ranges::equal(read->span(), entry));
}

TEST_F(RunEntries, AMissingOrDamagedSegmentIsAnError) {
  EXPECT_EQ(restored().error().error.code, Errc::not_found);
  const std::vector<std::byte> whole = segment;
  for (const std::size_t at :
       {kBefore + 7, kBefore + 11, kBefore + 15, whole.size() - 1}) {  // offset, size, epoch, a value
    segment = whole;
    segment[at] ^= std::byte{1};
    write_segment();
    const auto read = restored();
    ASSERT_FALSE(read) << at;
    EXPECT_EQ(read.error().error.code, Errc::corrupt);
    EXPECT_EQ(read.error().partition, ShardMachine::partition(0));
  }
  segment.resize(segment.size() / 2);
  write_segment();
  EXPECT_FALSE(restored());
}

}  // namespace
}  // namespace sluice::broker
