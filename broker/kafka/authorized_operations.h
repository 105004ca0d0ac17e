// The operations that a client may do, as Kafka tells a client that asks: one bit per operation, in Kafka's
// numbers. There is no authentication yet, so everybody may do everything that exists. Owner: broker/kafka.
#pragma once

#include <cstdint>

#include "broker/core/access/access.h"
#include "protocol/kafka/api.h"

namespace sluice::broker {

/// The operations that the served APIs require on this kind of resource.
constexpr std::int32_t operations_on(Resource resource) {
  std::int32_t bits = 0;
  for (const kafka::ApiInfo& api : kafka::kApis)
    if (api.resource == resource) bits |= operation_bits(api.operation);
  return bits;
}

inline constexpr std::int32_t kTopicOperations = operations_on(Resource::topic);
inline constexpr std::int32_t kGroupOperations = operations_on(Resource::group);

}  // namespace sluice::broker
