// The plans for nodes that die or leave, and for moves that hang.
#include "tests/broker/core/balance/model_cluster.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

class ClusterRepairs : public ::testing::Test, public ModelCluster {
 protected:
  ::testing::AssertionResult refuses(int id, std::string_view words = "") const {
    const auto placed = check_removal(facts, NodeId(id));
    if (placed) return ::testing::AssertionFailure() << "the node may leave";
    return ::testing::AssertionResult(placed.error().message.find(words) != std::string::npos)
           << placed.error().message;
  }
};

TEST_F(ClusterRepairs, ADeadNodeIsReplacedDespiteAPauseAndFillsAgain) {
  grow("abcabc");
  facts.paused = node(2).down = true;
  run(5);
  EXPECT_EQ(replicas(2), 8U);
  kill(2);
  run(1);
  EXPECT_FALSE(facts.groups[0].row->names(NodeId(2)));
  run(30);
  EXPECT_EQ(replicas(5), 16U);
  facts.paused = false;
  EXPECT_TRUE(settles(10));
  restart(2);
  EXPECT_TRUE(settles(60));
  EXPECT_EQ(bytes(2), bytes(5));
}

TEST_F(ClusterRepairs, ADeadVoterWaitsForNoOtherMoveOfItsGroup) {
  grow("abcabc");
  const auto& group = facts.groups[1];
  const auto other_of_zone = [](NodeId id) { return NodeId((id.value + 2) % 6 + 1); };
  const NodeId moving = group.row->members[0], dead = group.row->members[1];
  facts.paused = true;
  hanging.insert(other_of_zone(moving));
  std::ranges::replace(facts.groups[1].row->members, moving, other_of_zone(moving));
  std::ranges::sort(facts.groups[1].row->members);
  kill(dead.value);
  run(60);
  EXPECT_FALSE(group.row->names(dead)) << said();
}

TEST_F(ClusterRepairs, OnlyARemovalReplacesADrainedNodeOrALostZone) {
  grow("abcabc");
  moves = 0;
  kill(3);
  node(3).drained = true;
  run(5);
  EXPECT_TRUE(says("it is drained"));
  node(3).drained = false;
  kill(6);
  run(5);
  EXPECT_TRUE(says("a third of the nodes"));
  EXPECT_EQ(moves, 0U);
  EXPECT_FALSE(refuses(3));
  node(3).leaving = node(6).leaving = true;
  EXPECT_TRUE(settles());
  EXPECT_EQ(replicas(3) + replicas(6), 0U);
}

TEST_F(ClusterRepairs, OtherZonesStandInForADeadOne) {
  grow("abcab");
  EXPECT_TRUE(refuses(3, "last one in zone c"));
  EXPECT_FALSE(refuses(4));
  kill(3);
  EXPECT_TRUE(settles());
  EXPECT_EQ(replicas(3), 0U);
  EXPECT_TRUE(says("Zone c has no live node"));
  EXPECT_FALSE(refuses(3));
  restart(3);
  EXPECT_TRUE(settles());
  EXPECT_EQ(replicas(3), facts.groups.size() - 1);
}

TEST_F(ClusterRepairs, MissingSpaceIsNamed) {
  grow("abcabc");
  foreign_bytes[5] = 890 * kGB;
  run(1);
  EXPECT_FALSE(refuses(2));
  foreign_bytes[5] = 894 * kGB;
  run(1);
  EXPECT_TRUE(refuses(2, "No node in zone b has space"));
  kill(2);
  EXPECT_FALSE(settles(30));
  EXPECT_TRUE(says("stuck: No node in zone b has space"));
  grow("b");
  EXPECT_EQ(replicas(2), 0U);
}

TEST_F(ClusterRepairs, AMoveWithoutASoundSourceSaysSoAtOnce) {
  grow("abcabc");
  hanging.insert(NodeId(5));
  node(2).leaving = true;
  run(2);
  EXPECT_FALSE(says("damaged"));
  for (Group& group : facts.groups) group.damaged = true;
  run(1);
  EXPECT_TRUE(says("have damaged files"));
}

TEST(ClusterDrains, EachGroupKeepsAVoterThatMayLead) {
  std::map<NodeId, NodeInfo> nodes;
  std::map<RaftGroupId, GroupRow> groups;
  groups[RaftGroupId(7)].members = {NodeId(1), NodeId(2), NodeId(3)};
  nodes[NodeId(1)].drained = true;
  EXPECT_TRUE(check_drain(nodes, groups, NodeId(2)));
  nodes[NodeId(2)].drained = true;
  EXPECT_TRUE(check_drain(nodes, groups, NodeId(2)));
  EXPECT_TRUE(check_drain(nodes, groups, NodeId(4)));
  EXPECT_FALSE(check_drain(nodes, groups, NodeId(3)));
}

TEST_F(ClusterRepairs, ALeaverWaitsForItsJoiningSuccessor) {
  grow("---");
  node(1).leaving = node(1).down = true;
  add('-').joining = true;
  run(5);
  EXPECT_EQ(replicas(1), 8U);
  node(4).joining = false;
  run(1);
  EXPECT_EQ(replicas(4), 8U);
  EXPECT_TRUE(settles());
  EXPECT_GE(leads(4), 2U);
}

TEST_F(ClusterRepairs, SixNodesShrinkToThree) {
  grow("abcabc");
  for (int id = 1; id <= 3; ++id) {
    EXPECT_FALSE(refuses(id));
    node(id).leaving = true;
    EXPECT_TRUE(settles());
    EXPECT_EQ(facts.groups[0].row->members.size(), id == 1 ? 5U : 3U);
  }
  for (int id = 4; id <= 6; ++id) EXPECT_GE(leads(id), 5U);
}

TEST_F(ClusterRepairs, AStuckMoveIsShownAndThenGetsAnotherTarget) {
  grow("-------");
  hanging = {NodeId(7)};
  node(2).leaving = true;
  run(29, 10s);
  EXPECT_FALSE(says("stuck"));
  run(5, 10s);
  EXPECT_TRUE(says("stuck: The move has made no progress"));
  run(60, 10s);
  for (const Group& group : facts.groups) EXPECT_EQ(std::ranges::count(group.replicas.all, NodeId(2)), 0);
}

TEST_F(ClusterRepairs, AStuckMoveWithoutAnotherTargetIsTakenBack) {
  grow("abc");
  hanging = {NodeId(4)};
  join("a");
  run(20, 1min);
  EXPECT_EQ(bytes(4), 0U);
  EXPECT_TRUE(says("A move to node 4 was stuck lately"));
}

TEST_F(ClusterRepairs, AGroupWithoutALeaderKeepsItsRow) {
  grow("---------");
  const GroupRow before = *facts.groups[1].row;
  kill(before.members[0].value);
  kill(before.members[1].value);
  run(30);
  EXPECT_EQ(facts.groups[1].row, before);
  EXPECT_TRUE(says("Group 1 has no leader"));
}

}  // namespace
}  // namespace sluice::broker
