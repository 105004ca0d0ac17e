#include "broker/core/registry/catalog_nodes.h"

#include <fmt/core.h>

#include <algorithm>

#include "protocol/base/words.h"

namespace sluice::broker {

std::vector<Instance> broker_instances(const ClusterView& cluster) {
  std::vector<Instance> brokers;
  for (const auto& [id, node] : cluster.nodes()) {
    const std::string host = lower_cased(node.kafka_host), name(kBrokersService);
    const bool shares_host = std::ranges::find(brokers, host, &Instance::node) != brokers.end();
    brokers.push_back({.service = name,
                       .id = shares_host ? fmt::format("{}-{}", name, id.value) : name,
                       .node = host,
                       .endpoints = {{"kafka", host, node.kafka_port}}});
  }
  return brokers;
}

std::string host_of_node(const RegistryView& registry, std::string_view node, const Instance* one) {
  if (const Instance* const own = registry.node(node); own != nullptr && !own->endpoints.empty())
    return own->endpoints.front().host;
  return lower_cased(one != nullptr && one->external && !one->endpoints.empty() ? one->endpoints.front().host : node);
}

}  // namespace sluice::broker
