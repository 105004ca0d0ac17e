// The operations that a client may do, as Kafka tells a client that asks: one bit per operation, in Kafka's
// numbers. There is no authentication yet, so everybody may do everything that exists. Owner: broker/kafka.
#pragma once

#include <cstdint>

#include "protocol/kafka/api.h"

namespace sluice::broker {

template <class... Operations>
constexpr std::int32_t operation_bits(Operations... operations) {
  return (... | (std::int32_t{1} << static_cast<std::int32_t>(operations)));
}

/// The operations that the served APIs require on this kind of resource.
constexpr std::int32_t operations_on(Resource resource) {
  std::int32_t bits = 0;
  for (const kafka::ApiInfo& api : kafka::kApis)
    if (api.resource == resource) bits |= operation_bits(api.operation);
  return bits;
}

inline constexpr std::int32_t kClusterOperations =
    operation_bits(Operation::create, Operation::alter, Operation::describe, Operation::cluster_action,
                   Operation::describe_configs, Operation::alter_configs, Operation::idempotent_write);
inline constexpr std::int32_t kTopicOperations = operations_on(Resource::topic);
inline constexpr std::int32_t kGroupOperations = operations_on(Resource::group);
/// For the broker's own topics.
inline constexpr std::int32_t kInternalTopicOperations =
    operation_bits(Operation::read, Operation::describe, Operation::describe_configs);

}  // namespace sluice::broker
