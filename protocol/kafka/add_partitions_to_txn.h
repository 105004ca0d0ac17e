// AddPartitionsToTxn: the partitions that a transaction of v1 will write to (API 24). Only Kafka's brokers send v4.
// Source: Apache Kafka's public AddPartitionsToTxnRequest and AddPartitionsToTxnResponse. Owner: protocol/kafka.
#pragma once

#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct AddPartitionsToTxnTopic {
  std::string_view name;
  std::vector<PartitionIndex> partitions;

  template <class A>
  void io(A& a) {
    a(name);
    a(partitions);
  }
};
struct AddPartitionsToTxnRequest {
  static constexpr ApiKey kApi = ApiKey::add_partitions_to_txn;
  std::string_view transactional_id;
  ProducerId producer_id;
  std::int16_t producer_epoch = 0;
  std::vector<AddPartitionsToTxnTopic> topics;

  template <class A>
  void io(A& a) {
    a(transactional_id);
    a(producer_id);
    a(producer_epoch);
    a(topics);
  }
};

struct AddPartitionsToTxnPartitionResult {
  PartitionIndex partition_index;
  ErrorCode partition_error_code = ErrorCode::none;

  template <class A>
  void io(A& a) {
    a(partition_index);
    a(partition_error_code);
  }
};
struct AddPartitionsToTxnTopicResult {
  std::string_view name;
  std::vector<AddPartitionsToTxnPartitionResult> results_by_partition;

  template <class A>
  void io(A& a) {
    a(name);
    a(results_by_partition);
  }
};
struct AddPartitionsToTxnResponse {
  static constexpr ApiKey kApi = ApiKey::add_partitions_to_txn;
  std::int32_t throttle_time_ms = 0;
  std::vector<AddPartitionsToTxnTopicResult> results_by_topic;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(results_by_topic);
  }
};

}  // namespace sluice::kafka
