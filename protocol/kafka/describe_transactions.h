// DescribeTransactions: the state of transactional ids at their coordinator (API 65).
// Source: Apache Kafka's public DescribeTransactionsRequest and DescribeTransactionsResponse. Owner: protocol/kafka.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct DescribeTransactionsRequest {
  static constexpr ApiKey kApi = ApiKey::describe_transactions;
  std::vector<std::string_view> transactional_ids;

  template <class A>
  void io(A& a) {
    a(transactional_ids);
  }
};

struct DescribedTransactionTopic {
  std::string topic;
  std::vector<PartitionIndex> partitions;

  template <class A>
  void io(A& a) {
    a(topic);
    a(partitions);
  }
};
struct DescribedTransaction {
  ErrorCode error_code = ErrorCode::none;
  std::string transactional_id;
  std::string_view transaction_state;
  std::int32_t transaction_timeout_ms = 0;
  std::int64_t transaction_start_time_ms = 0;
  ProducerId producer_id;
  std::int16_t producer_epoch = 0;
  std::vector<DescribedTransactionTopic> topics;

  template <class A>
  void io(A& a) {
    a(error_code);
    a(transactional_id);
    a(transaction_state);
    a(transaction_timeout_ms);
    a(transaction_start_time_ms);
    a(producer_id);
    a(producer_epoch);
    a(topics);
  }
};
struct DescribeTransactionsResponse {
  static constexpr ApiKey kApi = ApiKey::describe_transactions;
  std::int32_t throttle_time_ms = 0;
  std::vector<DescribedTransaction> transaction_states;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(transaction_states);
  }
};

}  // namespace sluice::kafka
