// Node 9 decides who leads group 5.
#include "broker/service/cluster/known_leader.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace sluice::broker {
namespace {

class KnownLeaderTest : public ::testing::Test {
 protected:
  void claim(int node, std::uint64_t term, const std::vector<int>& voters = {1, 2, 3},
             std::uint64_t configuration = 10) {
    const std::vector<NodeId> nodes(voters.begin(), voters.end());
    known_.claim(NodeId(node), {group_, Term(term), {nodes, nodes, nodes}, {}, LogIndex(configuration)});
  }
  void follow(int node, std::uint64_t term, std::uint64_t configuration = 10) {
    own_ = {{NodeId(node), Term(term), false}, LogIndex(configuration)};
  }
  std::string leader() {
    const GroupLeadership is = known_.decide(NodeId(9), own_, down_);
    if (is.leader == NodeId()) return fmt::format("none in {}", is.term.value);
    return fmt::format("{} {} {}", is.leader.value, is.ready ? "serves" : "begins", is.term.value);
  }

  RaftGroupId group_{5};
  KnownLeader known_;
  OwnReplica own_;
  std::set<NodeId> down_;
};

TEST_F(KnownLeaderTest, WithoutAReplicaTheHighestTermWinsAndNeverGoesBack) {
  claim(2, 4);
  EXPECT_EQ(leader(), "2 serves 4");
  claim(1, 5);
  EXPECT_EQ(leader(), "1 serves 5");
  down_ = {NodeId(1)};
  EXPECT_EQ(leader(), "none in 5");
  down_.clear();
  EXPECT_EQ(leader(), "1 serves 5");
  known_.withdraw(NodeId(1));
  EXPECT_EQ(leader(), "none in 5");
  EXPECT_EQ(known_.believed().replicas.all.size(), 3U);
}

TEST_F(KnownLeaderTest, AVoterKnowsBetterThanAReport) {
  follow(1, 4);
  EXPECT_EQ(leader(), "1 begins 4");
  claim(1, 4, {1, 2, 9});
  EXPECT_EQ(leader(), "1 serves 4");
  follow(0, 4);
  EXPECT_EQ(leader(), "none in 4");
  follow(0, 4, 0);
  EXPECT_EQ(leader(), "1 serves 4") << "an empty or closed replica knows nothing";
}

TEST_F(KnownLeaderTest, AStaleReplicaHidesNoLeader) {
  follow(1, 4, 8);
  claim(1, 4);
  EXPECT_EQ(leader(), "1 serves 4");
  known_.withdraw(NodeId(1));
  EXPECT_EQ(leader(), "none in 4");
  claim(2, 5);
  EXPECT_EQ(leader(), "2 serves 5");
  follow(0, 7, 8);
  EXPECT_EQ(leader(), "2 serves 5") << "its own elections prove nothing";
}

TEST_F(KnownLeaderTest, AnOldCopyOfAnOnlyVoterLosesWhateverItsTerm) {
  claim(1, 20, {1}, 1);
  EXPECT_EQ(leader(), "1 serves 20");
  claim(2, 4);
  EXPECT_EQ(leader(), "2 serves 4");
  claim(1, 21, {1}, 1);
  EXPECT_EQ(leader(), "2 serves 4");
  claim(3, 5, {3}, 12);
  EXPECT_EQ(leader(), "3 serves 5") << "the cluster has shrunk";
}

TEST_F(KnownLeaderTest, TheOwnReplicaMustConfirmTheControllerAndAnOlderRelease) {
  claim(1, 4, {1, 2, 3}, 0);
  EXPECT_EQ(leader(), "none in 0");
  follow(1, 4);
  EXPECT_EQ(leader(), "1 serves 4");
  group_ = kControllerGroup;
  claim(2, 5);
  EXPECT_EQ(leader(), "1 serves 4");
  follow(2, 5);
  EXPECT_EQ(leader(), "2 serves 5");
}

}  // namespace
}  // namespace sluice::broker
