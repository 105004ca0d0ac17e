// ListOffsets: the offset for a time, or for an end of the log (API 2).
// Source: Apache Kafka's public ListOffsetsRequest and ListOffsetsResponse. Owner: protocol/kafka.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

/// Special values of `timestamp`.
inline constexpr std::int64_t kLatestTimestamp = -1;
inline constexpr std::int64_t kEarliestTimestamp = -2;
inline constexpr std::int64_t kMaxTimestamp = -3;            ///< the record with the highest time, v7
inline constexpr std::int64_t kEarliestLocalTimestamp = -4;  ///< v8
inline constexpr std::int64_t kLatestTieredTimestamp = -5;   ///< the last record in remote storage, v9
inline constexpr std::int64_t kPendingUploadTimestamp = -6;  ///< the first record that waits for remote storage, v11

struct ListOffsetsPartition {
  PartitionIndex partition_index;
  LeaderEpoch current_leader_epoch{-1};
  std::int64_t timestamp = 0;
  std::int32_t max_num_offsets = 1;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(current_leader_epoch, since(4));
    a(timestamp);
    a(max_num_offsets, until(0));
  }
};
struct ListOffsetsTopic {
  std::string_view name;
  std::vector<ListOffsetsPartition> partitions;

  template <class A>
  void io(A& a) {
    a(name);
    a(partitions);
  }
};
struct ListOffsetsRequest {
  static constexpr ApiKey kApi = ApiKey::list_offsets;
  NodeId replica_id{-1};
  std::int8_t isolation_level = 0;
  std::vector<ListOffsetsTopic> topics;
  std::int32_t timeout_ms = 0;  ///< for requests that need remote storage

  template <class A>
  void io(A& a) {
    a(replica_id);
    a(isolation_level, since(2));
    a(topics);
    a(timeout_ms, since(10));
  }
};

struct ListOffsetsPartitionResponse {
  PartitionIndex partition_index;
  ErrorCode error_code = ErrorCode::none;
  std::int64_t timestamp = -1;
  Offset offset{-1};
  LeaderEpoch leader_epoch{-1};
  std::vector<Offset> old_style_offsets = {};

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(error_code);
    a(old_style_offsets, until(0));
    a(timestamp, since(1));
    a(offset, since(1));
    a(leader_epoch, since(4));
  }
};
struct ListOffsetsTopicResponse {
  std::string name;
  std::vector<ListOffsetsPartitionResponse> partitions;

  template <class A>
  void io(A& a) {
    a(name);
    a(partitions);
  }
};
struct ListOffsetsResponse {
  static constexpr ApiKey kApi = ApiKey::list_offsets;
  std::int32_t throttle_time_ms = 0;
  std::vector<ListOffsetsTopicResponse> topics;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms, since(2));
    a(topics);
  }
};

}  // namespace sluice::kafka
