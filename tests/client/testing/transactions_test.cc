// Client::transactions(), as a program sees it in its unit tests.
#include "tests/client/testing/transactions_fixture.h"

namespace sluice::transaction_tests {
namespace {

class TransactionsTest : public TransactionsFixture {
 protected:
  Transaction with(std::string_view value) {
    Transaction transaction = writer_.begin();
    transaction.send("out", value);
    return transaction;
  }
  Transaction stored(std::string_view value) {
    Transaction transaction = with(value);
    await_stored(value);
    return transaction;
  }
  Transaction copy_of(const Batch& batch) {
    Transaction transaction = writer_.begin();
    for (const Record& record : batch) transaction.send("out", {.value = record.value});
    transaction.consumed(batch);
    return transaction;
  }
  Subscriber member() {
    return *client_
                .subscribe({.topics = {"in"},
                            .from = Position::start(),
                            .group = "g",
                            .commit_every = 1ms,
                            .max_poll_records = 1})
                .get();
  }

  TransactionWriter writer_ = *client_.transactions({.id = "w", .timeout = 1h}).get();
};

TEST_F(TransactionsTest, OnlyACommitShowsTheRecords) {
  stored("dropped");
  EXPECT_EQ(outcome(stored("aborted").abort()), "done");
  EXPECT_EQ(outcome(writer_.begin().commit()), "done");
  with("first").commit().forget();
  const Transaction second = with("second");
  EXPECT_EQ(outcome(second.commit()), "done");
  EXPECT_EQ(outcome(second.abort()), "invalid_argument");
  EXPECT_EQ(output(), (Values{"first", "second"}));
}

TEST_F(TransactionsTest, OneFailedMessageAbortsAll) {
  (void)*client_.admin().create_topic({.name = "ticks", .settings = {{"storage", "memory"}}}).get();
  for (const char* topic : {"", "no name", "ticks"}) {
    const Transaction transaction = with("lost");
    transaction.send(topic, "refused");
    const Error why = transaction.commit().get().error();
    EXPECT_TRUE(why.code == ErrorCode::aborted && !why.retriable) << why.text();
  }
  EXPECT_EQ(outcome(with("kept").commit()), "done");
  EXPECT_EQ(output(), Values{"kept"});
  EXPECT_EQ(client_.close().undelivered, 0U);
}

TEST_F(TransactionsTest, ANewWriterFencesTheOldOneForGood) {
  const Transaction old = stored("old");
  const TransactionWriter next = *other_.transactions({.id = "w"}).get();
  EXPECT_EQ(outcome(old.commit()), "fenced");
  EXPECT_EQ(outcome(with("again").commit()), "fenced");
  writer_ = next;
  EXPECT_EQ(outcome(with("new").commit()), "done");
  EXPECT_EQ(output(), Values{"new"});
}

TEST_F(TransactionsTest, AWriterSurvivesATimeout) {
  writer_ = *client_.transactions({.id = "short", .timeout = 200ms}).get();
  for (const bool sends_more : {false, true}) {
    const Transaction late = stored(sends_more ? "later" : "late");
    EXPECT_EQ(output(), Values{});
    if (sends_more) late.send("out", "more");
    const Error why = late.commit().get().error();
    EXPECT_TRUE(why.code == ErrorCode::aborted && why.retriable) << why.text();
  }
  while (outcome(with("kept").commit()) == "aborted") continue;
  EXPECT_EQ(output(), Values{"kept"});
}

TEST_F(TransactionsTest, ACommitGoesOnAfterItsTimeAndACrash) {
  const Transaction first = stored("first");
  broker_.crash();
  const std::string_view told = outcome(first.commit(50ms));  // aborted: the record's acknowledgement was lost
  EXPECT_TRUE(told == "outcome_unknown" || told == "aborted") << told;
  EXPECT_EQ(outcome(with("never sent").commit(1ms)), "aborted");
  broker_.start().value();
  EXPECT_EQ(outcome(with("second").commit()), "done");
  EXPECT_EQ(output(), (told == "aborted" ? Values{"second"} : Values{"first", "second"}));
}

TEST_F(TransactionsTest, ClosingFinishesCommitsAndAbortsTheRest) {
  const Transaction open = stored("open");
  const auto commit = with("kept").commit();
  client_.close();
  EXPECT_EQ(outcome(commit), "done");
  EXPECT_EQ(outcome(open.commit()), "aborted");
  EXPECT_EQ(outcome(with("closed").commit()), "aborted");
  EXPECT_EQ(output(), Values{"kept"});
}

TEST_F(TransactionsTest, PositionsFollowTheOutcome) {
  input({"a", "b", "c"});
  Subscriber reader = member();
  const Batch kept = *reader.poll(20s);
  EXPECT_EQ(outcome(copy_of(kept).commit()), "done");
  EXPECT_EQ(outcome(copy_of(kept).commit()), "aborted");
  copy_of(*reader.poll(20s));
  EXPECT_EQ(outcome(copy_of(*reader.poll(20s)).commit()), "done");
  reader.poll(20s)->release();
  EXPECT_EQ(outcome(reader.commit()), "unsupported");
  reader.close().get().value();
  reader = member();
  EXPECT_EQ(outcome(copy_of(*reader.poll(20s)).commit()), "done");
  EXPECT_EQ(output(), (Values{"a", "b", "c"}));
}

TEST_F(TransactionsTest, TheSameBatchCanBeTriedAgain) {
  input({"a", "b"});
  const Subscriber reader = member();
  const Batch batch = *reader.poll(20s);
  copy_of(batch);
  copy_of(batch);
  EXPECT_EQ(outcome(copy_of(batch).commit()), "done");
  EXPECT_EQ(outcome(copy_of(*reader.poll(20s)).commit()), "done");
  EXPECT_EQ(output(), (Values{"a", "b"}));
}

TEST_F(TransactionsTest, WrongUseGetsAnError) {
  EXPECT_EQ(client_.transactions({}).get().error().code, ErrorCode::invalid_argument);
  EXPECT_EQ(client_.transactions({.id = "x", .timeout = 2h}).get().error().code,
            ErrorCode::invalid_transaction_timeout);
  EXPECT_EQ(outcome(TransactionWriter().begin().commit()), "invalid_argument");
  input({"a"});
  const Subscriber alone = *client_.subscribe({.topics = {"in"}, .from = Position::start()}).get(), reader = member();
  EXPECT_EQ(outcome(copy_of(*alone.poll(20s)).commit()), "aborted");
  Batch released = *reader.poll(20s);
  released.release();
  EXPECT_EQ(outcome(copy_of(released).commit()), "aborted");
}

}  // namespace
}  // namespace sluice::transaction_tests
