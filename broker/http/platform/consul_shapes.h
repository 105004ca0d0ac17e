// An instance in the forms of Consul's JSON. Go's client has a type for each form. Pure.
#pragma once

#include <string>
#include <vector>

#include "broker/api/table_api.h"
#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

struct ShownCheck {
  std::string id, name;
  std::string_view notes, status, output, type;
};

struct ShownNode {
  std::string_view name;  ///< as the rows have it
  const Instance* one;    ///< any of its instances; nullptr: it has none
  const std::string& datacenter;
  const TableViews& views;
  const RegistryView& registry;
  const ClusterView& cluster;

  /// `row` gives the indexes, unless the node has a row of its own.
  std::string json(const Row* row = nullptr) const;
  /// The members that a node and a catalogue's service share.
  std::string members(std::string_view name_of_meta) const;
  struct Check {
    std::string id, json;
    std::string_view status;
  };
  /// Consul's clients expect `serfHealth` first, except among an agent's checks.
  std::vector<Check> checks(bool of_agent = false) const;
};

struct ShownInstance {
  const Row& row;
  const Instance& instance;
  const std::string& datacenter;
  const TableViews& views;
  const RegistryView& registry;
  const ClusterView& cluster;

  ShownNode node() const { return {instance.node, &instance, datacenter, views, registry, cluster}; }
  /// There is at least one, because Fabio ignores instances without a check.
  std::vector<ShownCheck> checks() const;
  bool passes() const { return instance.state() == InstanceState::up && !instance.warns(); }

  std::string agent_service() const;
  std::string catalog_service() const;
  std::string service_entry() const;
  std::string agent_check(const ShownCheck& check) const;
  std::string health_check(const ShownCheck& check) const;
};

/// An id in the form of a UUID. Traefik joins two lists by it, so it depends only on the name.
std::string node_id(std::string_view node);
std::string uuid_text(std::uint64_t high, std::uint64_t low);

}  // namespace sluice::broker
