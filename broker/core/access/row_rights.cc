#include "broker/core/access/row_rights.h"

#include <algorithm>

#include "broker/core/registry/events.h"
#include "broker/core/registry/instance.h"
#include "broker/core/tables/config_layers.h"
#include "broker/core/tables/tables.h"

namespace sluice::broker {
namespace {

/// The keys are `instance/SERVICE/...`, `route/SERVICE` and `policy/SERVICE`. The rows of nodes concern all services.
std::string_view service_in_key(std::string_view key) {
  if (key.starts_with(kNodeKeys)) return kEveryService;
  if (key.starts_with(kEventKeys)) return event_name(key);
  const std::size_t slash = key.find('/');
  if (slash == std::string_view::npos) return {};
  key.remove_prefix(slash + 1);
  return key.substr(0, key.find('/'));
}

}  // namespace

RowRight right_to_read(std::string_view table, std::string_view key) {
  if (table == kConfigTable) return {{Resource::config, Operation::read}, key};
  if (table == kDiscoveryTable) return {{Resource::service, Operation::describe}, service_in_key(key)};
  return {{Resource::cluster, Operation::describe}, kClusterName, false, table == kAuthTable};
}

RowRight right_to_write(std::string_view table, std::string_view key) {
  if (table == kConfigTable) return {{Resource::config, Operation::alter}, key};
  if (table == kDiscoveryTable) return {{Resource::service, Operation::serve}, service_in_key(key)};
  return {{Resource::cluster, Operation::alter}, kClusterName};
}

std::optional<RowRight> missing_right_to_list(const Access& access, std::string_view table,
                                              std::span<const std::string> prefixes) {
  const std::string shared = "config/" + std::string(kAllServices);
  std::optional<RowRight> missing_shared;
  bool sees_some = false;
  for (const std::string& prefix : prefixes) {
    RowRight needed = right_to_read(table, prefix);
    needed.is_prefix = table == kConfigTable || (table == kDiscoveryTable && std::ranges::count(prefix, '/') < 2);
    // A list of all services is never refused. It may be empty.
    if (needed.is_held_by(access) || (table == kDiscoveryTable && needed.name.empty())) {
      sees_some = true;
    } else if (table != kConfigTable || !(prefix.starts_with(shared + "/") || prefix.starts_with(shared + ","))) {
      return needed;
    } else if (!missing_shared) {
      missing_shared = needed;
    }
  }
  return sees_some ? std::nullopt : missing_shared;
}

}  // namespace sluice::broker
