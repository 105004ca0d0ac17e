// Each rule of the checker gets a history that breaks it.
#include "tests/sim/transactions/history.h"

#include <gtest/gtest.h>

namespace sluice::broker::sim::txn {
namespace {

using namespace std::chrono_literals;

constexpr PartitionNumber kWhole = 0, kCompacted = 1;
constexpr Change kPut{7}, kDelete{7, true}, kOther{8};

struct TransactionHistory : ::testing::Test {
  TransactionHistory() {
    history.add_partition(std::nullopt);
    history.add_partition(10s);
    history.given(author, 1);
  }
  SeenRecord write(PartitionNumber partition, Change change, std::optional<Offset> unchanged_since = {}) {
    const SeenRecord record{history.end_offset(partition), history.write(open, partition, change, unchanged_since),
                            change};
    history.stored(record.number, record.offset);
    return record;
  }
  TransactionNumber abort() { return std::exchange(open, history.begin(author)); }
  TransactionNumber commit_without_answer() {
    history.asks_to_commit(open, now);
    return std::exchange(open, history.begin(author));
  }
  void commit() { history.committed(commit_without_answer()); }
  SeenRecord append(PartitionNumber partition, Change change, std::optional<Offset> unchanged_since = {}) {
    const SeenRecord record = write(partition, change, unchanged_since);
    commit();
    return record;
  }
  void poll(PartitionNumber partition, std::int64_t next, std::vector<SeenRecord> records) {
    history.polled({partition, Offset(0), Offset(next), Offset(next), std::move(records)}, now);
  }
  std::string verdict() {
    history.finish();
    return history.violation().substr(0, history.violation().find(':'));
  }

  History history;
  Author author{"billing", ProducerId(5), 0};
  TransactionNumber open = history.begin(author);
  SteadyTime now{0};
};

TEST_F(TransactionHistory, AllowsWhatAbortsAndCompactionRemove) {
  append(kCompacted, kPut);
  append(kCompacted, kDelete);
  const SeenRecord kept = append(kCompacted, kOther, Offset(0));
  write(kCompacted, kOther);
  abort();
  write(kWhole, kPut);
  commit_without_answer();
  now += 10s;
  poll(kCompacted, 4, {kept});
  poll(kWhole, 1, {});
  history.saw_values(kCompacted, Offset(4), {{kOther.key, kept.number}});
  EXPECT_EQ(verdict(), "");
}

TEST_F(TransactionHistory, FindsAReadOfAnOpenTransaction) {
  poll(kWhole, 1, {write(kWhole, kPut)});
  commit();
  EXPECT_EQ(verdict(), "aborted read");
}

TEST_F(TransactionHistory, FindsAReadBehindARefusal) {
  const SeenRecord record = write(kWhole, kPut);
  history.refused(commit_without_answer());
  poll(kWhole, 1, {record});
  EXPECT_EQ(verdict(), "aborted read");
}

TEST_F(TransactionHistory, FindsARefusalBehindARead) {
  const SeenRecord record = write(kWhole, kPut);
  const TransactionNumber asked = commit_without_answer();
  poll(kWhole, 1, {record});
  history.refused(asked);
  EXPECT_EQ(verdict(), "aborted read");
}

TEST_F(TransactionHistory, FindsAnAbortedPosition) {
  history.write_position(open);
  history.saw_position({}, abort());
  EXPECT_EQ(verdict(), "aborted read");
}

TEST_F(TransactionHistory, FindsRecordsWithoutTheirPosition) {
  const SeenRecord record = write(kWhole, kPut);
  history.write_position(open);
  commit_without_answer();
  poll(kWhole, 1, {record});
  history.saw_position(history.position(author.id), {});
  EXPECT_EQ(verdict(), "lost position");
}

TEST_F(TransactionHistory, FindsATransactionThatOnlyOnePartitionShows) {
  write(kWhole, kPut);
  const SeenRecord shown = write(kCompacted, kPut);
  commit_without_answer();
  poll(kWhole, 1, {});
  poll(kCompacted, 1, {shown});
  EXPECT_EQ(verdict(), "poll skips");
}

TEST_F(TransactionHistory, FindsACommittedRecordThatWasNeverStored) {
  history.write(open, kWhole, kPut);
  commit();
  EXPECT_EQ(verdict(), "torn transaction");
}

TEST_F(TransactionHistory, FindsAReplicaThatEndsEarly) {
  append(kWhole, kPut);
  history.saw_last_end(kWhole, Offset(0));
  history.saw_last_end(kWhole, Offset(1));
  EXPECT_EQ(verdict(), "lost write");
}

TEST_F(TransactionHistory, FindsADuplicate) {
  const SeenRecord record = append(kWhole, kPut);
  poll(kWhole, 2, {record, {Offset(1), record.number, kPut}});
  EXPECT_EQ(verdict(), "duplicate");
}

TEST_F(TransactionHistory, FindsTwoRecordsAtOneOffset) {
  append(kWhole, kPut);
  history.stored(history.write(open, kWhole, kOther), Offset(0));
  EXPECT_EQ(verdict(), "shared offset");
}

TEST_F(TransactionHistory, FindsARecordThatHasLostItsValue) {
  poll(kWhole, 1, {{Offset(0), append(kWhole, kPut).number, kDelete}});
  EXPECT_EQ(verdict(), "foreign record");
}

TEST_F(TransactionHistory, FindsAPollThatGoesBack) {
  const SeenRecord first = append(kWhole, kPut), second = append(kWhole, kPut);
  poll(kWhole, 2, {second, first});
  EXPECT_EQ(verdict(), "poll goes back");
}

TEST_F(TransactionHistory, FindsAValueThatAnAbortedOneHasReplaced) {
  append(kCompacted, kPut);
  write(kCompacted, kPut);
  abort();
  poll(kCompacted, 2, {});
  EXPECT_EQ(verdict(), "poll skips");
}

TEST_F(TransactionHistory, FindsAValueThatAnOpenTransactionHasReplaced) {
  append(kCompacted, kPut);
  write(kCompacted, kPut);
  poll(kCompacted, 1, {});
  now += 1s;
  commit();
  EXPECT_EQ(verdict(), "poll skips");
}

TEST_F(TransactionHistory, FindsATombstoneThatWentEarly) {
  append(kCompacted, kDelete);
  now += 9s;
  poll(kCompacted, 1, {});
  EXPECT_EQ(verdict(), "poll skips");
}

TEST_F(TransactionHistory, FindsAPollBeyondTheStableOffset) {
  history.polled({kWhole, Offset(0), Offset(1), Offset(0), {append(kWhole, kPut)}}, now);
  EXPECT_EQ(verdict(), "unstable read");
}

TEST_F(TransactionHistory, FindsAStableOffsetThatGoesBack) {
  history.saw_stable_offset(kWhole, Offset(0), Offset(5));
  history.saw_stable_offset(kWhole, history.stable_offset(kWhole), Offset(4));
  EXPECT_EQ(verdict(), "stable offset goes back");
}

TEST_F(TransactionHistory, FindsACommitOfAZombie) {
  history.given({author.id, author.producer, 1}, 2);
  commit();
  EXPECT_EQ(verdict(), "zombie");
}

TEST_F(TransactionHistory, FindsTwoWritersOfOneEpoch) {
  history.given(author, 2);
  EXPECT_EQ(verdict(), "shared epoch");
}

TEST_F(TransactionHistory, FindsTwoConflictingAppends) {
  append(kCompacted, kPut, Offset(0));
  append(kCompacted, kDelete, Offset(0));
  EXPECT_EQ(verdict(), "lost update");
}

TEST_F(TransactionHistory, FindsADeletedKeyInAView) {
  const SeenRecord value = append(kCompacted, kPut);
  append(kCompacted, kDelete);
  history.saw_values(kCompacted, Offset(2), {{kPut.key, value.number}});
  EXPECT_EQ(verdict(), "deleted key comes back");
}

TEST_F(TransactionHistory, FindsAViewWhoseKeyWasReplacedBeyondItsEnd) {
  append(kCompacted, kPut);
  append(kCompacted, kPut);
  history.saw_values(kCompacted, Offset(1), {});
  EXPECT_EQ(verdict(), "wrong view");
}

}  // namespace
}  // namespace sluice::broker::sim::txn
