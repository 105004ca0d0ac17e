// The key of a route or a webhook in its parts: SET/route/NAME or SET/webhook/NAME. Pure. Owner: protocol/gateway.
#pragma once

#include <optional>

#include "protocol/gateway/names.h"

namespace sluice::gateway {

struct ItemKey {
  std::string_view set, kind, name;  ///< the name may be any text

  bool is_route() const { return kind == "route"; }
  /// The keys of the set's items of this kind begin with it.
  std::string prefix() const { return std::string(set).append("/").append(kind).append("/"); }
  /// Returns "the route 'shop'".
  std::string text() const { return std::string("the ").append(kind).append(" ") + quote(name); }

  /// The result refers to `key`. nullopt: no gateway reads the key.
  static std::optional<ItemKey> parse(std::string_view key) {
    if (!key.starts_with(kDefaultName)) return std::nullopt;
    const std::size_t first = key.find('/'), second = key.find('/', first + 1);
    if (second == std::string_view::npos) return std::nullopt;
    const ItemKey item{key.substr(0, first), key.substr(first + 1, second - first - 1), key.substr(second + 1)};
    return (item.is_route() || item.kind == "webhook") && check_set_name(item.set) ? std::optional(item) : std::nullopt;
  }
};

}  // namespace sluice::gateway
