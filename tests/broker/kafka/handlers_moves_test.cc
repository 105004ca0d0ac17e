// Kafka's clients see zones, and a group that moves from node 3 to node 4.
#include <gtest/gtest.h>

#include "protocol/kafka/messages.h"
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

class MovingGroup : public ListenerTest {
 protected:
  MovingGroup() {
    for (std::int32_t id = 1; id <= 4; ++id) broker_.add_node(id, "host", 9000 + id);
    broker_.add_topic("orders", 2);
    const GroupRow row{.members = nodes({1, 2, 4}), .preferred = NodeId(2), .from = NodeId(3), .to = NodeId(4)};
    CHECK(broker_.view.apply_row(group_row_key(RaftGroupId(1)), encode_group_row(row), 100));
    has({1, 2, 3, 4}, {1, 2, 3});
  }
  using Ids = std::initializer_list<std::int32_t>;
  static std::vector<NodeId> nodes(Ids ids) { return {ids.begin(), ids.end()}; }
  void has(Ids all, Ids voters) { broker_.view.set_replicas(RaftGroupId(1), {nodes(all), nodes(all), nodes(voters)}); }
  std::vector<kafka::OngoingTopic> moves(const kafka::ListPartitionReassignmentsRequest& request = {}) {
    return client_->ask<kafka::ListPartitionReassignmentsResponse>(0, request).topics;
  }
  kafka::MetadataResponse metadata() {
    kafka::MetadataRequest request;
    request.topics.reset();
    return client_->ask<kafka::MetadataResponse>(12, request);
  }
  std::unique_ptr<TestClient> client_ = connect();
};

TEST_F(MovingGroup, EachStepIsListedUntilTheOldReplicaHasLeft) {
  const auto expect_listed = [this](Ids all, Ids voters) {
    has(all, voters);
    const kafka::OngoingPartition move = moves().at(0).partitions.at(1);
    EXPECT_EQ(move.replicas, nodes({2, 4, 1, 3}));
    EXPECT_EQ(move.adding_replicas, nodes({4}));
    EXPECT_EQ(move.removing_replicas, nodes({3}));
  };
  expect_listed({1, 2, 3}, {1, 2, 3});
  expect_listed({1, 2, 3, 4}, {1, 2, 3});
  expect_listed({1, 2, 3, 4}, {1, 2, 3, 4});
  has({1, 2, 4}, {1, 2, 4});
  EXPECT_TRUE(moves().empty());
}

TEST_F(MovingGroup, OnlyTheNamedPartitionsAreListed) {
  kafka::ListPartitionReassignmentsRequest request;
  request.topics = {{"orders", {PartitionIndex(1), PartitionIndex(1), PartitionIndex(9)}},
                    {"none", {PartitionIndex(0)}}};
  const auto listed = moves(request);
  ASSERT_EQ(listed.size(), 1U);
  ASSERT_EQ(listed[0].partitions.size(), 1U);
  EXPECT_EQ(listed[0].partitions[0].partition_index, PartitionIndex(1));
}

TEST_F(MovingGroup, AChangeOrACancellationIsLeftToTheBalancer) {
  kafka::AlterPartitionReassignmentsRequest request;
  request.topics = {{"orders", {{PartitionIndex(0), nodes({1, 2, 3})}, {PartitionIndex(1), std::nullopt}}}};
  const auto response = client_->ask<kafka::AlterPartitionReassignmentsResponse>(0, request);
  ASSERT_EQ(response.responses.at(0).partitions.size(), 2U);
  for (const auto& partition : response.responses[0].partitions) {
    EXPECT_EQ(partition.error_code, kafka::ErrorCode::invalid_replica_assignment);
    EXPECT_NE(partition.error_message.value_or("").find("balancer"), std::string::npos);
  }
}

TEST_F(MovingGroup, ThePreferredLeaderComesFirstAndOnlyVotersAreInSync) {
  broker_.view.set_down(NodeId(4), true, SteadyTime(0));
  const auto partition = metadata().topics.at(0).partitions.at(0);
  EXPECT_EQ(partition.replica_nodes, nodes({2, 3, 4, 1}));
  EXPECT_EQ(partition.isr_nodes, nodes({1, 2, 3}));
  EXPECT_EQ(partition.offline_replicas, nodes({4}));
  has({1, 2, 4}, {1, 2});
  EXPECT_EQ(metadata().topics.at(0).partitions.at(0).isr_nodes, nodes({1, 2}));
}

TEST_F(MovingGroup, TheZoneIsTheRack) {
  NodeInfo second = broker_.view.nodes().at(NodeId(2));
  second.zone = "b";
  ASSERT_TRUE(broker_.view.apply_row(node_row_key(second.id), encode_node_row(second), 101));
  EXPECT_EQ(metadata().brokers.at(0).rack, std::nullopt);
  EXPECT_EQ(metadata().brokers.at(1).rack, "b");
  EXPECT_EQ(client_->ask<kafka::DescribeClusterResponse>(0, kafka::DescribeClusterRequest()).brokers.at(1).rack, "b");
}

}  // namespace
}  // namespace sluice::broker
