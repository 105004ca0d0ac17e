// The health, problems and verdicts of clusters whose nodes have only some groups.
#include "broker/core/cluster/cluster_health.h"

#include <gtest/gtest.h>

#include "broker/core/cluster/cluster_words.h"
#include "broker/core/console/node_problems.h"
#include "broker/core/console/problems.h"

namespace sluice::broker {
namespace {

/// A text of digits is a list of nodes.
class SpreadHealth : public testing::Test {
 protected:
  static std::vector<NodeId> ids(std::string_view digits) {
    std::vector<NodeId> nodes;
    for (const char digit : digits) nodes.emplace_back(digit - '0');
    return nodes;
  }
  void write(std::string_view key, const std::string& value) { EXPECT_TRUE(view_.apply_row(key, value, ++revision_)); }
  /// Each letter is the zone of a node, and `-` is none.
  void nodes(std::string_view zones) {
    write(kLevelKey, encode_number_row(2));
    NodeInfo node{NodeId(), "host", 9092};
    for (const char zone : zones) {
      node.id = node.id.next();
      node.zone = zone == '-' ? "" : std::string(1, zone);
      write(node_row_key(node.id), encode_node_row(node));
    }
  }
  void row(std::uint32_t id, std::string_view members, bool first = false) {
    write(group_row_key(RaftGroupId(id)), encode_group_row({ids(members), ids(members).front(), first}));
  }
  /// The first voter leads.
  void group(std::uint32_t id, std::string_view wanted, std::string_view voters, std::string_view in_sync) {
    row(id, wanted);
    view_.set_leadership(RaftGroupId(id), {ids(voters).front(), Term(2), true});
    view_.set_replicas(RaftGroupId(id), {ids(voters), ids(in_sync), ids(voters)});
  }
  void group(std::uint32_t id, std::string_view members) { group(id, members, members, members); }
  void six(std::string_view zones = "abcabc") {
    nodes(zones);
    group(0, "12345", "12345", "123456");
    group(1, "123");
    group(2, "456");
  }
  void down(std::string_view digits, bool is_down = true) {
    for (const NodeId node : ids(digits)) view_.set_down(node, is_down, {});
  }

  ClusterHealth health() const { return health_of(view_, NodeId(1)); }
  std::string in_sync() const {
    std::string text;
    for (const auto& one : health().members)
      text += std::to_string(one.in_sync) + "/" + std::to_string(one.replicas) + " ";
    return text;
  }
  std::string problems() const {
    NodeFacts facts;
    facts.shards.resize(1);
    facts.cluster = health();
    Figures figures;
    figures.self = NodeId(1);
    figures.missing.assign(view_.down().begin(), view_.down().end());
    figures.balance = balance_;
    const std::vector<Problem> own = find_problems(facts);
    std::string codes;
    for (const Problem& problem : problems_of(figures, Access::of_administrator(), &own))
      codes += problem.code + (problem.severity == Problem::Severity::notice ? "? " : " ");
    return codes;
  }
  std::string stoppable() const {
    std::string digits;
    for (const auto& [id, node] : view_.nodes())
      if (may_stop(view_, NodeId(1), id).may_stop) digits += std::to_string(id.value);
    return digits;
  }

  ClusterView view_;
  BalanceReport balance_;
  std::uint64_t revision_ = 0;
};

TEST_F(SpreadHealth, ANodeCountsOnlyItsOwnGroups) {
  six();
  EXPECT_TRUE(health().whole);
  EXPECT_EQ(in_sync(), "2/2 2/2 2/2 2/2 2/2 2/2 ");
  EXPECT_EQ(zones_text(health()), "Any one zone may die.");
  EXPECT_EQ(problems(), "");
  EXPECT_EQ(stoppable(), "123456");
}

TEST_F(SpreadHealth, AMoveIsNoProblemWhileTheOldVoterIsInSync) {
  six();
  group(1, "126", "123", "123");
  EXPECT_EQ(in_sync(), "2/2 2/2 2/2 2/2 2/2 2/3 ");
  for (const std::string_view voters : {"123", "1236", "126"}) {
    group(1, "126", voters, voters);
    EXPECT_TRUE(health().whole) << voters;
    EXPECT_EQ(health().without_failover, 0U) << voters;
    EXPECT_EQ(problems(), "") << voters;
  }
  group(1, "126", "123", "12");
  EXPECT_FALSE(health().whole);
  EXPECT_EQ(problems(), "replicas_behind ");
  EXPECT_EQ(stoppable(), "3456");
}

TEST_F(SpreadHealth, ANewcomerIsBehindBeforeItsRowsAreWritten) {
  nodes("--");
  group(0, "1", "1", "12");
  group(1, "1");
  EXPECT_FALSE(health().whole);
  group(1, "12", "1", "12");
  EXPECT_TRUE(health().whole);
  nodes("---");
  group(0, "123");
  EXPECT_FALSE(health().whole);
  EXPECT_EQ(in_sync(), "2/2 2/2 1/2 ");
  group(1, "123");
  EXPECT_TRUE(health().whole);
  EXPECT_EQ(zones_text(health()), "");
}

TEST_F(SpreadHealth, TheControllerNeedsFiveVotersFromLevelTwoOn) {
  six("------");
  group(0, "123", "123", "123456");
  EXPECT_FALSE(health().whole);
  write(kLevelKey, encode_number_row(1));
  EXPECT_TRUE(health().whole);
}

TEST_F(SpreadHealth, ANewGroupMayElectItsLeaderWhileItsFoundersAreUp) {
  six();
  row(3, "156", true);
  EXPECT_EQ(problems(), "");
  EXPECT_EQ(stoppable(), "123456");
  down("6");
  EXPECT_EQ(health().without_leader, 1U);
}

TEST_F(SpreadHealth, ZonesCountTheRealVoters) {
  six();
  group(1, "123", "124", "124");
  EXPECT_EQ(zones_text(health()), "1 of 3 groups would not outlive the loss of some zone.");
  EXPECT_EQ(problems(), "zones_broken ");
}

TEST_F(SpreadHealth, EachGroupUsesBothOfTwoZones) {
  six("ababab");
  EXPECT_EQ(zones_text(health()), "Neither zone may die. That needs a third zone.");
  EXPECT_EQ(problems(), "");
  group(1, "135");
  EXPECT_EQ(problems(), "zones_broken ");
  six("aaaaaa");
  EXPECT_EQ(problems(), "");
}

TEST_F(SpreadHealth, UnequalZonesAreANotice) {
  six("abcaba");
  group(2, "345");
  EXPECT_TRUE(health().whole);
  EXPECT_EQ(problems(), "zones_unequal? ");
}

TEST_F(SpreadHealth, ZonesThatDifferOnlyInCaseAreAWarning) {
  six("abcabC");
  EXPECT_EQ(problems(), "zones_alike ");
  EXPECT_TRUE(zones_text(health()).starts_with("Check cluster.zone: the names C and c"));
}

TEST_F(SpreadHealth, DamageIsAProblemOfTheClusterWhenNoReplicaIsSound) {
  six();
  for (const NodeId node : ids("123")) {
    EXPECT_FALSE(problems().starts_with("all_replicas_damaged"));
    view_.set_faults(node, {.damaged = {RaftGroupId(1)}});
  }
  EXPECT_TRUE(problems().starts_with("all_replicas_damaged"));
}

TEST_F(SpreadHealth, ARemovalIsNotCalledPaused) {
  balance_.paused = true;
  balance_.moves.emplace_back().reason = MoveReason::removal;
  EXPECT_EQ(balance_text(balance_), "Balancing is paused, but repairs and removals go on: 1 move to go.");
}

TEST_F(SpreadHealth, AReplacedNodeHidesNoOtherProblem) {
  six();
  down("6");
  group(2, "345", "456", "45");
  EXPECT_EQ(problems(), "nodes_down ");
  EXPECT_EQ(stoppable(), "123");
  group(2, "345");
  EXPECT_EQ(problems(), "node_replaced ");
  EXPECT_EQ(health().without_failover + health().lacking_replicas, 0U);
  EXPECT_FALSE(health().whole);
  group(2, "345", "345", "34");
  EXPECT_EQ(problems(), "node_replaced replicas_behind ");
}

TEST_F(SpreadHealth, OnlyVotersDecideWhetherANodeIsCutOff) {
  six("--------");
  view_.set_leadership(kControllerGroup, {});
  down("45678");
  EXPECT_FALSE(view_.is_cut_off());
  down("678", false);
  down("3");
  EXPECT_TRUE(view_.is_cut_off());
}

TEST_F(SpreadHealth, ABrokenLinkCountsOnlyWhereAMajorityNeedsIt) {
  six();
  view_.set_faults(NodeId(1), {.unlinked = {NodeId(4)}});
  EXPECT_EQ(health().without_failover, 0U);
  view_.set_faults(NodeId(1), {.unlinked = {NodeId(2)}});
  EXPECT_EQ(health().without_failover, 1U);
  EXPECT_EQ(stoppable(), "12456");
}

TEST_F(SpreadHealth, ManyBrokenLinksAreSummedUp) {
  nodes(std::string(kMostNodes, '-'));
  for (const auto& [id, node] : view_.nodes()) view_.set_faults(id, {.unlinked = {NodeId(1)}});
  ASSERT_EQ(health().faults.size(), 6U);
  EXPECT_TRUE(health().faults.back().text.ends_with("In all, 63 links are broken."));
}

TEST_F(SpreadHealth, OnlyMovesThatCannotGoOnAreProblems) {
  six();
  balance_.moves.resize(2);
  balance_.moves[0].begun = true;
  balance_.bytes_to_go = 512;
  balance_.time_to_go = std::chrono::minutes(50);
  EXPECT_EQ(balance_text(balance_), "Balancing: 512 B to go, about 50 minutes.");
  EXPECT_EQ(problems(), "");
  balance_.moves[0].stuck = true;
  EXPECT_EQ(problems(), "moves_stuck ");
  balance_.moves[1].stuck = true;
  EXPECT_EQ(problems(), "moves_blocked moves_stuck ");
  EXPECT_EQ(balance_text(balance_), "Balancing: 512 B to go. 2 moves can't go on.");
}

}  // namespace
}  // namespace sluice::broker
