// EndTxn: the commit or abort of a transaction (API 26).
// Source: Apache Kafka's public EndTxnRequest and EndTxnResponse. Owner: protocol/kafka.
#pragma once

#include <string_view>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct EndTxnRequest {
  static constexpr ApiKey kApi = ApiKey::end_txn;
  std::string_view transactional_id;
  ProducerId producer_id;
  std::int16_t producer_epoch = 0;
  bool committed = false;

  template <class A>
  void io(A& a) {
    a(transactional_id);
    a(producer_id);
    a(producer_epoch);
    a(committed);
  }
};

struct EndTxnResponse {
  static constexpr ApiKey kApi = ApiKey::end_txn;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  ProducerId producer_id{-1};  ///< of the next transaction
  std::int16_t producer_epoch = -1;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
    a(producer_id, since(5));
    a(producer_epoch, since(5));
  }
};

}  // namespace sluice::kafka
