// The names of the archive's objects. Pure.
//
//   SERIES/marker                             SERIES has 12 hexadecimal digits
//   SERIES/points/ROUND-TIME-RANDOM-KIND      a manifest; KIND is exact, mixed or none
//   SERIES/group-G/ROUND-RANDOM-KIND          KIND is chunk, pack, checkpoint or part
//
// So one listing is enough to choose a point, to decide which ones stay, and to notice a clone.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/ids.h"
#include "protocol/base/random.h"

namespace sluice::broker::archive {

std::string new_series_name(Random& random);
bool is_series_name(std::string_view name);

/// The numbers are stored. A restore fetches objects in this order, because a living cluster deletes packs soonest.
enum class ObjectKind : std::uint8_t { part = 0, checkpoint = 1, pack = 2, chunk = 3 };

struct ObjectRef {
  ObjectKind kind = ObjectKind::part;
  std::uint64_t round = 0, random = 0;
  std::uint64_t size_bytes = 0;  ///< of the content
  friend auto operator<=>(const ObjectRef&, const ObjectRef&) = default;
};

struct GroupFolder {
  std::string series;
  RaftGroupId group;

  std::string path() const;  ///< with the last `/`
  std::string name_of(const ObjectRef& object) const;
};

/// The round in the name of a manifest or of a group's object. nullopt: the name is somebody else's.
std::optional<std::uint64_t> round_of(std::string_view name);

enum class PointKind : std::uint8_t { none, mixed, exact };
std::string_view word_of(PointKind kind);

struct ManifestName {
  std::string series;
  std::uint64_t round = 0;
  std::int64_t time_ms = 0;
  std::uint64_t random = 0;
  PointKind kind = PointKind::none;

  static std::optional<ManifestName> parse(std::string_view name);
  std::string text() const;
  /// The short form that operators type. Its last part tells the points of a clone apart.
  std::string id() const;
  friend bool operator==(const ManifestName&, const ManifestName&) = default;
};

}  // namespace sluice::broker::archive
