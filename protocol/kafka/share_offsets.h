// DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets: where a share group is in its partitions
// (APIs 90 to 92).
// Source: Apache Kafka's public message definitions of these names. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct ShareOffsetsTopic {
  std::string_view topic_name;
  std::vector<PartitionIndex> partitions;

  template <class A>
  void io(A& a) {
    a(topic_name);
    a(partitions);
  }
};
struct ShareOffsetsGroup {
  std::string_view group_id;
  std::optional<std::vector<ShareOffsetsTopic>> topics;  ///< null: all of the group

  template <class A>
  void io(A& a) {
    a(group_id);
    a(topics, nullable);
  }
};
struct DescribeShareGroupOffsetsRequest {
  static constexpr ApiKey kApi = ApiKey::describe_share_group_offsets;
  std::vector<ShareOffsetsGroup> groups;

  template <class A>
  void io(A& a) {
    a(groups);
  }
};

struct ShareOffsetsPartitionResponse {
  PartitionIndex partition_index;
  Offset start_offset{-1};
  LeaderEpoch leader_epoch{-1};
  std::int64_t lag = -1;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(start_offset);
    a(leader_epoch);
    a(lag, since(1));
    a(error_code);
    a(error_message, nullable);
  }
};
struct ShareOffsetsTopicResponse {
  std::string topic_name;
  TopicId topic_id;
  std::vector<ShareOffsetsPartitionResponse> partitions;

  template <class A>
  void io(A& a) {
    a(topic_name);
    a(topic_id);
    a(partitions);
  }
};
struct ShareOffsetsGroupResponse {
  std::string group_id;
  std::vector<ShareOffsetsTopicResponse> topics;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;

  template <class A>
  void io(A& a) {
    a(group_id);
    a(topics);
    a(error_code);
    a(error_message, nullable);
  }
};
struct DescribeShareGroupOffsetsResponse {
  static constexpr ApiKey kApi = ApiKey::describe_share_group_offsets;
  std::int32_t throttle_time_ms = 0;
  std::vector<ShareOffsetsGroupResponse> groups;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(groups);
  }
};

struct AlterShareOffsetsPartition {
  PartitionIndex partition_index;
  Offset start_offset;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(start_offset);
  }
};
struct AlterShareOffsetsTopic {
  std::string_view topic_name;
  std::vector<AlterShareOffsetsPartition> partitions;

  template <class A>
  void io(A& a) {
    a(topic_name);
    a(partitions);
  }
};
struct AlterShareGroupOffsetsRequest {
  static constexpr ApiKey kApi = ApiKey::alter_share_group_offsets;
  std::string_view group_id;
  std::vector<AlterShareOffsetsTopic> topics;

  template <class A>
  void io(A& a) {
    a(group_id);
    a(topics);
  }
};

struct AlterShareOffsetsPartitionResponse {
  PartitionIndex partition_index;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(error_code);
    a(error_message, nullable);
  }
};
struct AlterShareOffsetsTopicResponse {
  std::string topic_name;
  TopicId topic_id;
  std::vector<AlterShareOffsetsPartitionResponse> partitions;

  template <class A>
  void io(A& a) {
    a(topic_name);
    a(topic_id);
    a(partitions);
  }
};
struct AlterShareGroupOffsetsResponse {
  static constexpr ApiKey kApi = ApiKey::alter_share_group_offsets;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<AlterShareOffsetsTopicResponse> responses;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(error_message, nullable);
    a(responses);
  }
};

struct DeleteShareOffsetsTopic {
  std::string_view topic_name;

  template <class A>
  void io(A& a) {
    a(topic_name);
  }
};
struct DeleteShareGroupOffsetsRequest {
  static constexpr ApiKey kApi = ApiKey::delete_share_group_offsets;
  std::string_view group_id;
  std::vector<DeleteShareOffsetsTopic> topics;

  template <class A>
  void io(A& a) {
    a(group_id);
    a(topics);
  }
};

struct DeleteShareOffsetsTopicResponse {
  std::string topic_name;
  TopicId topic_id;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;

  template <class A>
  void io(A& a) {
    a(topic_name);
    a(topic_id);
    a(error_code);
    a(error_message, nullable);
  }
};
struct DeleteShareGroupOffsetsResponse {
  static constexpr ApiKey kApi = ApiKey::delete_share_group_offsets;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<DeleteShareOffsetsTopicResponse> responses;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(error_message, nullable);
    a(responses);
  }
};

}  // namespace sluice::kafka
