// When the controller calls a node dead, and a move stalled.
#include "broker/service/balance/cluster_watch.h"

#include <gtest/gtest.h>

#include "broker/core/balance/cluster_plan.h"
#include "broker/core/cluster/silences.h"
#include "broker/service/balance/balance_codec.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

/// Group 1 moves from node 3 to node 4.
class WatchedCluster : public ::testing::Test {
 protected:
  WatchedCluster() {
    for (NodeId id(1); id <= NodeId(4); id = id.next())
      EXPECT_TRUE(view_.apply_row(node_row_key(id), encode_node_row({id, "host", 9092}), 1));
    const std::vector voters{NodeId(1), NodeId(2), NodeId(3)};
    EXPECT_TRUE(view_.apply_row("group/1", encode_group_row({{NodeId(1), NodeId(2), NodeId(4)}, NodeId(1)}), 1));
    view_.set_replicas(RaftGroupId(1), {voters, voters, voters});
    watch_.look(0s);
  }
  void report(int node, SteadyTime now, std::uint64_t copied_bytes = 0, std::uint64_t applied = 0) {
    pb::NodeUsage usage;
    usage.add_hears(3);
    pb::NodeUsage::Group& group = *usage.add_groups();
    group.set_id(1);
    group.set_load(10);
    group.set_applied(applied);
    group.set_copy_steps(copied_bytes);
    group.set_copied_bytes(copied_bytes);
    watch_.take_report(NodeId(node), usage, now);
  }
  ClusterView view_;
  ClusterWatch watch_{view_, NodeId(1), {}, 0s};
};

TEST_F(WatchedCluster, ANodeIsDeadWhenNobodyHasHeardIt) {
  EXPECT_FALSE(watch_.look(1s));
  view_.set_down(NodeId(3), true, 1s);
  EXPECT_TRUE(watch_.look(1s));
  report(2, 10min);
  EXPECT_FALSE(watch_.facts(24min).nodes[2].dead);
  EXPECT_TRUE(watch_.facts(25min).nodes[2].dead);

  ClusterWatch successor(view_, NodeId(1), {}, 25min), patient(view_, NodeId(1), {.replace_after = 0s}, 0s);
  successor.look(25min);
  patient.look(0s);
  EXPECT_FALSE(successor.facts(39min).nodes[2].dead);
  EXPECT_FALSE(patient.facts(39min).nodes[2].dead);
}

/// Node 3 is down when a new controller begins, at 20 min.
class WatchOfNewController : public WatchedCluster {
 protected:
  WatchOfNewController() {
    view_.set_down(NodeId(3), true, 0s);
    successor_.look(20min);
  }
  void misses(int node, Millis watched, std::optional<Millis> unheard) {
    pb::NodeUsage usage;
    pb::NodeUsage::Silence& told = *usage.add_silences();
    told.set_node(3);
    told.set_watched_ms(static_cast<std::uint32_t>(watched.count()));
    if (unheard) told.set_unheard_ms(static_cast<std::uint32_t>(unheard->count()));
    successor_.take_report(NodeId(node), usage, 20min);
  }
  bool dies_at(SteadyTime time) {
    return !successor_.facts(time - 1ms).nodes[2].dead && successor_.facts(time).nodes[2].dead;
  }
  ClusterWatch successor_{view_, NodeId(1), {}, 20min};
};

TEST_F(WatchOfNewController, ContinuesFromTheLatestContactWhenAllNodesHaveReported) {
  misses(1, 12min, 12min);
  misses(2, 1min, std::nullopt);  // it has restarted
  successor_.take_report(NodeId(4), {}, 20min);
  EXPECT_TRUE(dies_at(35min)) << "node 4 may have heard it just now";
  misses(4, 1min, 10min);
  EXPECT_TRUE(dies_at(25min));
}

TEST_F(WatchOfNewController, CountsNoTimeInWhichNobodyWatched) {
  misses(1, 1min, 19min);
  misses(2, 2min, std::nullopt);
  misses(4, 0min, 19min);
  EXPECT_TRUE(dies_at(33min));
}

TEST_F(WatchOfNewController, IgnoresOldSilencesOnceTheNodeIsHeard) {
  pb::NodeUsage usage;
  usage.add_hears(3);
  successor_.take_report(NodeId(2), usage, 20min);
  for (const int node : {1, 2, 4}) misses(node, 19min, 19min);
  EXPECT_TRUE(dies_at(35min));
}

TEST(Silences, TheWatchBeginsAnewAfterAPauseOrWithoutAMajority) {
  Silences silences;
  const auto watched_at = [&](SteadyTime now, bool is_cut_off = false) {
    silences.begin_look(now, is_cut_off);
    return silences.of(NodeId(2)).value().watched;
  };
  silences.begin_look(1s, false);
  silences.see_up(NodeId(2), true);
  silences.see_up(NodeId(3), false);
  EXPECT_FALSE(silences.of(NodeId(2)));
  EXPECT_EQ(watched_at(2s), 1s);
  EXPECT_EQ(watched_at(3s, true), 0s);
  EXPECT_EQ(watched_at(4s), 1s);
  EXPECT_EQ(watched_at(60s), 0s);
  EXPECT_EQ(silences.of(NodeId(2)).value().unheard, Nanos(59s));
  EXPECT_FALSE(silences.of(NodeId(3)).value().unheard);
}

TEST_F(WatchedCluster, AReplacementOutlivesItsControllerUntilTheNodeIsHeard) {
  const std::vector others{NodeId(1), NodeId(2), NodeId(4)};
  ASSERT_TRUE(
      view_.apply_row("group/1", encode_group_row({others, NodeId(1), false, MoveReason::dead_node, NodeId(3)}), 2));
  view_.set_down(NodeId(3), true, 0s);
  watch_.inherit({.members = {NodeId(1), NodeId(2), NodeId(3), NodeId(4)}});
  EXPECT_FALSE(watch_.facts(0s).nodes[2].dead) << "it has been back since that move";
  watch_.inherit({.members = others});
  watch_.look(0s);
  EXPECT_TRUE(watch_.facts(0s).nodes[2].dead);
  report(2, 1s);
  EXPECT_FALSE(watch_.facts(1s).nodes[2].dead);
}

TEST_F(WatchedCluster, ADownNodeWithReplicasHasACountdownAndEndsTheBalance) {
  view_.set_down(NodeId(2), true, 0s);
  BalanceReport told;
  told.balanced = true;
  watch_.complete(told, 5min);
  EXPECT_FALSE(told.balanced);
  ASSERT_EQ(told.notes.size(), 1U);
  EXPECT_TRUE(told.notes[0].starts_with("Node 2 is replaced in 600 s")) << told.notes[0];
}

TEST_F(WatchedCluster, AMoveStallsFromItsLastProgressOn) {
  watch_.facts(0s);
  report(4, 1min, 100);
  EXPECT_EQ(watch_.facts(1min).groups[1].stalled_for, 0s);
  BalanceReport told;
  told.bytes_to_go = 300;
  watch_.complete(told, 1min);
  EXPECT_EQ(told.time_to_go, 3min);
  report(4, 4min, 100);
  EXPECT_EQ(watch_.facts(4min).groups[1].stalled_for, 3min);
}

TEST_F(WatchedCluster, ACopyThatBeginsAgainAndAgainStallsUntilItComesFurther) {
  SteadyTime now = 0s;
  const auto stalled_at = [&](std::uint64_t steps) {
    report(4, now += 1min, steps);
    return watch_.facts(now).groups[1].stalled_for;
  };
  for (const unsigned steps : {1, 90, 1, 50, 1, 50}) EXPECT_EQ(stalled_at(steps), 0s);
  for (const unsigned steps : {1, 50, 1, 50}) stalled_at(steps);
  EXPECT_EQ(stalled_at(90), 5min);
  EXPECT_EQ(stalled_at(91), 0s);
}

TEST_F(WatchedCluster, AReplicaThatFallsEverFurtherBehindStalls) {
  const auto stalled_at = [this](SteadyTime now, std::uint64_t applied, std::uint64_t by_leader) {
    report(1, now, 0, by_leader);
    report(4, now, 0, applied);
    return watch_.facts(now).groups[1].stalled_for;
  };
  stalled_at(0s, 0, 10);
  EXPECT_EQ(stalled_at(1min, 10, 100), 0s);
  EXPECT_EQ(stalled_at(3min, 50, 200), 2min);
  EXPECT_EQ(stalled_at(6min, 90, 300), 5min);
  EXPECT_EQ(stalled_at(7min, 350, 400), 0s);
}

TEST_F(WatchedCluster, AMoveGetsItsTimeAgainAfterAnOutageButNotAfterAnElection) {
  const auto stalled_for = [this](bool is_led, SteadyTime now) {
    view_.set_leadership(RaftGroupId(1), {NodeId(1), Term(2), is_led});
    return watch_.facts(now).groups[1].stalled_for;
  };
  stalled_for(false, 0s);
  EXPECT_EQ(stalled_for(false, 9min), 9min);
  EXPECT_EQ(stalled_for(true, 10min), 0s);
  stalled_for(false, 12min - 1s);
  EXPECT_EQ(stalled_for(true, 12min), 2min);
}

TEST_F(WatchedCluster, TheLoadOfAGroupIsThatOfAllItsLeaders) {
  report(1, 1s);
  report(2, 1s);
  EXPECT_EQ(watch_.facts(1s).groups[1].load, 20U);
}

TEST_F(WatchedCluster, ANewControllerKnowsWhichGroupsHadTopicsWhenTheReshapingBegan) {
  ClusterFacts first = watch_.facts(1s);
  first.groups.at(1).has_topics = true;
  const BalanceState state = plan_cluster(first).state;
  ASSERT_TRUE(state.reshaping);
  ClusterWatch successor(view_, NodeId(2), {}, 2s);
  EXPECT_TRUE(successor.facts(2s, decode_balance_state(encode_balance_state(state))).groups.at(1).has_topics);
  EXPECT_FALSE(successor.facts(2s).groups.at(1).has_topics);
}

}  // namespace
}  // namespace sluice::broker
