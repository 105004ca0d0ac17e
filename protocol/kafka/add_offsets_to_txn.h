// AddOffsetsToTxn: the consumer group whose positions a transaction of v1 will commit (API 25).
// Source: Apache Kafka's public AddOffsetsToTxnRequest and AddOffsetsToTxnResponse. Owner: protocol/kafka.
#pragma once

#include <string_view>

#include "protocol/kafka/shared_parts.h"

namespace sluice::kafka {

struct AddOffsetsToTxnRequest {
  static constexpr ApiKey kApi = ApiKey::add_offsets_to_txn;
  std::string_view transactional_id;
  ProducerId producer_id;
  std::int16_t producer_epoch = 0;
  std::string_view group_id;

  template <class A>
  void io(A& a) {
    a(transactional_id);
    a(producer_id);
    a(producer_epoch);
    a(group_id);
  }
};

struct AddOffsetsToTxnResponse {
  static constexpr ApiKey kApi = ApiKey::add_offsets_to_txn;
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;

  template <class A>
  void io(A& a) {
    a(throttle_time_ms);
    a(error_code);
  }
};

}  // namespace sluice::kafka
