// Links, reports and questions between nodes that share only some groups. "2.1" is shard 1 of node 2.
#include "tests/broker/peer/linked_shards.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

TEST_F(LinkedShards, LinksFollowTheRowsAndEndAfterAnIdleMinute) {
  start({2, 3, 2});
  EXPECT_EQ(links_of(1, 0), "2.0 3.0");
  EXPECT_EQ(links_of(1, 1), "");
  row(5, {1, 2});
  run();
  EXPECT_EQ(links_of(1, 1), "2.2");
  row(5, {1, 3});
  for (int look = 0; look < 6200; ++look, run(10ms)) {
    ASSERT_TRUE(at(1, 1).links.unlinked().empty() && at(2, 2).links.unlinked().empty()) << look;
    if (look == 5900) EXPECT_EQ(links_of(1, 1), "2.2 3.1");
  }
  EXPECT_EQ(links_of(1, 1), "3.1");
  EXPECT_EQ(links_of(1, 0), "2.0 3.0");
}

TEST_F(LinkedShards, EitherSideMayBeAloneWithItsNeed) {
  start({3, 3});
  row(1, {1, 2}, 1);
  CopyQuestion copy;
  copy.group = RaftGroupId(2);
  at(2, 2).links.ask(NodeId(1), copy, [](const Result<CopyAnswer>&) {});
  run(400ms);
  EXPECT_EQ(links_of(2, 1), "1.1");
  EXPECT_EQ(links_of(1, 2), "2.2");
}

TEST_F(LinkedShards, ANodeWithoutTheReplicaFollowsTheLeaders) {
  start({2, 3, 4});
  const RaftGroupId group(5);
  const ClusterView& view = at(3).context.view;
  lead(1, 5, 2);
  EXPECT_TRUE(view.groups().empty()) << "the row has not come yet";
  row(5, {1, 2});
  run();
  EXPECT_EQ(view.leadership(group), (GroupLeadership{NodeId(1), Term(2), true}));
  lead(2, 5, 3);
  EXPECT_EQ(leader_of(at(3, 2).context, group), NodeId(2));
  EXPECT_EQ(view.replicas(group, NodeId(3)).in_sync, std::vector{NodeId(2)});
  lead(2, 5, 0);
  EXPECT_EQ(view.leadership(group), (GroupLeadership{NodeId(), Term(3), false}));
  lead(1, 5, 4);
  at(3, 1).context.view.set_down(NodeId(1), true, scheduler_.now());
  at(3, 1).leaders.nodes_changed();
  EXPECT_EQ(view.leadership(group), (GroupLeadership{NodeId(), Term(4), false}));
  EXPECT_FALSE(at(3, 1).links.reachable(NodeId(1), group));
}

TEST_F(LinkedShards, TheReportOfAnOlderNodeCoversOnlyOneOfItsShards) {
  start({1});
  row(2, {7});
  const auto report = [this](std::uint32_t shard, std::vector<LedGroup> groups) {
    at(1).members.take_report(NodeId(7), {.groups = std::move(groups), .shard = ShardId(shard), .shards = 2});
    return at(1).context.view.led_by(NodeId(7)).size();
  };
  for (const std::uint32_t group : {1, 2}) at(1).leaders.changed(RaftGroupId(group), {NodeId(7), Term(2), false});
  EXPECT_EQ(report(1, {{RaftGroupId(1), Term(2), {}}}), 1U);
  EXPECT_EQ(report(0, {{RaftGroupId(2), Term(2), {}}}), 2U);
  EXPECT_EQ(report(1, {}), 1U);
  EXPECT_FALSE(at(1).members.has_first_link(NodeId(7))) << "it passes no question on";
}

TEST_F(LinkedShards, AQuestionFromAnyShardReachesTheShardOfTheLeader) {
  start({2, 3, 4});
  row(9, {2, 3});
  for (std::uint32_t group = 1; group <= 9; ++group) {
    lead(2, group, 2);
    for (std::size_t shard = 0; shard < 4; ++shard)
      EXPECT_EQ(ask_leader(at(3, shard), group), fmt::format("2.{}", group % 3));
  }
  EXPECT_EQ(links_of(3, 1), "2.0");
  EXPECT_EQ(links_of(3, 2), "") << "a question makes no link";
}

TEST_F(LinkedShards, ANodeWithoutTheReplicaBridgesABrokenLink) {
  start({3, 3, 3});
  row(1, {1, 2});
  row(2, {1});
  run();
  network_.block(at(1).owner, at(2).owner);
  run(2s);
  EXPECT_EQ(links_of(2, 1), "1.1");
  EXPECT_EQ(at(2, 1).links.unlinked(), std::set{NodeId(1)});
  EXPECT_TRUE(at(2, 2).links.unlinked().empty());
  lead(1, 2, 2);
  EXPECT_EQ(ask_leader(at(2), 2), "1.2");
  network_.unblock(at(1).owner, at(2).owner);
  run(2s);
  EXPECT_TRUE(at(2, 0).links.unlinked().empty() && at(2, 1).links.unlinked().empty());
}

TEST_F(LinkedShards, AShardWithoutLinksKnowsTheTimeOfTheCluster) {
  start({2, 1, 1});
  for (const std::size_t shard : {0, 1}) at(1, shard).clock.set_wall_skew(1h);
  run(2s);
  EXPECT_LT(std::chrono::abs(at(1, 1).context.cluster_time() - at(2).clock.wall()), 1s);
}

TEST_F(LinkedShards, TheLeadersOfAShardShareFourWindows) {
  start(std::vector<std::uint32_t>(9, 1));
  RaftMessage append;
  append.to = NodeId(1);
  append.term = Term(2);
  for (int node = 2; node <= 9; ++node) at(node).host.beats = {{RaftGroupId(1), append}};
  run();
  append.entry_count = 100;
  for (int node = 2; node <= 9; ++node) at(node).links.send(RaftGroupId(1), append);
  run();
  EXPECT_EQ(at(1).host.entries(), 40U) << "a window holds 10";
  for (int node = 4; node <= 9; ++node) at(node).host.beats.clear();
  run();
  const auto& received = at(1).host.received;
  EXPECT_TRUE(std::ranges::any_of(received, [](const GroupMessage& each) {
    return each.message.from == NodeId(2) && each.message.prev_index.plus(each.message.entry_count) == LogIndex(10);
  })) << "each of two leaders has a whole window";
}

}  // namespace
}  // namespace sluice::broker
