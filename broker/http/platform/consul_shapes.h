// An instance in the forms of Consul's JSON. Go's client has a type for each form. Pure.
#pragma once

#include <string>
#include <vector>

#include "broker/api/table_api.h"

namespace sluice::broker {

struct ShownCheck {
  std::string id, name;
  std::string_view notes, status, output, type;
};

struct ShownInstance {
  const Row& row;
  const Instance& instance;
  const std::string& datacenter;
  const TableViews& views;

  /// There is at least one, because Fabio ignores instances without a check.
  std::vector<ShownCheck> checks() const;
  bool passes() const { return instance.state() == InstanceState::up && !instance.warns(); }

  std::string agent_service() const;
  std::string catalog_service() const;
  std::string service_entry() const;
  std::string agent_check(const ShownCheck& check) const;
  std::string health_check(const ShownCheck& check) const;
};

/// `row` is that of one of the node's instances; nullptr: it has none.
std::string node_json(std::string_view node, const std::string& datacenter, const Row* row);

}  // namespace sluice::broker
