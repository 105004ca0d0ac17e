// The heartbeats of Kafka's share groups.
#include "tests/sim/definitions/queue_node.h"

namespace sluice::broker::sim {
namespace {

using namespace std::chrono_literals;

class ShareMembers : public QueueNode {
 protected:
  /// Returns the error, or the new epoch with the number of partitions if these were sent.
  std::string beat(std::int32_t epoch, std::optional<Names> topics = {}, const std::string& member = "anna") {
    ConsumerBeat request;
    request.name.member = member;
    request.epoch = epoch;
    request.topics = std::move(topics);
    const auto reply = answer_to<ConsumerBeatReply>([&](auto done) { queues().beat(kSomebody, "q", request, done); });
    if (reply->error) return text(reply->error);
    return std::to_string(reply->epoch) +
           (reply->assignment ? " has " + std::to_string(reply->assignment->size()) : "");
  }
  std::size_t members() {
    return answer_to<GroupList>([&](auto done) { queues().list_share_groups(kSomebody, done); })->groups.at(0).members;
  }
};

TEST_F(ShareMembers, EachGetsAllPartitionsAsTopicsComeGrowAndGo) {
  EXPECT_EQ(beat(kJoins, Names{"t", "later", "^t$"}), "1 has 3");
  EXPECT_EQ(beat(kJoins, Names{"t"}, "bert"), "2 has 3");
  EXPECT_EQ(beat(1), "1");
  add_topic("later", 2);
  EXPECT_EQ(beat(1), "1");  // it attaches the topic
  EXPECT_EQ(beat(1), "3 has 5");
  ASSERT_EQ(grow(4), "ok");
  EXPECT_EQ(beat(3), "4 has 6");
  delete_topic("later");
  EXPECT_EQ(beat(4), "5 has 4");
  EXPECT_EQ(beat(5, Names()), "6 has 0");
}

TEST_F(ShareMembers, ALostAnswerIsRepeatedAlsoAfterALossOfPower) {
  ASSERT_EQ(beat(kJoins, Names{"t"}), "1 has 3");
  ASSERT_EQ(grow(4), "ok");
  ASSERT_EQ(beat(1), "2 has 4");
  lose_power();
  EXPECT_EQ(beat(1), "2 has 4");
  EXPECT_EQ(beat(2), "2");
  EXPECT_EQ(beat(3), "fenced_member_epoch");
}

TEST_F(ShareMembers, AWrongHeartbeatCreatesNothing) {
  add_topic("live", 1, "memory");
  ASSERT_EQ(commit("group"), "ok");
  EXPECT_EQ(beat(kJoins), "invalid_argument");
  EXPECT_EQ(beat(kJoins, Names{"t"}, ""), "invalid_argument");
  EXPECT_EQ(beat(kJoins, Names{"live"}), "invalid_topic");
  EXPECT_EQ(beat(1, Names{"t"}), "unknown_member");
  EXPECT_EQ(beat(kLeaves), "-1");
  EXPECT_EQ(commit(), "ok");
  EXPECT_EQ(beat(kJoins, Names{"t"}), "name_taken");
  EXPECT_TRUE(view().queues().rows().empty());
}

TEST_F(ShareMembers, ToolsWaitUntilTheLastOneHasLeftOrIsSilent) {
  ASSERT_EQ(beat(kJoins, Names{"t"}), "1 has 3");
  ASSERT_EQ(beat(kJoins, Names{"t"}, "bert"), "2 has 3");
  lose_power();
  scheduler_.run_for(30s);
  EXPECT_EQ(beat(1), "1");
  EXPECT_EQ(members(), 2U);
  scheduler_.run_for(30s);
  EXPECT_EQ(members(), 1U);
  EXPECT_EQ(alter({"-t"}), "group_not_empty");
  EXPECT_EQ(remove("q", true), "group_not_empty");
  EXPECT_EQ(beat(kLeaves), "-1");
  EXPECT_EQ(remove("q", true), "ok");
}

TEST_F(ShareMembers, ADeletedQueueForgetsThem) {
  ASSERT_EQ(beat(kJoins, Names{"t"}), "1 has 3");
  ASSERT_EQ(remove(), "ok");
  ASSERT_EQ(create({"+t"}), "ok");
  lose_power();
  EXPECT_EQ(beat(1), "unknown_member");
}

}  // namespace
}  // namespace sluice::broker::sim
