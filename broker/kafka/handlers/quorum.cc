// DescribeQuorum: the controller's Raft group, as its leader sees it. An offset counts the group's entries.
#include <utility>

#include "broker/api/node_api.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/describe_quorum.h"

namespace sluice::broker {

namespace {

/// Kafka takes only a request for exactly this one partition.
bool asks_for_quorum(const kafka::DescribeQuorumRequest& request) {
  if (request.topics.size() != 1) return false;
  const kafka::DescribeQuorumTopic& topic = request.topics.front();
  return topic.topic_name == kafka::kQuorumTopic && topic.partitions.size() == 1 &&
         topic.partitions.front().partition_index == PartitionIndex(0);
}

kafka::DescribeQuorumResponse unknown_quorums(const kafka::DescribeQuorumRequest& request) {
  kafka::DescribeQuorumResponse response;
  for (const kafka::DescribeQuorumTopic& topic : request.topics) {
    kafka::QuorumTopic& to = response.topics.emplace_back();
    to.topic_name = topic.topic_name;
    for (const kafka::DescribeQuorumPartition& partition : topic.partitions) {
      kafka::QuorumPartition& entry = to.partitions.emplace_back();
      entry.partition_index = partition.partition_index;
      entry.error_code = kafka::ErrorCode::unknown_topic_or_partition;
      entry.error_message = "ask for partition 0 of __cluster_metadata alone";
    }
  }
  return response;
}

kafka::DescribeQuorumResponse quorum_reply(const KafkaCall& call, const Quorum& quorum) {
  kafka::DescribeQuorumResponse response;
  if (quorum.error) {
    response.error_code = call.code(*quorum.error);
    response.error_message = quorum.error->message;
    return response;
  }
  kafka::QuorumTopic& topic = response.topics.emplace_back();
  topic.topic_name = kafka::kQuorumTopic;
  kafka::QuorumPartition& entry = topic.partitions.emplace_back();
  entry.leader_id = quorum.leader;
  entry.leader_epoch = LeaderEpoch(static_cast<std::int32_t>(quorum.term.value));
  entry.high_watermark = quorum.committed;
  for (const Quorum::Server& server : quorum.servers) {
    const std::int64_t caught_up_ms = server.entries >= quorum.committed ? server.heard_ms : -1;
    (server.votes ? entry.current_voters : entry.observers)
        .push_back({server.node, {}, server.entries, server.heard_ms, caught_up_ms});
  }
  for (const auto& [id, row] : call.cluster().node_rows())
    if (row.state != NodeState::removed && row.peer_port != 0)
      response.nodes.push_back({id, {{"CLUSTER", row.peer_host, static_cast<std::uint16_t>(row.peer_port)}}});
  return response;
}

}  // namespace

void handle_describe_quorum(CallPtr call) {
  const auto request = call->decode<kafka::DescribeQuorumRequest>();
  if (!request) return;
  if (!asks_for_quorum(*request)) return call->reply(unknown_quorums(*request));
  NodeApi& nodes = call->broker().nodes();
  const CallerPtr caller = call->caller();
  nodes.describe_quorum(caller,
                        [call = std::move(call)](const Quorum& quorum) { call->reply(quorum_reply(*call, quorum)); });
}

}  // namespace sluice::broker
