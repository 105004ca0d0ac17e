// Replicated groups need two things of a journal: released entries stay readable, and a log can begin again.
#include "storage/journal/journal_index.h"
#include "tests/storage/journal/journal_world.h"

namespace sluice::storage {
namespace {

constexpr RaftGroupId kFiller{9};

struct JournalForFollowers : ::testing::Test, JournalWorld {
  bool knows(std::uint64_t index) { return journal->position(kFiller, LogIndex(index)).has_value(); }
};

TEST_F(JournalForFollowers, TheLastReleasedEntriesStayReadable) {
  boot();
  for (std::uint64_t index = 1; index <= 9; ++index) must_append(9, index, "entry " + std::to_string(index));
  flush_and_run();
  journal->release(kFiller, LogIndex(4), 3);
  journal->release(kFiller, LogIndex(5), 3);
  EXPECT_FALSE(knows(2));
  for (std::uint64_t index = 3; index <= 9; ++index)
    EXPECT_EQ(read(position(9, index)), "entry " + std::to_string(index));
  journal->release(kFiller, LogIndex(6));
  EXPECT_FALSE(knows(5) || knows(6)) << "a group without followers keeps nothing";
}

TEST_F(JournalForFollowers, ReleasedEntriesPinNothingAndTheOldestFileIsReusedFirst) {
  boot();
  must_append(9, 1, "oldest");
  const std::uint64_t first_file = position(9, 1).file;
  const std::uint64_t second = fill_until(first_file + 1, 2), last = fill_until(first_file + 3, second + 1);
  journal->release(kFiller, LogIndex(last), 1000);
  EXPECT_LE(journal->usage().used_bytes, options.file_bytes);
  std::uint64_t next = last;
  for (std::uint64_t file = first_file + 4; knows(1); ++file) next = fill_until(file, next + 1);
  journal->release(kFiller, LogIndex(next), 1000);
  EXPECT_EQ(read(position(9, last - 1)), std::string(7000, 'f')) << "its file is a spare, and is not needed yet";
  for (int round = 0; round < 10; ++round) {
    journal->release(kFiller, LogIndex(next), 1000);
    next = fill_until(position(9, next).file + 1, next + 1);
  }
  EXPECT_FALSE(knows(last)) << "the journal has gone on within its capacity";
}

TEST(JournalIndex, KeepsNoPlacesInFilesThatAreGone) {
  JournalIndex index;
  for (std::uint64_t entry = 1; entry <= 6; ++entry) index.put(kFiller, LogIndex(entry), {.file = entry / 2}, entry);
  index.release(kFiller, LogIndex(2), 1000, 0);
  EXPECT_TRUE(index.find(kFiller, LogIndex(1)));
  index.release(kFiller, LogIndex(5), 1000, 2);
  for (std::uint64_t entry = 1; entry <= 6; ++entry)
    EXPECT_EQ(index.find(kFiller, LogIndex(entry)).has_value(), entry >= 4) << entry;
}

TEST_F(JournalForFollowers, ALogThatBeginsAgainKeepsItsVoteAndLosesItsEntries) {
  boot();
  ASSERT_TRUE(journal->append_vote({kFiller, Term(4), NodeId(2)}));
  for (std::uint64_t index = 1; index <= 9; ++index) must_append(9, index, "old");
  flush_and_run();
  const JournalProof copied{kFiller, LogIndex(5), {}, journal->durable_end()};
  journal->restart(kFiller, LogIndex(5));
  EXPECT_FALSE(knows(6));
  EXPECT_EQ(journal->vote_of(kFiller).vote, NodeId(2));
  crash();
  ASSERT_TRUE(recover({&copied, 1}) && start());
  EXPECT_EQ(replayed.entries, 0);
  EXPECT_EQ(journal->vote_of(kFiller).term, Term(4));
  must_append(9, 6, "new");
  flush_and_run();
  crash();
  ASSERT_TRUE(recover({&copied, 1}));
  EXPECT_EQ(replayed.entries, 1);
  EXPECT_EQ(payload_of(9, 6), "new");
}

}  // namespace
}  // namespace sluice::storage
