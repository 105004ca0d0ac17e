// The nodes of Consul's catalogue and of DNS: the brokers' hosts, the hosts of instances, and nodes with rows. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/core/cluster/cluster_view.h"
#include "broker/core/registry/registry_view.h"

namespace sluice::broker {

/// The brokers are this service, unless somebody has registered one with its name.
inline constexpr std::string_view kBrokersService = "consul";
/// An instance of kBrokersService for each broker that clients can use.
std::vector<Instance> broker_instances(const ClusterView& cluster);

/// Rows name a broker's node by its advertised host. Its `node_name` exists only in Consul's API and in DNS, so a new
/// name changes no row. Brokers on one host are one node. If two hosts have the same name, the lower id keeps it.
std::string shown_node_name(const ClusterView& cluster, std::string_view node);
/// The reverse, in lower case. Other names stand for themselves.
std::string stored_node_name(const ClusterView& cluster, std::string_view name);

/// The address or the host name of a node. `one` is any of its instances; nullptr: it has none.
std::string host_of_node(const RegistryView& registry, std::string_view node, const Instance* one);
/// The same for a reader of the node itself; empty: there is no such node. Without a stored address, the oldest instance
/// gives it. So a user who may only add an instance can't redirect the node.
std::string find_host_of_node(const RegistryView& registry, const ClusterView& cluster, std::string_view node);

}  // namespace sluice::broker
