// The plans for a cluster that gets its first rows, grows, and then stays calm.
#include "tests/broker/core/balance/model_cluster.h"

namespace sluice::broker {
namespace {

using namespace std::chrono_literals;

TEST(ClusterGrowth, ThreeNodesGetAllGroupsWithoutReports) {
  ModelCluster cluster;
  cluster.facts.awaits_reports = cluster.facts.paused = true;
  for (std::size_t nodes = 1; nodes <= 3; ++nodes) {
    cluster.add('-', 0);
    cluster.run(1);
    ASSERT_EQ(cluster.plan.rows.size(), 9U);
    for (const auto& [group, row] : cluster.plan.rows) {
      EXPECT_EQ(row.members.size(), nodes);
      EXPECT_EQ(row.preferred, nodes < 3 ? NodeId(1) : preferred_leader(group, row.members));
    }
  }
}

void expect_six_even_nodes(std::uint32_t shards, std::uint64_t size, std::string_view zones, int apart) {
  SCOPED_TRACE(::testing::Message() << shards << " shards, " << size << " bytes, " << zones << ", " << apart);
  ModelCluster cluster(shards, size);
  for (auto& group : cluster.facts.groups) group.load = group.has_topics ? size / 100 : 0;
  cluster.grow(zones);
  const std::uint64_t bytes = cluster.bytes(1);
  cluster.copied_bytes = 0;
  cluster.join(zones, apart);
  ASSERT_TRUE(cluster.settles(60)) << cluster.said();
  EXPECT_EQ(cluster.facts.groups.size(), 8 * shards + 1);
  EXPECT_EQ(cluster.facts.groups[0].row->members.size(), 5U);
  // Without zones, a complete balancing after each join has to move some replicas twice.
  EXPECT_LE(cluster.copied_bytes, 3 * bytes / 2 * (apart > 10 && zones == "---" ? 14 : 12) / 10);
  for (int id = 1; id <= 6; ++id) {
    EXPECT_EQ(cluster.bytes(id), bytes / 2) << id;
    EXPECT_NEAR(cluster.replicas(id), 4 * shards, shards == 4 ? 1 : 0) << id;
    EXPECT_GE(cluster.leads(id), shards) << id;
    EXPECT_LE(cluster.load(id), (4 * shards + 5) / 6 * (size / 100)) << id;
    EXPECT_GE(cluster.load(id), 4 * shards / 6 * (size / 100)) << id;
  }
  cluster.moves = 0;
  for (auto& group : cluster.facts.groups) group.has_topics = true;
  cluster.run(3, 1h);
  EXPECT_EQ(cluster.moves, 0U) << "a new topic moves nothing";
}

TEST(ClusterGrowth, SixNodesHalveTheWorkOfThree) {
  for (const std::uint32_t shards : {1U, 2U, 4U})
    for (const std::uint64_t size : {1'000ULL, 100'000'000ULL, 10'000'000'000ULL})
      for (const char* zones : {"abc", "---"})
        for (const int apart : {1, 4, 40}) expect_six_even_nodes(shards, size, zones, apart);
}

TEST(ClusterGrowth, EachNodeLeadsSomething) {
  for (const int apart : {1, 30}) {
    for (std::size_t nodes = 4; nodes <= 12; ++nodes) {
      ModelCluster cluster(1, 1'000);
      cluster.join(std::string(nodes, '-'), apart);
      ASSERT_TRUE(cluster.settles());
      for (const auto& node : cluster.facts.nodes) EXPECT_GE(cluster.leads(node.id.value), 1U) << nodes << " nodes";
    }
  }
}

TEST(ClusterGrowth, TheFirstRowsOfAnUpgradedClusterCopyNothing) {
  for (const std::string_view zones : {"----", "-----", "aabbcc", "-------"}) {
    ModelCluster cluster;
    std::vector<NodeId> all;
    for (const char zone : zones) all.push_back(cluster.add(zone).id);
    for (auto& group : cluster.facts.groups) group.replicas = {all, all, {all.begin(), all.begin() + 3}};
    ASSERT_TRUE(cluster.settles());
    EXPECT_EQ(cluster.copied_bytes, 0U) << zones;
    for (const NodeId id : all) EXPECT_GE(cluster.bytes(id.value), 24 / all.size() * ModelCluster::kGB) << zones;
    for (const auto& group : cluster.facts.groups) EXPECT_GE(cluster.zones(group.row->members), 3U);
  }
}

TEST(ClusterGrowth, TheFirstRowsWaitForANodeThatIsDown) {
  ModelCluster cluster;
  std::vector<NodeId> all;
  for (int nth = 0; nth < 5; ++nth) all.push_back(cluster.add('-').id);
  for (auto& group : cluster.facts.groups) group.replicas = {all, all, {all.begin(), all.begin() + 3}};
  cluster.facts.nodes.back().down = true;
  EXPECT_TRUE(plan_cluster(cluster.facts).rows.empty());
  cluster.facts.nodes.back().dead = true;
  EXPECT_FALSE(plan_cluster(cluster.facts).rows.empty());
}

TEST(ClusterGrowth, NoneOfThreeZonesGetsTheMajorityOfTheController) {
  ModelCluster cluster;
  for (const char zone : std::string_view("aaabc")) {
    cluster.add(zone);
    ASSERT_TRUE(cluster.settles());
  }
  const std::vector<NodeId>& voters = cluster.facts.groups[0].row->members;
  EXPECT_EQ(voters.size(), 3U);
  EXPECT_EQ(cluster.zones(voters), 3U);
}

TEST(ClusterGrowth, NoShardFoundsMoreThanSixteenGroups) {
  ModelCluster cluster(1);
  cluster.add('-');
  cluster.add('-').shards = 32;
  cluster.add('-').shards = 32;
  ASSERT_TRUE(cluster.settles());
  EXPECT_EQ(cluster.replicas(1), 16U);
}

TEST(ClusterGrowth, FullDisksTakeOnlyNearlyEmptyGroups) {
  for (const std::uint64_t size : {std::uint64_t{1'000}, ModelCluster::kGB}) {
    ModelCluster cluster(2, size);
    for (int id = 1; id <= 4; ++id) cluster.foreign_bytes[id] = 850 * ModelCluster::kGB;
    cluster.grow("----");
    EXPECT_EQ(cluster.bytes(4), size == 1'000 ? 6'000U : 0U);
    EXPECT_EQ(static_cast<bool>(cluster.says("over 80 % full")), size != 1'000);
  }
}

class CalmCluster : public ::testing::Test, public ModelCluster {
 protected:
  CalmCluster() {
    grow("------");
    for (Group& group : facts.groups) group.bytes = kGB;
    run(2, 1h);
    moves = changes = 0;
  }
  void swell(int id, std::uint64_t size) {
    for (Group& group : facts.groups) group.bytes = group.row->names(NodeId(id)) ? size : kGB;
  }
  void heat(int id) {
    for (Group& group : facts.groups) group.load = group.leader == NodeId(id) ? 9'000'000 : 1'000'000;
  }
};

TEST_F(CalmCluster, ASmallImbalanceStays) {
  swell(2, kGB * 13 / 10);
  run(3, 1h);
  EXPECT_EQ(changes, 0U);
}

TEST_F(CalmCluster, ARollingUpgradeMovesNoData) {
  swell(2, 5 * kGB);
  for (int id = 1; id <= 6; ++id) {
    node(id).down = true;
    run(3, 1min);
    restart(id);
    run(9, 1min);
  }
  EXPECT_EQ(changes, 0U);
  EXPECT_TRUE(says("node 6 has restarted"));
  EXPECT_TRUE(settles());
  EXPECT_GT(moves, 0U);
}

TEST_F(CalmCluster, AJoinEndsTheCalm) {
  restart(2);
  run(5);
  join("-");
  EXPECT_TRUE(settles(60));
  EXPECT_GE(bytes(7), 6 * kGB);
}

TEST_F(CalmCluster, APauseAndADrainHoldBalancing) {
  swell(2, 5 * kGB);
  for (bool* const hold : {&facts.paused, &node(3).drained}) {
    *hold = true;
    EXPECT_FALSE(settles(5));
    EXPECT_TRUE(says(facts.paused ? "is paused" : "node 3 is drained"));
    *hold = false;
  }
  EXPECT_EQ(changes, 0U);
}

TEST_F(CalmCluster, AReshapingWithNothingToDoEndsDespiteAPause) {
  facts.state.reshaping = true;
  EXPECT_TRUE(settles());
  facts.state.reshaping = facts.paused = true;
  EXPECT_TRUE(settles(1));
}

TEST_F(CalmCluster, GroupsRest) {
  for (Group& group : facts.groups) group.row->moved_ms = group.row->preferred_ms = facts.now.count();
  swell(2, 5 * kGB);
  heat(2);
  run(9, 1min);
  EXPECT_EQ(changes, 0U);
  run(50, 1min);
  EXPECT_GT(changes, 0U);
  EXPECT_EQ(moves, 0U);
  run(2, 1min);
  EXPECT_GT(moves, 0U);
}

TEST_F(CalmCluster, LoadMovesOnlyLeadersAndSparesMemoryTopics) {
  heat(2);
  const std::uint64_t before = load(2);
  for (Group& group : facts.groups) group.keeps_leader = true;
  EXPECT_TRUE(settles());
  EXPECT_EQ(load(2), before);
  for (Group& group : facts.groups) group.keeps_leader = false;
  EXPECT_TRUE(settles());
  EXPECT_LE(load(2), 10'000'000U);
  EXPECT_EQ(moves, 0U);
}

TEST_F(CalmCluster, AFillingDiskShedsWhatItMustAndTakesNothingBack) {
  for (Group& group : facts.groups) group.bytes = group.row->members.size() == kMostVoters ? 20 * kGB : 0;
  foreign_bytes[2] = 890 * kGB - bytes(2);
  ASSERT_TRUE(settles()) << said();
  EXPECT_EQ(node(2).used_bytes, 790 * kGB);
  for (int swings = 0; swings < 3; ++swings) {
    foreign_bytes[2] -= 80 * kGB;
    run(5, 1h);
    foreign_bytes[2] += 80 * kGB;
    run(5, 1h);
  }
  EXPECT_EQ(moves, 5U);
  foreign_bytes[2] = 0;
  EXPECT_TRUE(settles(50, 1h));
  EXPECT_GE(replicas(2), 7U);
}

TEST_F(CalmCluster, FullDisksThatNoMoveHelpsAreNamed) {
  foreign_bytes[2] = 900 * kGB;
  EXPECT_TRUE(settles());
  EXPECT_TRUE(says("No move can bring the disk of node 2 below 80 %")) << "its groups are tiny";
  for (Group& group : facts.groups) group.bytes = 5 * kGB;
  for (int id = 1; id <= 6; ++id) foreign_bytes[id] = 800 * kGB;
  run(3, 1h);
  EXPECT_TRUE(says("disks of nodes 1, 2, 3, 4, 5, 6"));
  EXPECT_EQ(moves, 0U);
}

TEST_F(CalmCluster, AHugePartitionIsNamed) {
  facts.groups[3].bytes = 300 * kGB;
  facts.groups[3].largest = "partition 2 of topic 'orders'";
  EXPECT_TRUE(settles());
  EXPECT_TRUE(says("Group 3 has"));
  EXPECT_TRUE(says("partition 2 of topic 'orders'"));
}

}  // namespace
}  // namespace sluice::broker
