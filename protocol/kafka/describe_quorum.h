// DescribeQuorum: the leader and the replicas of the log that has the cluster's metadata (API 55).
// Source: Apache Kafka's public DescribeQuorumRequest and DescribeQuorumResponse. Owner: protocol/kafka.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

/// Requests name that log as partition 0 of this topic.
inline constexpr std::string_view kQuorumTopic = "__cluster_metadata";

struct DescribeQuorumPartition {
  PartitionIndex partition_index;

  template <class A>
  void io(A& a) {
    a(partition_index);
  }
};
struct DescribeQuorumTopic {
  std::string_view topic_name;
  std::vector<DescribeQuorumPartition> partitions;

  template <class A>
  void io(A& a) {
    a(topic_name);
    a(partitions);
  }
};
struct DescribeQuorumRequest {
  static constexpr ApiKey kApi = ApiKey::describe_quorum;
  std::vector<DescribeQuorumTopic> topics;

  template <class A>
  void io(A& a) {
    a(topics);
  }
};

struct QuorumReplica {
  NodeId replica_id;
  TopicId replica_directory_id;
  std::int64_t log_end_offset = -1;
  std::int64_t last_fetch_timestamp = -1;
  std::int64_t last_caught_up_timestamp = -1;

  template <class A>
  void io(A& a) {
    a(replica_id);
    a(replica_directory_id, since(2));
    a(log_end_offset);
    a(last_fetch_timestamp, since(1));
    a(last_caught_up_timestamp, since(1));
  }
};
struct QuorumPartition {
  PartitionIndex partition_index;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  NodeId leader_id{-1};
  LeaderEpoch leader_epoch{-1};
  std::int64_t high_watermark = -1;
  std::vector<QuorumReplica> current_voters;
  std::vector<QuorumReplica> observers;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(error_code);
    a(error_message, since(2), nullable);
    a(leader_id);
    a(leader_epoch);
    a(high_watermark);
    a(current_voters);
    a(observers);
  }
};
struct QuorumTopic {
  std::string topic_name;
  std::vector<QuorumPartition> partitions;

  template <class A>
  void io(A& a) {
    a(topic_name);
    a(partitions);
  }
};
struct QuorumListener {
  std::string name;
  std::string host;
  std::uint16_t port = 0;

  template <class A>
  void io(A& a) {
    a(name);
    a(host);
    a(port);
  }
};
struct QuorumNode {
  NodeId node_id;
  std::vector<QuorumListener> listeners;

  template <class A>
  void io(A& a) {
    a(node_id);
    a(listeners);
  }
};
struct DescribeQuorumResponse {
  static constexpr ApiKey kApi = ApiKey::describe_quorum;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<QuorumTopic> topics;
  std::vector<QuorumNode> nodes;

  template <class A>
  void io(A& a) {
    a(error_code);
    a(error_message, since(2), nullable);
    a(topics);
    a(nodes, since(2));
  }
};

}  // namespace sluice::kafka
