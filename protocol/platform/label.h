// The names of services and profiles. Such a name is a part of keys, and of names in DNS. Pure.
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

/// The name of a service is one label, or several with a `.`, `:` or `#` between them. It has at most 128 characters.
inline base::Result<void> check_service_labels(std::string_view name) {
  constexpr std::size_t kMostServiceBytes = 128;
  bool legal = name.size() <= kMostServiceBytes;
  for (std::size_t from = 0; legal && from <= name.size();) {
    const std::size_t end = std::min(name.find_first_of(".:#", from), name.size());
    legal = check_label("", name.substr(from, end - from)).has_value();
    from = end + 1;
  }
  if (legal) return {};
  return fail(Errc::invalid_argument,
              "the name of a service has words of 1 to 63 letters, digits, '_' and '-', with one '.', ':' or '#' "
              "between them, and at most 128 characters");
}

/// `a.b.c` becomes `a.b`, and `a` becomes empty. A subject belongs to each service whose name comes out in this way.
constexpr std::string_view without_last_word(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  return name.substr(0, dot == std::string_view::npos ? 0 : dot);
}

}  // namespace sluice
