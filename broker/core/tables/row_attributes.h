// The attributes of a table's row: who wrote it, from where, and why. The table's feed has them as headers.
//
// They are a list that is sorted by name. Every replica builds the feed's bytes by itself, so the order must be fixed.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace sluice::broker {

struct RowAttribute {
  std::string name, value;
  friend bool operator==(const RowAttribute&, const RowAttribute&) = default;
};
using RowAttributes = std::vector<RowAttribute>;

inline constexpr std::size_t kMostAttributes = 16, kMostAttributeBytes = 4096;

namespace attribute {
inline constexpr std::string_view kBy =
    "by";  ///< the writer's principal; without a login, the name that it gave itself
inline constexpr std::string_view kComment = "comment";  ///< the writer's own words
inline constexpr std::string_view kFlags = "flags";      ///< Consul's number beside a value, in decimal digits
inline constexpr std::string_view kFrom = "from";        ///< the writer's address
inline constexpr std::string_view kReason = "reason";    ///< why the row was written or removed, in one word
/// The lock of a key (locks/lock_rows.h). A plain write of the key keeps these.
inline constexpr std::string_view kFence = "fence", kLockIndex = "lock_index", kSession = "session";
/// The end of the key's session will delete it.
inline constexpr std::string_view kEphemeral = "ephemeral";
}  // namespace attribute

/// Returns the attribute's value; empty: the row does not have it.
inline std::string_view attribute_of(const RowAttributes& attributes, std::string_view name) {
  const auto found = std::ranges::find(attributes, name, &RowAttribute::name);
  return found == attributes.end() ? std::string_view() : found->value;
}

/// Adds an attribute in its place. An empty value adds nothing. The name must be new.
inline void add_attribute(RowAttributes& attributes, std::string_view name, std::string_view value) {
  if (value.empty()) return;
  const auto behind = std::ranges::find_if(attributes, [&](const RowAttribute& other) { return other.name > name; });
  attributes.insert(behind, {std::string(name), std::string(value)});
}

inline std::size_t attribute_bytes(const RowAttributes& attributes) {
  std::size_t bytes = 0;
  for (const RowAttribute& one : attributes) bytes += one.name.size() + one.value.size();
  return bytes;
}

/// Whether the names are not empty and ascend, and the list is within its limits.
inline bool attributes_are_sound(const RowAttributes& attributes) {
  for (std::size_t nth = 0; nth < attributes.size(); ++nth)
    if (attributes[nth].name <= (nth == 0 ? std::string_view() : attributes[nth - 1].name)) return false;
  return attributes.size() <= kMostAttributes && attribute_bytes(attributes) <= kMostAttributeBytes;
}

/// These two convert from and to a Protobuf message that has the repeated field `attributes`.
template <class Stored>
RowAttributes load_attributes(const Stored& from) {
  RowAttributes attributes;
  attributes.reserve(static_cast<std::size_t>(from.attributes_size()));
  for (const auto& one : from.attributes()) attributes.push_back({one.name(), one.value()});
  return attributes;
}
template <class Stored>
void store_attributes(const RowAttributes& attributes, Stored& into) {
  for (const RowAttribute& one : attributes) {
    auto& stored = *into.add_attributes();
    stored.set_name(one.name);
    stored.set_value(one.value);
  }
}

}  // namespace sluice::broker
