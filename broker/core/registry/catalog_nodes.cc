#include "broker/core/registry/catalog_nodes.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/registry/networks.h"
#include "protocol/base/words.h"

namespace sluice::broker {
namespace {

bool has_node_name(const NodeInfo& broker) {
  return !broker.name.empty() && broker.state == NodeState::member && !broker.joining();
}

}  // namespace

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

std::string shown_node_name(const ClusterView& cluster, std::string_view node) {
  for (const auto& [id, broker] : cluster.node_rows())
    if (has_node_name(broker) && same_word(broker.kafka_host, node) &&
        same_word(stored_node_name(cluster, broker.name), node))
      return broker.name;
  return std::string(node);
}

std::string stored_node_name(const ClusterView& cluster, std::string_view name) {
  for (const auto& [id, broker] : cluster.node_rows())
    if (has_node_name(broker) && same_word(broker.name, name)) return lower_cased(broker.kafka_host);
  return lower_cased(name);
}

std::string host_of_node(const RegistryView& registry, std::string_view node, const Instance* one) {
  if (const Instance* const own = registry.node(node); own != nullptr && !own->endpoints.empty())
    return own->endpoints.front().host;
  if (!address_bytes(std::string(node)).empty()) return lower_cased(node);
  return lower_cased(one != nullptr && one->external && !one->endpoints.empty() ? one->endpoints.front().host : node);
}

std::string find_host_of_node(const RegistryView& registry, const ClusterView& cluster, std::string_view node) {
  if (std::ranges::any_of(cluster.nodes(), [&](const auto& one) { return same_word(one.second.kafka_host, node); }))
    return host_of_node(registry, node, nullptr);
  const std::vector<const Row*> rows = registry.rows_of(node);
  if (rows.empty()) return registry.node(node) == nullptr ? std::string() : host_of_node(registry, node, nullptr);
  return host_of_node(registry, node, registry.instance(*std::ranges::min(rows, {}, &Row::created)).get());
}

}  // namespace sluice::broker
