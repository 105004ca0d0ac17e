// The names of services and profiles. Such a name is a part of keys, and a label of DNS. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "protocol/base/error.h"

namespace sluice {

/// A label has 1 to 63 characters of [A-Za-z0-9_-]. `what` names its kind in the error: "a service".
inline base::Result<void> check_label(std::string_view what, std::string_view name) {
  constexpr std::size_t kMostLabelBytes = 63;
  const auto legal = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
  };
  if (!name.empty() && name.size() <= kMostLabelBytes && std::ranges::all_of(name, legal)) return {};
  return fail(Errc::invalid_argument, "the name of " + std::string(what) + " has 1 to 63 letters, digits, '_' and '-'");
}

}  // namespace sluice
