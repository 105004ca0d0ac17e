// The operations that a client may do, as Kafka tells a client that asks: one bit per operation, in Kafka's numbers.
// Owner: broker/kafka.
#pragma once

#include <cstdint>

#include "broker/kafka/call.h"
#include "protocol/kafka/api.h"

namespace sluice::broker {

/// The operations that the served APIs require on this kind of resource.
constexpr Operations operations_on(Resource resource) {
  Operations bits = 0;
  for (const kafka::ApiInfo& api : kafka::kApis)
    if (api.resource == resource) bits |= operation_bits(api.operation);
  return bits;
}

inline std::int32_t authorized_operations(const KafkaCall& call, Resource resource, std::string_view name) {
  const Operations held = call.broker().access().of(*call.caller()).operations(resource, name);
  constexpr Operations kOfTopics = operations_on(Resource::topic), kOfGroups = operations_on(Resource::group);
  Operations possible = resource == Resource::topic ? kOfTopics : kOfGroups;
  if (resource == Resource::cluster)
    possible = (held & operation_bits(Operation::describe)) != 0 ? kClusterOperations : 0;
  if (resource == Resource::topic && is_reserved_topic_name(name)) possible = kInternalTopicOperations;
  return static_cast<std::int32_t>(held & possible);
}

}  // namespace sluice::broker
