// ShareFetch and ShareAcknowledge: a member of a share group takes records, and reports their outcomes (APIs 78 and 79).
// Source: Apache Kafka's public message definitions of these names. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

inline constexpr std::int32_t kOpenShareSession = 0, kCloseShareSession = -1;  ///< values of `share_session_epoch`

enum class AcknowledgeType : std::int8_t { gap = 0, accept = 1, release = 2, reject = 3, renew = 4 };
/// Only `record_limit` makes `max_records` a strict limit (KIP-1206).
enum class ShareAcquireMode : std::int8_t { batch_optimized = 0, record_limit = 1 };

struct AcknowledgementBatch {
  Offset first_offset;
  Offset last_offset;
  std::vector<AcknowledgeType> acknowledge_types;  ///< one for all offsets, or one for each

  template <class A>
  void io(A& a) {
    a(first_offset);
    a(last_offset);
    a(acknowledge_types);
  }
};
struct SharePartition {
  PartitionIndex partition_index;
  std::vector<AcknowledgementBatch> acknowledgement_batches;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(acknowledgement_batches);
  }
};
struct ShareTopic {
  TopicId topic_id;
  std::vector<SharePartition> partitions;

  template <class A>
  void io(A& a) {
    a(topic_id);
    a(partitions);
  }
};
struct ForgottenShareTopic {
  TopicId topic_id;
  std::vector<PartitionIndex> partitions;

  template <class A>
  void io(A& a) {
    a(topic_id);
    a(partitions);
  }
};
struct ShareFetchRequest {
  static constexpr ApiKey kApi = ApiKey::share_fetch;
  std::optional<std::string_view> group_id;
  std::optional<std::string_view> member_id;
  std::int32_t share_session_epoch = 0;
  std::int32_t max_wait_ms = 0;
  std::int32_t min_bytes = 0;
  std::int32_t max_bytes = std::numeric_limits<std::int32_t>::max();
  std::int32_t max_records = 0;
  std::int32_t batch_size = 0;
  ShareAcquireMode share_acquire_mode{};
  bool is_renew_ack = false;
  std::vector<ShareTopic> topics;  ///< their partitions join the session
  std::vector<ForgottenShareTopic> forgotten_topics_data;

  template <class A>
  void io(A& a) {
    a(group_id, nullable);
    a(member_id, nullable);
    a(share_session_epoch);
    a(max_wait_ms);
    a(min_bytes);
    a(max_bytes);
    a(max_records);
    a(batch_size);
    a(share_acquire_mode, since(2));
    a(is_renew_ack, since(2));
    a(topics);
    a(forgotten_topics_data);
  }
};

struct AcquiredRecords {
  Offset first_offset;
  Offset last_offset;
  std::int16_t delivery_count = 0;

  template <class A>
  void io(A& a) {
    a(first_offset);
    a(last_offset);
    a(delivery_count);
  }
};
struct ShareFetchPartitionResponse {
  PartitionIndex partition_index;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  ErrorCode acknowledge_error_code = ErrorCode::none;
  std::optional<std::string> acknowledge_error_message;
  LeaderIdAndEpoch current_leader;
  Records records;
  std::vector<AcquiredRecords> acquired_records;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(error_code);
    a(error_message, nullable);
    a(acknowledge_error_code);
    a(acknowledge_error_message, nullable);
    a(current_leader);
    a(records);
    a(acquired_records);
  }
};
struct ShareFetchTopicResponse {
  TopicId topic_id;
  std::vector<ShareFetchPartitionResponse> partitions;

  template <class A>
  void io(A& a) {
    a(topic_id);
    a(partitions);
  }
};
struct ShareFetchResponse {
  static constexpr ApiKey kApi = ApiKey::share_fetch;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::int32_t acquisition_lock_timeout_ms = 0;
  std::vector<ShareFetchTopicResponse> responses;
  std::vector<NodeEndpoint> node_endpoints;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(error_message, nullable);
    a(acquisition_lock_timeout_ms);
    a(responses);
    a(node_endpoints);
  }
};

struct ShareAcknowledgeRequest {
  static constexpr ApiKey kApi = ApiKey::share_acknowledge;
  std::optional<std::string_view> group_id;
  std::optional<std::string_view> member_id;
  std::int32_t share_session_epoch = 0;
  bool is_renew_ack = false;
  std::vector<ShareTopic> topics;

  template <class A>
  void io(A& a) {
    a(group_id, nullable);
    a(member_id, nullable);
    a(share_session_epoch);
    a(is_renew_ack, since(2));
    a(topics);
  }
};

struct ShareAcknowledgePartitionResponse {
  PartitionIndex partition_index;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  LeaderIdAndEpoch current_leader;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(error_code);
    a(error_message, nullable);
    a(current_leader);
  }
};
struct ShareAcknowledgeTopicResponse {
  TopicId topic_id;
  std::vector<ShareAcknowledgePartitionResponse> partitions;

  template <class A>
  void io(A& a) {
    a(topic_id);
    a(partitions);
  }
};
struct ShareAcknowledgeResponse {
  static constexpr ApiKey kApi = ApiKey::share_acknowledge;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::int32_t acquisition_lock_timeout_ms = 0;
  std::vector<ShareAcknowledgeTopicResponse> responses;
  std::vector<NodeEndpoint> node_endpoints;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(error_message, nullable);
    a(acquisition_lock_timeout_ms, since(2));
    a(responses);
    a(node_endpoints);
  }
};

}  // namespace sluice::kafka
