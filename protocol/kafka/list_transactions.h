// ListTransactions: the transactional ids that a node coordinates (API 66).
// Source: Apache Kafka's public ListTransactionsRequest and ListTransactionsResponse. Owner: protocol/kafka.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct ListTransactionsRequest {
  static constexpr ApiKey kApi = ApiKey::list_transactions;
  std::vector<std::string_view> state_filters;
  std::vector<ProducerId> producer_id_filters;
  std::int64_t duration_filter = -1;  ///< in ms; negative: none
  std::optional<std::string_view> transactional_id_pattern;

  template <class A>
  void io(A& a) {
    a(state_filters);
    a(producer_id_filters);
    a(duration_filter, since(1));
    a(transactional_id_pattern, since(2), nullable);
  }
};

struct ListedTransaction {
  std::string transactional_id;
  ProducerId producer_id;
  std::string_view transaction_state;

  template <class A>
  void io(A& a) {
    a(transactional_id);
    a(producer_id);
    a(transaction_state);
  }
};
struct ListTransactionsResponse {
  static constexpr ApiKey kApi = ApiKey::list_transactions;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<std::string_view> unknown_state_filters;
  std::vector<ListedTransaction> transaction_states;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(unknown_state_filters);
    a(transaction_states);
  }
};

}  // namespace sluice::kafka
