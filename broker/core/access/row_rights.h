// The right that a row of a platform table requires, by every interface. Pure.
#pragma once

#include <string_view>

#include "broker/core/access/access.h"

namespace sluice::broker {

/// The right of gateways. It lets them follow `_auth`, with the hashes of secrets.
inline constexpr Right kToActAsGateway{Resource::cluster, Operation::cluster_action};

struct RowRight {
  Right right;
  std::string_view name;
  bool is_prefix = false;        ///< the rows may belong to any resource whose name begins with `name`
  bool is_for_gateways = false;  ///< kToActAsGateway is enough, too

  bool is_held_by(const Access& access) const {
    if (is_for_gateways && access.allows(kToActAsGateway, kClusterName)) return true;
    return is_prefix ? access.allows_below(right, name) : access.allows(right, name);
  }
};

/// The results refer to `key`.
RowRight right_to_read(std::string_view table, std::string_view key);
RowRight right_to_write(std::string_view table, std::string_view key);
/// Returns a right that a reader of these prefixes lacks. A reader must be able to see something below each prefix, so
/// that no service starts with a part of its settings. It may leave out the settings of all services.
std::optional<RowRight> missing_right_to_list(const Access& access, std::string_view table,
                                              std::span<const std::string> prefixes);

}  // namespace sluice::broker
