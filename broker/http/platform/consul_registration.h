// The JSON bodies of Consul's agent calls. Names of fields come in any letter case, and `null` means absent. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/api/registry_api.h"

namespace sluice::broker {

/// Reads the body of `agent/service/register`. Errors: invalid_argument, unsupported.
Result<Instance> parse_registration(std::string_view body);
/// Reads the status and the output of `agent/check/update`. Errors: invalid_argument.
Result<CheckReport> parse_check_update(std::string_view body);

struct SeparateCheck {
  std::string instance;  ///< its id; empty: the check is one of the node
  InstanceCheck check;
};
/// Reads the body of `agent/check/register`. Errors: invalid_argument, unsupported.
Result<SeparateCheck> parse_check_registration(std::string_view body);

struct CatalogEntry {
  Instance node;            ///< without checks
  bool keeps_node = false;  ///< a known node stays as it is
  std::string datacenter = {};
  std::optional<Instance> service = {};
  std::vector<SeparateCheck> checks = {};
  std::string instance_id = {}, check_id = {};  ///< these are to be removed
};
/// Reads the body of `catalog/register` or `catalog/deregister`. Errors: invalid_argument, unsupported.
Result<CatalogEntry> parse_catalog_entry(std::string_view body);

}  // namespace sluice::broker
