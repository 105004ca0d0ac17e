// Consumer groups as the library's users have them: an application knows where it was.
#include <set>
#include <stdexcept>

#include "tests/client/cutting_proxy.h"
#include "tests/client/group_fixture.h"

namespace sluice::client {
namespace {

TEST_F(ConsumerGroupTest, GoesOnBehindWhatWasProcessed) {
  publish(0, 100);
  for (const bool closes : {true, false}) {
    Client service = broker_.client();
    Subscriber member = join(service);
    EXPECT_EQ(process({member}, 100), closes ? numbers(0, 100) : numbers(100, 200));
    if (closes)
      need(member.close().get());
    else
      service.close();
    EXPECT_EQ(lag(), 0);
    EXPECT_TRUE(group().members.empty()) << "it has left";
    if (closes) publish(100, 200);
  }
}

TEST_F(ConsumerGroupTest, MembersShareThePartitionsAndMoveThemWithoutRepeats) {
  publish(0, 200);
  Client one = broker_.client(), other = broker_.client();
  std::vector<Subscriber> members = {join(one)};
  std::multiset<int> done = process(members, 200);
  members.push_back(join(other));
  const auto limit = std::chrono::steady_clock::now() + 30s;
  while (members[1].positions().size() < 2 && std::chrono::steady_clock::now() < limit) done.merge(process(members, 0));
  EXPECT_EQ(members[0].positions().size(), 2U);
  publish(200, 300);
  done.merge(process(members, 100));
  need(members[0].close().get());
  members.erase(members.begin());
  publish(300, 400);
  done.merge(process(members, 100));
  EXPECT_EQ(done, numbers(0, 400));
}

TEST_F(ConsumerGroupTest, OnlyCommitCommitsIfTheProgramWantsItSo) {
  publish(0, 10, 0);
  Client service = broker_.client();
  {
    Subscriber member = join(service, {.commit_every = 0ms});
    EXPECT_EQ(process({member}, 10), numbers(0, 10));
    need(member.commit().get());
    publish(10, 20, 0);
    EXPECT_EQ(process({member}, 10), numbers(10, 20));
    need(member.close().get());
  }
  Subscriber next = join(service, {.commit_every = 0ms});
  EXPECT_EQ(process({next}, 10), numbers(10, 20)) << "these were not committed";
}

TEST_F(ConsumerGroupTest, ABatchThatWasNotProcessedComesAgain) {
  publish(0, 10, 0);
  Subscriber member = join(client_);
  const auto store = [&] {
    const Batch batch = next(member);
    EXPECT_EQ(batch.records().front().offset, 0);
    throw std::runtime_error("the database is away");
  };
  EXPECT_THROW(store(), std::runtime_error);
  Batch again = next(member);
  ASSERT_EQ(again.records().front().offset, 0) << "the exception has destroyed it";
  again.redeliver(7);
  EXPECT_TRUE(again.empty());
  need(member.commit().get());
  EXPECT_EQ(lag(), 3);
  EXPECT_EQ(next(member).records().front().offset, 7);
}

TEST_F(ConsumerGroupTest, ThePositionIsBeforeTheFirstBatchThatIsStillHeld) {
  publish(0, 10, 0);
  Subscriber member = join(client_);
  Batch first = next(member);
  ASSERT_EQ(first.size(), 10U);
  publish(10, 20, 0);
  next(member).release();
  need(member.commit().get());
  EXPECT_EQ(lag(), 20);
  first.release();
  need(member.commit().get());
  EXPECT_EQ(lag(), 0);
}

TEST_F(ConsumerGroupTest, GivingALaterBatchBackKeepsEarlierOnesThatAreStillHeld) {
  publish(0, 10, 0);
  Subscriber member = join(client_);
  const Batch first = next(member);
  publish(10, 20, 0);
  next(member).redeliver();
  need(member.commit().get());
  EXPECT_EQ(lag(), 20) << "nobody has processed the first batch";
  EXPECT_EQ(next(member).records().front().offset, 0);
}

TEST_F(ConsumerGroupTest, ASoughtPositionIsCommitted) {
  publish(0, 10, 0);
  Subscriber member = join(client_);
  EXPECT_EQ(process({member}, 10), numbers(0, 10));
  EXPECT_EQ(need(member.seek({"orders", 0}, Position::offset(4)).get()), 4);
  need(member.commit().get());
  EXPECT_EQ(lag(), 6);
}

TEST_F(ConsumerGroupTest, ARestartOfTheNodeChangesNothing) {
  publish(0, 100);
  Subscriber member = join(client_);
  EXPECT_EQ(process({member}, 100), numbers(0, 100));
  const std::string id = group().members.at(0).id;
  broker_.stop();
  broker_.start();
  publish(100, 200);
  EXPECT_EQ(process({member}, 100), numbers(100, 200));
  EXPECT_EQ(group().members.at(0).id, id);
}

TEST_F(ConsumerGroupTest, ThePositionsOfAGroupCanBeSetAndDeleted) {
  const Admin admin = client_.admin();
  publish(0, 10, 0);
  need(admin.set_group_positions("billing", {{{"orders", 0}, 6}}).get());
  EXPECT_EQ(lag(), 4);
  {
    Subscriber member = join(client_);
    EXPECT_EQ(process({member}, 4), numbers(6, 10));
    EXPECT_EQ(admin.set_group_positions("billing", {{{"orders", 0}, 0}}).get().error().code,
              ErrorCode::group_not_empty);
    EXPECT_EQ(admin.delete_group("billing").get().error().code, ErrorCode::group_not_empty);
    need(member.close().get());
  }
  EXPECT_EQ(admin.set_group_positions("billing", {{{"nothing", 0}, 0}}).get().error().code, ErrorCode::unknown_topic);
  const auto groups = need(admin.list_groups().get());
  ASSERT_EQ(groups.size(), 1U);
  EXPECT_EQ(groups[0].name, "billing");
  need(admin.delete_group("billing").get());
  EXPECT_EQ(admin.describe_group("billing").get().error().code, ErrorCode::unknown_group);
  EXPECT_EQ(admin.delete_group("billing").get().error().code, ErrorCode::unknown_group);
}

TEST_F(ConsumerGroupTest, PartitionsThatCameAfterTheGroupBeginAtTheirStart) {
  need(client_.admin().set_group_positions("billing", {{{"orders", 0}, 0}}).get());  // so the group is not new
  publish(0, 40);
  need(client_.admin().create_topic({.name = "audit.new"}).get());
  Producer producer = client_.producer();
  need(producer.publish("audit.new", {.value = "40"}).get());
  need(client_.admin().create_topic({.name = "named"}).get());
  need(producer.publish("named", {.value = "41"}).get());
  Subscriber member = need(
      client_.subscribe({.topics = {"orders", "audit.*", "named"}, .from = Position::end(), .group = "billing"}).get());
  EXPECT_EQ(process({member}, 41), numbers(0, 41))
      << "only the topic that is named for the first time begins at `from`";
}

TEST_F(ConsumerGroupTest, TheNextProcessOfAnInstanceTakesItsPlaceAtOnce) {
  publish(0, 20);
  Client before = broker_.client(), after = broker_.client();
  Subscriber old = join(before, {.instance = "pod-1"});
  EXPECT_EQ(process({old}, 20), numbers(0, 20));
  need(old.commit().get());
  Subscriber next = join(after, {.instance = "pod-1"});
  publish(20, 40);
  std::multiset<int> done;
  const auto limit = std::chrono::steady_clock::now() + 30s;
  while (done.size() < 20 && std::chrono::steady_clock::now() < limit)
    for (const Record& record : need(next.poll(10ms))) done.insert(std::stoi(std::string(*record.value)));
  EXPECT_EQ(done, numbers(20, 40));
  EXPECT_EQ(group().members.size(), 1U);
  while (std::chrono::steady_clock::now() < limit) {
    const auto batch = old.poll(100ms);
    if (batch) continue;
    EXPECT_EQ(batch.error().code, ErrorCode::fenced_instance);
    return;
  }
  ADD_FAILURE() << "the old process does not learn of it";
}

TEST_F(ConsumerGroupTest, APartitionLeavesAfterTheCommitOfItsNotice) {
  publish(0, 40);
  Client one = broker_.client(), other = broker_.client();
  std::optional<Subscriber> first;
  SubscribeOptions options{.commit_every = 0ms};
  options.on_notice = [&](const SubscriptionNotice& notice) {
    if (notice.kind == SubscriptionNotice::Kind::leaving) first->commit().forget();
  };
  first = join(one, options);
  EXPECT_EQ(process({*first}, 40), numbers(0, 40));
  Subscriber second = join(other, {.commit_every = 0ms});
  const auto limit = std::chrono::steady_clock::now() + 30s;
  while (second.positions().size() < 2 && std::chrono::steady_clock::now() < limit) process({*first}, 0);
  EXPECT_EQ(process({*first, second}, 0), numbers(0, 0)) << "nothing comes twice";
}

TEST_F(ConsumerGroupTest, AMemberWhoseHandlesAreGoneHasLeftWhenItsClientIsClosed) {
  publish(0, 20);
  for (int round = 0; round < 10; ++round) {
    Client service = broker_.client();
    {
      Subscriber member = join(service);
      if (round == 0) EXPECT_EQ(process({member}, 20), numbers(0, 20));
    }
    service = Client();
    ASSERT_TRUE(group().members.empty()) << "round " << round;
  }
  EXPECT_EQ(lag(), 0);
}

TEST_F(ConsumerGroupTest, CommitTellsThatABatchWasReleasedTooLate) {
  publish(0, 40);
  Client one = broker_.client(), other = broker_.client();
  Subscriber slow = join(one, {.max_hold = 1ms});
  std::vector<Batch> held;
  while (held.size() < 4) held.push_back(next(slow));
  Subscriber second = join(other);
  EXPECT_EQ(process({second}, 20).size(), 20U) << "the other member gets two of the partitions";
  held.clear();
  EXPECT_EQ(slow.commit().get().error().code, ErrorCode::unknown_member);
  need(slow.commit().get());
}

TEST_F(ConsumerGroupTest, WhatIsGivenBackAgainAndAgainComesAfterAPause) {
  publish(0, 1, 0);
  Subscriber member = join(client_);
  const auto begin = std::chrono::steady_clock::now();
  for (int times = 0; times < 6; ++times) next(member).redeliver();
  EXPECT_GE(std::chrono::steady_clock::now() - begin, 300ms) << "20 + 40 + 80 + 160 ms";
}

TEST_F(ConsumerGroupTest, WrongUseIsRefused) {
  const auto code = [&](SubscribeOptions options) {
    options.group = "billing";
    const auto made = client_.subscribe(std::move(options)).get();
    return made ? ErrorCode{} : made.error().code;
  };
  EXPECT_EQ(code({.topics = {"orders"}, .queue_group = "workers"}), ErrorCode::invalid_argument);
  EXPECT_EQ(code({.partitions = {{{"orders", 0}, Position::start()}}}), ErrorCode::invalid_argument);
  EXPECT_EQ(code({}), ErrorCode::invalid_argument);
  const Subscriber alone = need(client_.subscribe({.topics = {"orders"}}).get());
  EXPECT_EQ(alone.commit().get().error().code, ErrorCode::unsupported);
}

TEST_F(ConsumerGroupTest, AMemberThatDoesNotPollLeavesUntilItDoes) {
  publish(0, 20);
  Subscriber stuck = join(client_, {.max_hold = 1ms});
  const auto limit = std::chrono::steady_clock::now() + 60s;
  while (!group().members.empty()) ASSERT_LT(std::chrono::steady_clock::now(), limit);
  EXPECT_EQ(process({stuck}, 20), numbers(0, 20));
}

TEST_F(ConsumerGroupTest, ABatchCountsThatWasHeldWhileItsPartitionWasPaused) {
  publish(0, 1, 0);
  Subscriber member = join(client_, {.credit_records = 16});
  Batch first = next(member);
  publish(1, 11, 0);
  const auto limit = std::chrono::steady_clock::now() + 60s;
  while (member.positions().at(0).high_watermark < 11) ASSERT_LT(std::chrono::steady_clock::now(), limit);
  need(member.pause({{"orders", 0}}).get());  // drops the queued records, which take most of the credit
  need(member.resume({{"orders", 0}}).get());
  need(member.commit().get());
  EXPECT_EQ(lag(), 11);
  first.release();
  EXPECT_EQ(process({member}, 10), numbers(1, 11));
  need(member.commit().get());
  EXPECT_EQ(lag(), 0);
}

TEST_F(ConsumerGroupTest, RedeliverSkipsNothingBehindItsBatch) {
  publish(0, 1, 0);
  Subscriber member = join(client_);
  Batch first = next(member);
  publish(1, 10, 0);
  first.redeliver(5);
  EXPECT_EQ(next(member).records().front().offset, 1);
}

TEST_F(ConsumerGroupTest, TopicsThatComeWhileAMemberRunsBeginAtTheirStart) {
  Subscriber member = need(client_.subscribe({.topics = {"orders", "audit.*", "later"}, .group = "billing"}).get());
  EXPECT_EQ(member.positions().size(), 4U) << "the first positions are committed when subscribe() completes";
  need(client_.admin().delete_topic("orders").get());
  int nth = 0;
  for (const std::string topic : {"orders", "audit.new", "later"}) {
    need(client_.admin().create_topic({.name = topic}).get());
    need(broker_.client().producer().publish(topic, {.value = std::to_string(nth++)}).get());
  }
  EXPECT_EQ(process({member}, 3), numbers(0, 3));
}

TEST_F(ConsumerGroupTest, CommitTellsThatAPartitionLeftWithoutIt) {
  publish(0, 40);
  Subscriber first = join(client_, {.commit_every = 0ms});
  EXPECT_EQ(process({first}, 40), numbers(0, 40));
  const auto begin = std::chrono::steady_clock::now();
  Subscriber second = join(client_, {.commit_every = 0ms});
  EXPECT_EQ(process({second}, 20).size(), 20U);
  EXPECT_GE(std::chrono::steady_clock::now() - begin, 2s) << "the first member had time to commit";
  EXPECT_EQ(first.commit().get().error().code, ErrorCode::unknown_member);
  EXPECT_EQ(lag(), 20) << "the partitions that it kept are committed";
  EXPECT_TRUE(first.resume({{"orders", 0}, {"orders", 3}}).get());
}

TEST_F(ConsumerGroupTest, CloseTellsThatItsCommitFailed) {
  publish(0, 4);
  Subscriber member = join(client_, {.commit_every = 1h});
  EXPECT_EQ(process({member}, 4), numbers(0, 4));
  broker_.stop();
  Pending<void> closed = member.close();
  client_.close(1ms);
  EXPECT_FALSE(closed.get());
}

}  // namespace
}  // namespace sluice::client
