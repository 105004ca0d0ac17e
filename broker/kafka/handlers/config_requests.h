// The checks that DescribeConfigs and the two APIs that alter settings share.
#pragma once

#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/kafka/handlers.h"
#include "protocol/kafka/configs.h"

namespace sluice::broker {

/// A node has one log level. Kafka calls the logger above all others so.
inline constexpr std::string_view kRootLogger = "root";
/// A larger request closes the connection, because replies are many times larger than their requests.
inline constexpr std::size_t kMostResources = 100'000;

using ResourceKey = std::pair<kafka::ConfigResource, std::string_view>;
/// The number of times that a request names each resource.
using ResourceCounts = std::map<ResourceKey, std::size_t>;
template <class Resource>
ResourceCounts count_resources(const std::vector<Resource>& resources) {
  ResourceCounts counts;
  for (const Resource& resource : resources) ++counts[{resource.resource_type, resource.resource_name}];
  return counts;
}

template <class Resource>
bool is_repeated(const ResourceCounts& counts, const Resource& resource) {
  return counts.at({resource.resource_type, resource.resource_name}) > 1;
}
inline Refusal repeated() { return {kafka::ErrorCode::invalid_request, "the request names this resource twice"}; }
inline Refusal unknown_type() {
  return {kafka::ErrorCode::invalid_request,
          "settings are those of topics (2), brokers (4), their loggers (8) and groups (32)"};
}

template <class Resource>
Refusal refusal_of_right(const KafkaCall& call, const Resource& resource, Operation operation) {
  switch (resource.resource_type) {
    case kafka::ConfigResource::topic:
      return refusal_without(call, {sluice::Resource::topic, operation}, resource.resource_name);
    case kafka::ConfigResource::group:
      return refusal_without(call, {sluice::Resource::group, operation}, resource.resource_name);
    default: return refusal_without(call, {sluice::Resource::cluster, operation}, kClusterName);
  }
}

}  // namespace sluice::broker
