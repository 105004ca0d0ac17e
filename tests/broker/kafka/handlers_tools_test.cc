// Requests of clients and admin tools to a broker of one node: access, leaders, replicas, and pages of topics.
#include <gtest/gtest.h>

#include "protocol/kafka/messages.h"
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

class ToolHandlers : public ListenerTest {
 protected:
  ToolHandlers() { client_ = connect(); }
  std::unique_ptr<TestClient> client_;
};

// ---- Access ----

TEST_F(ToolHandlers, AccessListsAreAnsweredAsWithoutSecurity) {
  for (std::int16_t version = 1; version <= 3; ++version) {
    EXPECT_EQ(client_->ask<kafka::DescribeAclsResponse>(version, kafka::DescribeAclsRequest()).error_code,
              ErrorCode::security_disabled);
    kafka::CreateAclsRequest creation;
    creation.creations.resize(2);
    const auto created = client_->ask<kafka::CreateAclsResponse>(version, creation);
    ASSERT_EQ(created.results.size(), 2U);
    EXPECT_EQ(created.results[1].error_code, ErrorCode::security_disabled);
    kafka::DeleteAclsRequest deletion;
    deletion.filters.resize(1);
    EXPECT_EQ(client_->ask<kafka::DeleteAclsResponse>(version, deletion).filter_results.at(0).error_code,
              ErrorCode::security_disabled);
  }
}

// ---- Leaders and replicas ----

TEST_F(ToolHandlers, NoElectionIsEverNeeded) {
  broker_.add_topic("orders", 2);
  for (std::int16_t version = 0; version <= 2; ++version) {
    kafka::ElectLeadersRequest request;
    request.topic_partitions = {{"orders", {PartitionIndex(1), PartitionIndex(2)}}};
    const auto response = client_->ask<kafka::ElectLeadersResponse>(version, request);
    const auto& partitions = response.replica_election_results.at(0).partition_result;
    ASSERT_EQ(partitions.size(), 2U);
    EXPECT_EQ(partitions[0].error_code, ErrorCode::election_not_needed);
    EXPECT_EQ(partitions[1].error_code, ErrorCode::unknown_topic_or_partition);
    request.topic_partitions.reset();
    EXPECT_TRUE(client_->ask<kafka::ElectLeadersResponse>(version, request).replica_election_results.empty());
  }
}

TEST_F(ToolHandlers, ReplicasStayWhereTheyAre) {
  broker_.add_topic("orders", 3);
  kafka::AlterPartitionReassignmentsRequest request;
  request.topics = {{"orders",
                     {{PartitionIndex(0), {{broker_.node}}},
                      {PartitionIndex(1), {{broker_.node, NodeId(2)}}},
                      {PartitionIndex(2), std::nullopt},
                      {PartitionIndex(3), std::nullopt}}}};
  const auto response = client_->ask<kafka::AlterPartitionReassignmentsResponse>(0, request);
  const auto& partitions = response.responses.at(0).partitions;
  ASSERT_EQ(partitions.size(), 4U);
  EXPECT_EQ(partitions[0].error_code, ErrorCode::none);
  EXPECT_EQ(partitions[1].error_code, ErrorCode::invalid_replica_assignment);
  EXPECT_EQ(partitions[1].error_message, "a partition has one replica here, on node 1");
  EXPECT_EQ(partitions[2].error_code, ErrorCode::no_reassignment_in_progress);
  EXPECT_EQ(partitions[3].error_code, ErrorCode::unknown_topic_or_partition);
  const auto under_way =
      client_->ask<kafka::ListPartitionReassignmentsResponse>(0, kafka::ListPartitionReassignmentsRequest());
  EXPECT_EQ(under_way.error_code, ErrorCode::none);
  EXPECT_TRUE(under_way.topics.empty());
}

// ---- Topics and resources ----

TEST_F(ToolHandlers, ListConfigResourcesNamesTopicsAndBrokers) {
  broker_.add_topic("orders", 1);
  broker_.add_topic(std::string(kClusterTable), 1);
  using Resources = std::vector<std::string>;
  const auto names = [&](const std::vector<std::int8_t>& types) {
    Resources all;
    const auto response = client_->ask<kafka::ListConfigResourcesResponse>(1, kafka::ListConfigResourcesRequest{types});
    all.reserve(response.config_resources.size());
    for (const auto& one : response.config_resources)
      all.push_back(std::to_string(one.resource_type) + " " + one.resource_name);
    if (response.error_code != ErrorCode::none) all.emplace_back(kafka::error_name(response.error_code));
    return all;
  };
  EXPECT_EQ(names({2}), Resources{"2 orders"});
  EXPECT_EQ(names({4}), Resources{"4 1"});
  EXPECT_EQ(names({}), (Resources{"2 orders", "4 1", "8 1"}));
  EXPECT_EQ(names({16, 32}), Resources{});
  EXPECT_EQ(names({3}), Resources{"unsupported_version"});
  const auto of_metrics = client_->ask<kafka::ListConfigResourcesResponse>(0, kafka::ListConfigResourcesRequest());
  EXPECT_TRUE(of_metrics.config_resources.empty());
}

TEST_F(ToolHandlers, DescribeTopicPartitionsGivesPages) {
  broker_.add_topic("new", 0, 0, TopicPhase::creating);
  broker_.add_topic("bills", 3);
  broker_.add_topic("orders", 4);
  kafka::DescribeTopicPartitionsRequest request;
  request.response_partition_limit = 2;
  std::vector<std::string> pages;
  do {
    const auto response = client_->ask<kafka::DescribeTopicPartitionsResponse>(0, request);
    std::string page;
    for (const auto& topic : response.topics) {
      page += *topic.name + ":";
      for (const auto& partition : topic.partitions) {
        page += " " + std::to_string(partition.partition_index.value);
        EXPECT_EQ(partition.leader_id, broker_.node);
        EXPECT_EQ(partition.isr_nodes, std::vector{broker_.node});
      }
      page +=
          topic.error_code == ErrorCode::none ? "; " : " (" + std::string(kafka::error_name(topic.error_code)) + "); ";
    }
    pages.push_back(page);
    request.cursor = response.next_cursor;
  } while (request.cursor && pages.size() < 10);
  EXPECT_EQ(pages, (std::vector<std::string>{"bills: 0 1; ", "bills: 2; new: (leader_not_available); orders: 0; ",
                                             "orders: 1 2; ", "orders: 3; "}));
  request.response_partition_limit = 10;
  request.topics = {{"missing"}, {"bills"}, {"bills"}, {"a/b"}};
  const auto named = client_->ask<kafka::DescribeTopicPartitionsResponse>(0, request);
  ASSERT_EQ(named.topics.size(), 3U);
  EXPECT_EQ(named.topics[0].error_code, ErrorCode::invalid_topic);
  EXPECT_EQ(named.topics[1].name, "bills");
  EXPECT_EQ(named.topics[2].error_code, ErrorCode::unknown_topic_or_partition);
}

}  // namespace
}  // namespace sluice::broker
