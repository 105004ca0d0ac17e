// The steps by which a group follows the rows of the nodes.
#include "broker/core/group_plan.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace sluice::broker {
namespace {

class GroupPlanning : public ::testing::Test {
 protected:
  /// Node 1 leads, and is the group's preferred leader among 1, 2 and 3.
  GroupPlanning() {
    while (preferred_leader(facts_.group, {NodeId(1), NodeId(2), NodeId(3)}) != NodeId(1)) ++facts_.group.value;
    join(1);
  }
  void join(int node) {
    rows_[NodeId(node)] = {NodeId(node), "host", 9092};
    if (node != 1) facts_.reachable.emplace_back(node);
  }
  void grow() {
    join(2);
    join(3);
    steps();
  }
  PlannedServer& server(int node) { return *std::ranges::find(facts_.servers, NodeId(node), &PlannedServer::id); }
  /// Makes all changes, and lists them. A new standby is in sync at once.
  std::string steps() {
    using enum RaftGroupChange::What;
    std::string made;
    for (auto change = plan_group(rows_, facts_); change && made.size() < 100; change = plan_group(rows_, facts_)) {
      const NodeId node = change->node;
      made += std::array{"add", "promote", "demote", "remove", "lead"}.at(static_cast<std::size_t>(change->what));
      made += std::to_string(node.value) + " ";
      if (change->what == add) facts_.servers.push_back({.id = node, .in_sync = true});
      if (change->what == promote || change->what == demote) server(node.value).voter = change->what == promote;
      if (change->what == remove) std::erase_if(facts_.servers, [&](const auto& each) { return each.id == node; });
      if (change->what == hand_over) facts_.leader = node;
    }
    return made;
  }

  std::map<NodeId, NodeInfo> rows_;
  RaftGroupFacts facts_{RaftGroupId(1), NodeId(1), {{NodeId(1), true, true}}};
};

TEST_F(GroupPlanning, ASecondNodeGetsNoVoteBeforeThereIsAThird) {
  join(2);
  EXPECT_EQ(steps(), "add2 ");
  join(3);
  EXPECT_EQ(steps(), "add3 promote2 promote3 ");
  join(4);
  EXPECT_EQ(steps(), "add4 ");
}

TEST_F(GroupPlanning, ALiveVoterLeavesAfterItsSuccessorVotes) {
  grow();
  join(4);
  steps();
  rows_[NodeId(2)].state = NodeState::leaving;
  facts_.voting = {NodeId(2)};
  EXPECT_EQ(steps(), "promote4 demote2 ");
  facts_.voting = {};
  EXPECT_EQ(steps(), "remove2 ") << "it gets entries until it votes in no group";
}

TEST_F(GroupPlanning, ADeadVoterLeavesFirst) {
  grow();
  join(4);
  server(2).in_sync = false;
  rows_[NodeId(2)].state = NodeState::leaving;
  EXPECT_EQ(steps(), "demote2 remove2 add4 promote4 ");
}

TEST_F(GroupPlanning, OldRowsRemoveNobody) {
  grow();
  rows_.erase(NodeId(3));
  EXPECT_EQ(steps(), "");
}

TEST_F(GroupPlanning, ALeaderComesBackWhenItHasSettled) {
  grow();
  server(2).in_sync = false;
  rows_[NodeId(1)].drained = true;
  EXPECT_EQ(steps(), "lead3 ");
  rows_[NodeId(1)].drained = false;
  EXPECT_EQ(steps(), "");
  server(1).settled = facts_.keeps_leader = true;
  EXPECT_EQ(steps(), "");
  facts_.keeps_leader = false;
  EXPECT_EQ(steps(), "lead1 ");
}

TEST_F(GroupPlanning, ANodeThatStopsHandsOverEvenToADrainedOne) {
  grow();
  server(1).stopping = server(2).stopping = rows_[NodeId(3)].drained = true;
  EXPECT_EQ(steps(), "lead3 ");
}

TEST_F(GroupPlanning, ALeaderWithAFullDiskHandsOverToANodeThatHasRoom) {
  grow();
  server(1).can_write = server(2).can_write = server(3).can_write = false;
  EXPECT_EQ(steps(), "");
  server(3).can_write = true;
  EXPECT_EQ(steps(), "lead3 ");
}

TEST_F(GroupPlanning, ADamagedLeaderStaysUntilAnotherNodeIsBetter) {
  grow();
  server(1).damaged = server(2).damaged = true;
  server(3).can_write = false;
  EXPECT_EQ(steps(), "");
  server(3).can_write = true;
  EXPECT_EQ(steps(), "lead3 ");
}

}  // namespace
}  // namespace sluice::broker
