// ListConfigResources: the resources that have settings. Clients' metrics have settings only in Kafka.
#include <algorithm>
#include <array>

#include "broker/kafka/handlers.h"
#include "broker/kafka/listed_topics.h"
#include "protocol/kafka/configs.h"
#include "protocol/kafka/list_config_resources.h"

namespace sluice::broker {

namespace {

constexpr auto kTopic = static_cast<std::int8_t>(kafka::ConfigResource::topic);
constexpr auto kBroker = static_cast<std::int8_t>(kafka::ConfigResource::broker);
constexpr std::int8_t kBrokerLogger = 8, kClientMetrics = 16, kGroup = 32;
constexpr std::array kKnownTypes{kTopic, kBroker, kBrokerLogger, kClientMetrics, kGroup};

}  // namespace

void handle_list_config_resources(CallPtr call) {
  const auto request = call->decode<kafka::ListConfigResourcesRequest>();
  if (!request) return;
  kafka::ListConfigResourcesResponse response;
  response.error_code = refusal_without(*call, {Resource::cluster, Operation::describe_configs}, kClusterName).code;
  if (response.error_code != kafka::ErrorCode::none) return call->reply(response);
  if (call->version() == 0) return call->reply(response);  // version 0 asks only for clients' metrics
  const ClusterView& cluster = call->cluster();
  if (call->offloaded(cluster.topics().size() + cluster.queues().rows().size())) return;
  const auto& types = request->resource_types;
  const auto wanted = [&](std::int8_t type) { return types.empty() || std::ranges::find(types, type) != types.end(); };
  if (std::ranges::any_of(types,
                          [](std::int8_t type) { return std::ranges::find(kKnownTypes, type) == kKnownTypes.end(); }))
    response.error_code = kafka::ErrorCode::unsupported_version;  // Kafka's answer for a type that it does not know
  if (response.error_code != kafka::ErrorCode::none) return call->reply(response);
  if (wanted(kTopic))
    for (const auto& [name, topic] : cluster.topics())
      if (is_listed_for_kafka(*call, topic)) response.config_resources.push_back({name, kTopic});
  if (wanted(kGroup))
    for (const auto& [name, queue] : cluster.queues().rows())
      if (queue.phase != QueuePhase::deleting) response.config_resources.push_back({name, kGroup});
  for (const std::int8_t type : {kBroker, kBrokerLogger})
    if (wanted(type))
      for (const auto& [id, node] : cluster.nodes())
        response.config_resources.push_back({std::to_string(id.value), type});
  call->reply(response);
}

}  // namespace sluice::broker
