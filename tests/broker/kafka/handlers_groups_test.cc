// The requests of consumer groups in every version: what the coordinator is asked, and what clients are told.
#include <gtest/gtest.h>

#include "broker/core/topics/coordinator_topics.h"
#include "protocol/kafka/messages.h"
#include "tests/broker/kafka/harness.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

class GroupHandlers : public ListenerTest {
 protected:
  GroupHandlers() { client_ = connect(); }
  /// Sends a request, has `answer` end the call that the broker got, and returns the reply.
  template <class Response, class Message, class Queue, class Outcome>
  Response exchange(std::int16_t version, const Message& message, Queue& queue, Outcome outcome) {
    client_->send(1, version, message);
    settle();
    if (queue.empty()) {
      ADD_FAILURE() << "the broker was not asked";
      return {};
    }
    auto asked = std::move(queue.front());
    queue.pop_front();
    last_group_ = asked.group;
    asked.done(std::move(outcome));
    return client_->take<Response>(1, version);
  }
  FakeGroups& groups() { return broker_.fake_groups; }

  std::unique_ptr<TestClient> client_;
  std::string last_group_;
};

TEST_F(GroupHandlers, FindCoordinator) {
  broker_.add_topic(std::string(kGroupsTopic), kCoordinatorPartitions);
  for (std::int16_t version = 0; version <= 6; ++version) {
    SCOPED_TRACE(version);
    kafka::FindCoordinatorRequest request;
    request.key = "g1";
    request.coordinator_keys = {"g1", "g2", ""};
    const bool many = version >= 4;
    FakeGroups::Results results(1);
    if (many) {
      results.emplace_back(fail(Errc::not_ready, "later"));
      results.emplace_back(fail(Errc::invalid_group, "no name"));
    }
    const auto response =
        exchange<kafka::FindCoordinatorResponse>(version, request, groups().finds, std::move(results));
    if (!many) {
      EXPECT_EQ(response.node_id, broker_.node);
      EXPECT_FALSE(response.host.empty());
      continue;
    }
    ASSERT_EQ(response.coordinators.size(), 3U);
    EXPECT_EQ(response.coordinators[0].key, "g1");
    EXPECT_EQ(response.coordinators[0].node_id, broker_.node);
    EXPECT_EQ(response.coordinators[1].error_code, ErrorCode::coordinator_not_available);
    EXPECT_EQ(response.coordinators[2].error_code, ErrorCode::invalid_group_id);
  }
}

TEST_F(GroupHandlers, OnlyLibrdkafkaHearsOnceThatACoordinatorWhichItKeepsAskingForIsNotAvailable) {
  broker_.add_topic(std::string(kGroupsTopic), kCoordinatorPartitions);
  const auto refusals = [&](std::string_view software, const std::vector<std::string_view>& asked, Nanos pause = {}) {
    client_ = connect();
    client_->ask<kafka::ApiVersionsResponse>(3, kafka::ApiVersionsRequest{software, "2.0.2"});
    std::string seen;
    for (const std::string_view group : asked) {
      kafka::FindCoordinatorRequest request;
      request.key = group;
      const auto found = exchange<kafka::FindCoordinatorResponse>(2, request, groups().finds, FakeGroups::Results(1));
      seen += found.error_code == ErrorCode::coordinator_not_available ? 'x' : '.';
      scheduler_.run_for(pause);
    }
    return seen;
  };
  const std::vector<std::string_view> same(8, "g");  // each look-up takes two seconds
  EXPECT_EQ(refusals("librdkafka", same), "...x....");
  EXPECT_EQ(refusals("confluent-kafka-go", same), "...x....");
  EXPECT_EQ(refusals("kafka-python", same), "........");
  EXPECT_EQ(refusals("librdkafka", {"g", "h", "g", "h", "g"}), ".....");
  EXPECT_EQ(refusals("librdkafka", {"g", "g", "g"}, std::chrono::minutes(2)), "...");
}

TEST_F(GroupHandlers, JoinGroup) {
  for (std::int16_t version = 0; version <= 9; ++version) {
    SCOPED_TRACE(version);
    kafka::JoinGroupRequest request;
    request.group_id = "g";
    request.session_timeout_ms = 6000;
    request.rebalance_timeout_ms = 9000;
    request.group_instance_id = "one";
    request.protocol_type = "consumer";
    const std::string metadata = "m";
    request.protocols = {{"range", as_bytes(metadata)}};
    client_->send(1, version, request);
    settle();
    ASSERT_EQ(groups().joins.size(), 1U);
    auto asked = std::move(groups().joins.front());
    groups().joins.clear();
    EXPECT_EQ(asked.group, "g");
    EXPECT_EQ(asked.request.client_id, "test");
    EXPECT_EQ(asked.request.client_host.front(), '/');
    EXPECT_EQ(asked.request.rebalance_timeout, Millis(version < 1 ? 6000 : 9000));
    EXPECT_EQ(asked.request.name.instance.has_value(), version >= 5);
    EXPECT_EQ(asked.request.takes_id_first, version >= 4);
    EXPECT_EQ(asked.request.takes_skip, version >= 9);
    EXPECT_EQ(asked.request.protocols, (std::vector<GroupProtocol>{{"range", "m"}}));
    asked.done({std::nullopt, 3, "consumer", "range", "a", "a", true, {{{"a", "one"}, "of a"}}});
    const auto response = client_->take<kafka::JoinGroupResponse>(1, version);
    EXPECT_EQ(response.generation_id, 3);
    EXPECT_EQ(response.protocol_name, "range");
    EXPECT_EQ(response.skip_assignment, version >= 9);
    ASSERT_EQ(response.members.size(), 1U);
    EXPECT_EQ(as_text(response.members[0].metadata), "of a");
    JoinReply refused;
    refused.error = Error{Errc::member_id_required, "again"};
    refused.member = "a";
    const auto again = exchange<kafka::JoinGroupResponse>(version, request, groups().joins, refused);
    EXPECT_EQ(again.error_code, ErrorCode::member_id_required);
    EXPECT_EQ(again.member_id, "a");
    EXPECT_EQ(again.protocol_name.has_value(), version < 7) << "null is known from version 7 on";
  }
}

TEST_F(GroupHandlers, SyncHeartbeatAndLeave) {
  for (std::int16_t version = 0; version <= 5; ++version) {
    SCOPED_TRACE(version);
    kafka::SyncGroupRequest sync;
    sync.group_id = "g";
    sync.generation_id = 3;
    sync.member_id = "a";
    const std::string part = "p";
    sync.assignments = {{"a", as_bytes(part)}};
    const auto synced = exchange<kafka::SyncGroupResponse>(version, sync, groups().syncs,
                                                           SyncReply{std::nullopt, "consumer", "range", "all"});
    EXPECT_EQ(as_text(synced.assignment), "all");
    EXPECT_EQ(synced.protocol_name.has_value(), version >= 5);
    if (version <= 4) {
      kafka::HeartbeatRequest beat;
      beat.group_id = "g";
      beat.generation_id = 3;
      EXPECT_EQ(exchange<kafka::HeartbeatResponse>(version, beat, groups().beats,
                                                   Result<void>(fail(Errc::rebalance_in_progress, "")))
                    .error_code,
                ErrorCode::rebalance_in_progress);
    }
    kafka::LeaveGroupRequest leave;
    leave.group_id = "g";
    leave.member_id = "a";
    leave.members = {{"a", {}, {}}, {"", "one", {}}};
    FakeGroups::Results results{fail(Errc::unknown_member, "")};
    if (version >= 3) results.emplace_back();
    const auto left = exchange<kafka::LeaveGroupResponse>(version, leave, groups().leaves, std::move(results));
    EXPECT_EQ(left.error_code, version < 3 ? ErrorCode::unknown_member_id : ErrorCode::none);
    if (version < 3) continue;
    ASSERT_EQ(left.members.size(), 2U);
    EXPECT_EQ(left.members[0].error_code, ErrorCode::unknown_member_id);
    EXPECT_EQ(left.members[1].group_instance_id, "one");
  }
}

TEST_F(GroupHandlers, CommitAndFetchOfPositions) {
  for (std::int16_t version = 2; version <= 9; ++version) {
    SCOPED_TRACE(version);
    kafka::OffsetCommitRequest commit;
    commit.group_id = "g";
    commit.topics = {
        {"t", {{PartitionIndex(0), Offset(5), LeaderEpoch(2), "text"}, {PartitionIndex(1), Offset(6), {}, {}}}}};
    CommitReply partly;
    partly.errors = {std::nullopt, Error{Errc::unknown_topic, "gone"}};
    const auto committed = exchange<kafka::OffsetCommitResponse>(version, commit, groups().commits, partly);
    ASSERT_EQ(committed.topics.size(), 1U);
    EXPECT_EQ(committed.topics[0].partitions[0].error_code, ErrorCode::none);
    EXPECT_EQ(committed.topics[0].partitions[1].error_code, ErrorCode::unknown_topic_or_partition);
    CommitReply none;
    none.error = Error{Errc::unknown_group, "gone"};
    EXPECT_EQ(exchange<kafka::OffsetCommitResponse>(version, commit, groups().commits, none)
                  .topics[0]
                  .partitions[1]
                  .error_code,
              version < 9 ? ErrorCode::illegal_generation : ErrorCode::group_id_not_found);
  }
  for (std::int16_t version = 1; version <= 9; ++version) {
    SCOPED_TRACE(version);
    kafka::OffsetFetchRequest fetch;
    fetch.group_id = "g";
    fetch.topics = {{"t", {PartitionIndex(0), PartitionIndex(1)}}};
    fetch.groups = {{"g", {}, -1, fetch.topics}};
    OffsetsReply reply;
    reply.parts = {{"t", PartitionIndex(0), CommittedOffset{Offset(5), LeaderEpoch(2), "text", 0, -1, -1, 0}},
                   {"t", PartitionIndex(1), std::nullopt}};
    const auto response = exchange<kafka::OffsetFetchResponse>(version, fetch, groups().questions, reply);
    const auto& topics = version < 8 ? response.topics : response.groups.at(0).topics;
    ASSERT_EQ(topics.size(), 1U);
    EXPECT_EQ(topics[0].partitions[0].committed_offset, Offset(5));
    EXPECT_EQ(topics[0].partitions[0].metadata, "text");
    EXPECT_EQ(topics[0].partitions[1].committed_offset, Offset(-1));
    EXPECT_EQ(topics[0].partitions[1].error_code, ErrorCode::none);
  }
}

TEST_F(GroupHandlers, EveryVersionOfOffsetFetchTellsThatTheCoordinatorIsElsewhere) {
  OffsetsReply refused;
  refused.error = Error{Errc::not_leader, "elsewhere"};
  for (std::int16_t version = 1; version <= 9; ++version) {
    SCOPED_TRACE(version);
    kafka::OffsetFetchRequest fetch;
    fetch.group_id = "g";
    fetch.topics = {{"t", {PartitionIndex(0), PartitionIndex(1)}}, {"u", {PartitionIndex(3)}}};
    fetch.groups = {{"g", {}, -1, fetch.topics}};
    const auto response = exchange<kafka::OffsetFetchResponse>(version, fetch, groups().questions, refused);
    if (version >= 8) {
      EXPECT_EQ(response.groups.at(0).error_code, ErrorCode::not_coordinator);
    } else if (version >= 2) {
      EXPECT_EQ(response.error_code, ErrorCode::not_coordinator);
    } else {
      ASSERT_EQ(response.topics.size(), 2U) << "there is no other place for the error";
      ASSERT_EQ(response.topics[0].partitions.size(), 2U);
      EXPECT_EQ(response.topics[0].partitions[1].error_code, ErrorCode::not_coordinator);
      EXPECT_EQ(response.topics[1].partitions[0].partition_index, PartitionIndex(3));
      EXPECT_EQ(response.topics[1].partitions[0].error_code, ErrorCode::not_coordinator);
    }
  }
}

TEST_F(GroupHandlers, SeveralGroupsPositionsComeInOneReply) {
  kafka::OffsetFetchRequest fetch;
  fetch.groups = {{"g", {}, -1, std::nullopt}, {"h", {}, -1, std::nullopt}};
  client_->send(1, 9, fetch);
  settle();
  ASSERT_EQ(groups().questions.size(), 2U);
  EXPECT_FALSE(groups().questions[0].request.parts) << "all that it committed";
  OffsetsReply refused;
  refused.error = Error{Errc::not_leader, "elsewhere"};
  groups().questions[1].done(refused);
  groups().questions[0].done({});
  const auto response = client_->take<kafka::OffsetFetchResponse>(1, 9);
  EXPECT_EQ(response.groups[0].error_code, ErrorCode::none);
  EXPECT_EQ(response.groups[1].error_code, ErrorCode::not_coordinator);
}

TEST_F(GroupHandlers, Tools) {
  GroupList list;
  list.groups = {{"g", "consumer", "Stable"}, {"h", "consumer", "Empty", true}};
  for (std::int16_t version = 0; version <= 5; ++version) {
    kafka::ListGroupsRequest request;
    EXPECT_EQ(exchange<kafka::ListGroupsResponse>(version, request, groups().lists, list).groups.size(), 2U);
    request.states_filter = {"stable"};
    EXPECT_EQ(exchange<kafka::ListGroupsResponse>(version, request, groups().lists, list).groups.size(),
              version < 4 ? 2U : 1U);
    request.states_filter.clear();
    request.types_filter = {"Consumer"};
    const auto response = exchange<kafka::ListGroupsResponse>(version, request, groups().lists, list);
    EXPECT_EQ(response.groups.size(), version < 5 ? 2U : 1U);
    if (version == 5) EXPECT_EQ(response.groups[0].group_type, "consumer");
  }
  GroupDescription described;
  described.group = "g";
  described.state = "Stable";
  described.members = {{{"a", std::nullopt}, "c", "/::1", "meta", "parts"}};
  GroupDescription unknown;
  unknown.group = "h";
  unknown.error = Error{Errc::unknown_group, "none"};
  for (std::int16_t version = 0; version <= 6; ++version) {
    const auto response =
        exchange<kafka::DescribeGroupsResponse>(version, kafka::DescribeGroupsRequest{{"g", "h"}, true},
                                                groups().descriptions, std::vector{described, unknown});
    EXPECT_EQ(response.groups[0].group_state, "Stable");
    EXPECT_EQ(as_text(response.groups[0].members.at(0).member_assignment), "parts");
    EXPECT_EQ(response.groups[0].authorized_operations, version < 3 ? kafka::kOperationsNotAsked : 328);
    EXPECT_EQ(response.groups[1].group_state, "Dead");
    EXPECT_EQ(response.groups[1].error_code, version < 6 ? ErrorCode::none : ErrorCode::group_id_not_found);
  }
  for (std::int16_t version = 0; version <= 2; ++version) {
    const auto response =
        exchange<kafka::DeleteGroupsResponse>(version, kafka::DeleteGroupsRequest{{"g", "h"}}, groups().removals,
                                              FakeGroups::Results{fail(Errc::group_not_empty, ""), Result<void>()});
    EXPECT_EQ(response.results[0].error_code, ErrorCode::non_empty_group);
    EXPECT_EQ(response.results[1].error_code, ErrorCode::none);
  }
  kafka::OffsetDeleteRequest remove;
  remove.group_id = "g";
  remove.topics = {{"t", {{PartitionIndex(0)}}}};
  CommitReply read;
  read.errors = {Error{Errc::subscribed, "read"}};
  EXPECT_EQ(exchange<kafka::OffsetDeleteResponse>(0, remove, groups().offset_removals, read)
                .topics[0]
                .partitions[0]
                .error_code,
            ErrorCode::group_subscribed_to_topic);
}

TEST_F(GroupHandlers, MembersWhosePartitionsTheBrokerAssigns) {
  const TopicId topic = broker_.add_topic("t", 2).id;
  for (std::int16_t version = 0; version <= 1; ++version) {
    SCOPED_TRACE(version);
    kafka::ConsumerGroupHeartbeatRequest beat;
    beat.group_id = "g";
    beat.member_id = "a";
    beat.member_epoch = 4;
    beat.subscribed_topic_names = {"t"};
    beat.subscribed_topic_regex = "x.*";
    beat.topic_partitions = {{topic, {PartitionIndex(1)}}};
    client_->send(1, version, beat);
    settle();
    ASSERT_EQ(groups().consumer_beats.size(), 1U);
    auto asked = std::move(groups().consumer_beats.front());
    groups().consumer_beats.clear();
    EXPECT_EQ(asked.request.epoch, 4);
    EXPECT_EQ(asked.request.expression.has_value(), version >= 1);
    EXPECT_EQ(asked.request.owned, (std::vector<PartitionId>{{topic, PartitionIndex(1)}}));
    ConsumerBeatReply reply;
    reply.member = "a";
    reply.epoch = 5;
    reply.interval = Millis(700);
    reply.assignment = {{topic, PartitionIndex(0)}, {topic, PartitionIndex(1)}};
    asked.done(reply);
    const auto response = client_->take<kafka::ConsumerGroupHeartbeatResponse>(1, version);
    EXPECT_EQ(response.member_epoch, 5);
    EXPECT_EQ(response.heartbeat_interval_ms, 700);
    ASSERT_TRUE(response.assignment);
    EXPECT_EQ(response.assignment->topic_partitions.at(0).partitions.size(), 2U);
    ConsumerGroupDescription group;
    group.state = "Stable";
    group.members.emplace_back();
    group.members[0].assigned = {{{topic, PartitionIndex(1)}, "t"}};
    const auto described = exchange<kafka::ConsumerGroupDescribeResponse>(
        version, kafka::ConsumerGroupDescribeRequest{{"g"}}, groups().consumer_descriptions, std::vector{group});
    EXPECT_EQ(described.groups.at(0).members.at(0).assignment.topic_partitions.at(0).topic_name, "t");
    EXPECT_EQ(described.groups[0].members[0].member_type, version < 1 ? -1 : 1);
  }
}

TEST_F(GroupHandlers, AWaitingJoinHoldsNoMemory) {
  kafka::JoinGroupRequest request;
  request.group_id = "g";
  const std::string metadata(100'000, 'm');
  request.protocols = {{"range", as_bytes(metadata)}};
  client_->send(1, 9, request);
  settle();
  ASSERT_EQ(groups().joins.size(), 1U);
  EXPECT_LT(server_->memory().held().request_bytes, 64U << 10);
}

}  // namespace
}  // namespace sluice::broker
