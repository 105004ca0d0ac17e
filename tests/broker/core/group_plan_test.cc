// The steps by which a group follows the rows of the nodes.
#include "broker/core/cluster/group_plan.h"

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
    if (node != 1) facts_.available.emplace_back(node);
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
      made +=
          std::array{"add", "promote", "demote", "remove", "lead", "term"}.at(static_cast<std::size_t>(change->what));
      made += std::to_string(node.value) + " ";
      if (change->what == add) facts_.servers.push_back({.id = node, .in_sync = true});
      if (change->what == promote || change->what == demote) server(node.value).voter = change->what == promote;
      if (change->what == remove) std::erase_if(facts_.servers, [&](const auto& each) { return each.id == node; });
      if (change->what == hand_over) facts_.leader = node;
      if (change->what == hand_over || change->what == end_term) facts_.needs_later_term = {};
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
  facts_.needed = {NodeId(2)};
  EXPECT_EQ(steps(), "promote4 demote2 ");
  facts_.needed = {};
  EXPECT_EQ(steps(), "remove2 ") << "it gets entries until it votes in no group";
}

TEST_F(GroupPlanning, ADeadVoterLeavesJustBeforeItsSuccessorVotes) {
  grow();
  join(4);
  server(2).in_sync = false;
  rows_[NodeId(2)].state = NodeState::leaving;
  EXPECT_EQ(steps(), "add4 demote2 promote4 remove2 ");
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

/// Nodes 1 to 3 vote, and the cluster has six.
class GroupMoves : public GroupPlanning {
 protected:
  GroupMoves() {
    grow();
    for (const int node : {4, 5, 6}) join(node);
    facts_.row = &row_;
    want({1, 2, 3});
  }
  void want(std::initializer_list<int> members) {
    row_.members.clear();
    for (const int node : members) row_.members.emplace_back(node);
    row_.preferred = row_.members.front();
  }

  GroupRow row_;
};

TEST_F(GroupMoves, OnlyTheMembersOfTheRowAreServers) {
  EXPECT_EQ(steps(), "");
  want({1, 2, 5});
  EXPECT_EQ(steps(), "add5 promote5 demote3 remove3 ");
  want({2, 5, 6});
  EXPECT_EQ(steps(), "lead2 add6 promote6 demote1 remove1 ");
}

TEST_F(GroupMoves, AVoterThatLagsKeepsItsVoteDuringTheCopy) {
  want({1, 2, 4});
  facts_.servers.push_back({.id = NodeId(4)});
  server(3).in_sync = false;
  EXPECT_EQ(steps(), "");
  server(4).in_sync = true;
  EXPECT_EQ(steps(), "demote3 promote4 remove3 ");
}

TEST_F(GroupMoves, NoVoteGoesThatTheMajorityMayNeed) {
  want({1, 2, 4});
  facts_.servers.push_back({.id = NodeId(4), .voter = true});
  server(2).in_sync = false;
  EXPECT_EQ(steps(), "");
}

TEST_F(GroupMoves, ASpareCopyStaysWhileAVoterIsDown) {
  want({1, 2, 4});
  server(2) = {.id = NodeId(2), .voter = true, .down = true};
  EXPECT_EQ(steps(), "add4 promote4 demote3 ");
  server(2).down = false;
  EXPECT_EQ(steps(), "remove3 ");
}

TEST_F(GroupMoves, ARemovedDeadVoterDoesNotBlockATrim) {
  want({1, 2, 4});
  facts_.servers.push_back({.id = NodeId(4), .empty = true});
  server(3) = {.id = NodeId(3), .voter = true, .down = true};
  server(1).damaged = server(2).damaged = true;
  EXPECT_EQ(steps(), "") << "it may come back with the records";
  rows_[NodeId(3)].state = NodeState::leaving;
  EXPECT_EQ(steps(), "demote3 remove3 ");
}

TEST_F(GroupMoves, ALostReplicaIsRemovedAndNotDemoted) {
  facts_.available = {};
  server(3) = {.id = NodeId(3), .voter = true, .lost = true};
  EXPECT_EQ(steps(), "remove3 ");
  facts_.needs_later_term = NodeId(3);
  EXPECT_EQ(steps(), "lead2 ");
}

TEST_F(GroupMoves, ALeavingLeaderPrefersADrainedSuccessorToItself) {
  want({2, 3, 4});
  for (const int node : {2, 3, 4}) rows_[NodeId(node)].drained = true;
  EXPECT_EQ(steps(), "lead2 add4 promote4 demote1 remove1 ");
}

TEST_F(GroupMoves, TheControllersGroupKeepsAllOtherMembersAsStandbys) {
  facts_.group = kControllerGroup;
  want({1, 2, 4, 5, 6});
  EXPECT_EQ(steps(), "add4 promote4 add5 promote5 add6 promote6 demote3 ");
  rows_[NodeId(3)].state = NodeState::leaving;
  EXPECT_EQ(steps(), "remove3 ");
}

TEST_F(GroupPlanning, AnOnlyVoterEndsItsOwnTerm) {
  facts_.needs_later_term = NodeId(2);
  EXPECT_EQ(steps(), "term2 ");
}

}  // namespace
}  // namespace sluice::broker
