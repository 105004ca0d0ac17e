// Replicas that a shard makes and deletes while it serves.
#include "tests/broker/shard/shard_machine.h"

namespace sluice::broker {
namespace {

struct ShardGroups : ::testing::Test, ShardMachine {
  ShardGroups() {
    finds_groups = true;
    EXPECT_TRUE(start());
    create();
    EXPECT_TRUE(produce("of the earlier replica"));
    checkpoint();
    groups = {kControllerGroup};
    waits_until_ready = false;
  }
  void remove() {
    bool removed = false;
    ASSERT_TRUE(shard().remove(kGroup, LogIndex(9), [&] { removed = true; }));
    run_until([&] { return removed; });
  }
  /// Whether this node grants its vote to node 2.
  bool votes_in(RaftGroupId group) {
    bool granted = false;
    shard().connect_peers([&](RaftGroupId, const RaftMessage& sent) { granted |= sent.granted; }, {});
    RaftMessage request;
    request.kind = RaftMessage::Kind::vote;
    request.from = NodeId(2);
    request.to = NodeId(1);
    request.term = Term(20);
    request.last_log_index = LogIndex(1);
    request.last_log_term = Term(1);
    shard().receive(group, request);
    run();
    shard().connect_peers({}, {});
    return granted;
  }

  const std::vector<NodeId> founders{NodeId(1), NodeId(2), NodeId(3)};
};

TEST_F(ShardGroups, TheFilesOfARemovedReplicaGo) {
  remove();
  run(Millis(500));
  EXPECT_EQ(files("group-1"), std::vector<std::string>());
  EXPECT_FALSE(votes_in(kGroup));
  EXPECT_EQ(shard().replica(kGroup), nullptr) << "a message makes no replica";
}

TEST_F(ShardGroups, AStartFinishesTheDeletion) {
  remove();
  ASSERT_FALSE(files("group-1.removed-9/").empty());
  ASSERT_TRUE(crash());
  run(Millis(500));
  EXPECT_EQ(files("group-1"), std::vector<std::string>());
}

TEST_F(ShardGroups, AnInvitedReplicaIsEmptyAfterACrashAndDoesNotVote) {
  const Term term = replica().leadership().term;
  EXPECT_EQ(shard().invite(kGroup, LogIndex(9)).error().code, Errc::conflict);
  remove();
  ASSERT_TRUE(shard().invite(kGroup, LogIndex(9)));
  ASSERT_TRUE(crash());
  ASSERT_NE(shard().replica(kGroup), nullptr);
  EXPECT_EQ(replica().log().last_index(), LogIndex(0));
  EXPECT_EQ(replica().leadership().term, term) << "its term and vote stay";
  EXPECT_FALSE(votes_in(kGroup));
}

TEST_F(ShardGroups, AFounderVotesAlsoAfterACrash) {
  ASSERT_TRUE(shard().found(RaftGroupId(2), founders));
  ASSERT_TRUE(crash());
  EXPECT_TRUE(votes_in(RaftGroupId(2)));
}

TEST_F(ShardGroups, ANodeThatHasHadAReplicaNeverFoundsItsGroup) {
  remove();
  for (int life = 0; life < 3; ++life) {
    ASSERT_TRUE(crash());
    EXPECT_FALSE(shard().found(kGroup, founders));
  }
}

}  // namespace
}  // namespace sluice::broker
