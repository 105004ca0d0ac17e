// Lists among settings, as Spring reads them. A list begins at `NAME[0]`, or is the one value NAME. A stronger layer
// replaces a whole list. Other numbers alone are keys of a map, and maps are merged. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/words.h"
#include "protocol/platform/setting_name.h"

namespace sluice {

/// Spring ignores the letter case, `-` and `_` in a name. The index of a list is left out, too.
inline std::string relaxed_name(std::string_view name) {
  std::string plain = lower_cased(setting_name(name.substr(0, name.find('['))));
  std::erase_if(plain, [](char c) { return c == '-' || c == '_'; });
  return plain;
}

/// The place of the first number in brackets, or npos.
inline std::size_t list_index_at(std::string_view name) {
  for (std::size_t at = name.find('['); at != std::string_view::npos; at = name.find('[', at + 1)) {
    const std::size_t end = name.find_first_not_of("0123456789", at + 1);
    if (end != std::string_view::npos && end > at + 1 && name[end] == ']') return at;
  }
  return std::string_view::npos;
}

inline bool is_in_first_element(std::string_view name) {
  return name.substr(std::min(list_index_at(name), name.size())).starts_with("[0]");
}

/// `my-hosts[0].name` and `myHosts` belong to one property. The key of a map keeps its spelling.
inline std::string property_of(std::string_view name) {
  name = name.substr(0, list_index_at(name));
  return relaxed_name(name).append(name.substr(std::min(name.find('['), name.size())));
}

class SettingLists {
 public:
  /// Each name with a layer that sets it. A higher layer is stronger.
  using Names = std::vector<std::pair<std::string, std::size_t>>;

  SettingLists() = default;
  explicit SettingLists(const Names& names) {
    for (const auto& [name, layer] : names)
      if (is_in_first_element(name)) strongest_.emplace(property_of(name), layer);
    for (const auto& [name, layer] : names) {
      if (!has(name) || (list_index_at(name) != std::string_view::npos && !is_in_first_element(name))) continue;
      std::size_t& strongest = strongest_.at(property_of(name));
      strongest = std::max(strongest, layer);
    }
  }

  bool has(std::string_view name) const { return !strongest_.empty() && strongest_.contains(property_of(name)); }
  /// Whether the name belongs to a list that a stronger layer replaces.
  bool is_replaced(std::string_view name, std::size_t layer) const {
    return has(name) && layer < strongest_.at(property_of(name));
  }

 private:
  std::map<std::string, std::size_t> strongest_;  ///< by property
};

}  // namespace sluice
