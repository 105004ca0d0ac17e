// Client::process(), as a program sees it in its unit tests.
#include <algorithm>
#include <stdexcept>

#include "tests/client/testing/transactions_fixture.h"

namespace sluice::transaction_tests {
namespace {

class ProcessorTest : public TransactionsFixture {
 protected:
  void TearDown() override { client_.close(); }
  /// Copies each record, and then calls `also`.
  Processor copying(sluice_transactions::ProcessFunction also = {}, std::chrono::milliseconds commit_every = 10ms) {
    return *client_
                .process({.topics = {"in"}, .group = "g", .commit_every = commit_every, .timeout = 1h},
                         [this, also = std::move(also)](const Record& record, Transaction& out) {
                           out.send("out", {.value = record.value});
                           ++calls_;
                           also(record, out);
                         })
                .get();
  }
  static bool reaches(const Processor& job, std::uint64_t records) {
    return eventually([&] { return job.statistics().records >= records; });
  }
  Values sorted_output() {
    Values values = output();
    std::ranges::sort(values);
    return values;
  }

  std::atomic<int> calls_{0};
};

TEST_F(ProcessorTest, RepeatedCallsHaveOneOutput) {
  input({"a", "b", "c", "d"});
  const Processor job = copying([this](const Record&, Transaction& out) {
    EXPECT_EQ(outcome(out.commit()), "invalid_argument");
    if (calls_ == 2) throw std::runtime_error("once");
    if (calls_ == 5) out.abort().forget();
  });
  ASSERT_TRUE(reaches(job, 4));
  EXPECT_GE(job.statistics().aborts, 2U);
  broker_.crash();
  broker_.start().value();
  input({"e"});
  ASSERT_TRUE(reaches(job, 5));
  EXPECT_EQ(outcome(job.close()), "done");
  EXPECT_EQ(output(), (Values{"a", "b", "c", "d", "e"}));
  EXPECT_EQ(client_.close().undelivered, 0U);
}

TEST_F(ProcessorTest, ABadRecordStopsOnlyTheRestOfItsPartition) {
  input({"a", "b", "throws", "never"}, 0);
  input({"c", "d", "e", "refused", "never"}, 1);
  const Processor job = copying([](const Record& record, Transaction& out) {
    if (record.value == "throws") throw std::runtime_error("always");
    if (record.value == "refused") out.send("no name", "x");
  });
  ASSERT_TRUE(reaches(job, 5));
  EXPECT_EQ(sorted_output(), (Values{"a", "b", "c", "d", "e"}));
}

TEST_F(ProcessorTest, CommitsBeforeItGivesUpAPartition) {
  input({"a"}, 0);
  input({"b"}, 1);
  const Processor first = copying({}, 30min);
  ASSERT_TRUE(eventually([this] { return calls_ == 2; }));
  const Processor second = copying();
  ASSERT_TRUE(reaches(first, 2));
  input({"c"}, 0);
  input({"d"}, 1);
  ASSERT_TRUE(reaches(second, 1) && eventually([this] { return calls_ == 4; }));
  client_.close();
  EXPECT_EQ(sorted_output(), (Values{"a", "b", "c", "d"}));
}

TEST_F(ProcessorTest, StopCommitsBehindThePresentRecord) {
  input({"a", "b", "c"});
  copying(
      [this](const Record& record, Transaction&) {
        if (record.value == "b") client_.stop();
      },
      30min);
  EXPECT_TRUE(client_.run());
  EXPECT_EQ(output(), (Values{"a", "b"}));
  client_ = connect();
  ASSERT_TRUE(reaches(copying(), 1));
  EXPECT_EQ(output(), (Values{"a", "b", "c"}));
}

TEST_F(ProcessorTest, TakesItsIdBackButNotItsInstance) {
  const ProcessOptions options{.topics = {"in"}, .group = "g", .instance = "one"};
  const auto copy = [](const Record& record, Transaction& out) { out.send("out", {.value = record.value}); };
  const Processor job = *client_.process(options, copy).get();
  ASSERT_TRUE(other_.transactions({.id = "g.one"}).get());
  input({"a"});
  ASSERT_TRUE(reaches(job, 1));
  const Processor next = *other_.process(options, copy).get();
  input({"b"});
  EXPECT_EQ(client_.run().error().code, ErrorCode::fenced_instance);
  EXPECT_TRUE(job.failure());
  await_stored("b");
  EXPECT_TRUE(eventually([this] { return output() == Values{"a", "b"}; }));
}

TEST_F(ProcessorTest, RefusesWrongOptions) {
  const auto nothing = [](const Record&, Transaction&) {};
  for (const ProcessOptions& wrong :
       {ProcessOptions{.topics = {"in"}}, {.group = "g"}, {.topics = {"in"}, .group = "g", .commit_every = 1h}})
    EXPECT_EQ(client_.process(wrong, nothing).get().error().code, ErrorCode::invalid_argument);
}

}  // namespace
}  // namespace sluice::transaction_tests
