// TxnOffsetCommit: a group's positions within a transaction (API 28).
// Source: Apache Kafka's public TxnOffsetCommitRequest and TxnOffsetCommitResponse. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "protocol/kafka/offset_commit.h"
#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct TxnOffsetCommitRequestPartition {
  PartitionIndex partition_index;
  Offset committed_offset;
  LeaderEpoch committed_leader_epoch{-1};
  std::optional<std::string_view> committed_metadata;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(committed_offset);
    a(committed_leader_epoch, since(2));
    a(committed_metadata, nullable);
  }
};
struct TxnOffsetCommitRequestTopic {
  std::string_view name;
  std::vector<TxnOffsetCommitRequestPartition> partitions;

  template <class A>
  void io(A& a) {
    a(name);
    a(partitions);
  }
};
struct TxnOffsetCommitRequest {
  static constexpr ApiKey kApi = ApiKey::txn_offset_commit;
  std::string_view transactional_id;
  std::string_view group_id;
  ProducerId producer_id;
  std::int16_t producer_epoch = 0;
  std::int32_t generation_id = -1;
  std::string_view member_id;
  std::optional<std::string_view> group_instance_id;
  std::vector<TxnOffsetCommitRequestTopic> topics;

  template <class A>
  void io(A& a) {
    a(transactional_id);
    a(group_id);
    a(producer_id);
    a(producer_epoch);
    a(generation_id, since(3));
    a(member_id, since(3));
    a(group_instance_id, since(3), nullable);
    a(topics);
  }
};

struct TxnOffsetCommitResponse {
  static constexpr ApiKey kApi = ApiKey::txn_offset_commit;
  std::int32_t throttle_time_ms = 0;
  std::vector<OffsetCommitResponseTopic> topics;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(topics);
  }
};

}  // namespace sluice::kafka
