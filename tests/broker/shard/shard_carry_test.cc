// A Raft group without a majority has uncommitted entries, while another group of its shard goes on writing.
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

struct StalledNeighbour : ::testing::Test, ShardMachine {
  static constexpr RaftGroupId kStalled{2};

  void SetUp() override {
    ASSERT_TRUE(start());
    create();
    ASSERT_TRUE(shard().found(kStalled, {NodeId(1), NodeId(2), NodeId(3)}));
    groups.push_back(kStalled);
    waits_until_ready = false;
    RaftMessage append;
    append.from = NodeId(2);
    append.to = NodeId(1);
    append.term = Term(2);
    append.prev_index = append.leader_commit = LogIndex(1);
    append.prev_term = Term(1);
    append.entries.assign(3, {Term(2), EntryType::barrier, {}});
    append.entry_count = 3;
    shard().receive(kStalled, append);
    run();
  }

  bool writes_three_journals() {
    const std::string value(50'000, 'v');
    for (std::size_t bytes = 0; bytes < 3 * journal_bytes; bytes += value.size()) {
      const Answer answer = send(value);
      run(Millis(200));
      if (!answer->has_value() || !answer->value()) return false;
    }
    return true;
  }
};

TEST_F(StalledNeighbour, DoesNotFillTheJournalAndKeepsItsEntries) {
  for (int life = 0; life < 2; ++life) {
    ASSERT_TRUE(writes_three_journals());
    ASSERT_TRUE(crash());
    run();
    EXPECT_EQ(shard().replica(kStalled)->log().last_index(), LogIndex(4));
  }
}

TEST_F(StalledNeighbour, IsCarriedOnlyFromItsLevelOnAndAlsoInAFullJournal) {
  carrying = false;
  EXPECT_FALSE(writes_three_journals());
  carrying = true;
  run(std::chrono::seconds(3));
  EXPECT_TRUE(writes_three_journals());
}

}  // namespace
}  // namespace sluice::broker
