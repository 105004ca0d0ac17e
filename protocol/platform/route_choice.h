// The rules that divide calls among the versions of a service. Requests, DNS, the mesh and the library's pick()
// share them. Pure.
//
// A range of versions has terms that are separated by spaces, and all of them must hold: `*`, `1.5.*`, `1.4.2`, `>=1.4`,
// `<2`. An empty range holds for every version. An instance belongs to the first part of a split that has its version.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/error.h"

namespace sluice {

struct SplitPart {
  std::string versions;
  std::uint32_t weight = 0;
};
using Split = std::vector<SplitPart>;
inline constexpr std::size_t kMostSplitParts = 16;
inline constexpr std::uint32_t kMostSplitWeight = 1'000'000;
using SplitParts = std::bitset<kMostSplitParts>;

/// Errors: invalid_argument.
base::Result<void> check_versions(std::string_view range);
/// Whether the text, taken as a range, holds only for itself. Errors: invalid_argument.
base::Result<void> check_one_version(std::string_view version);
/// Errors: invalid_argument.
base::Result<void> check_split(const Split& split);
bool has_version(std::string_view range, std::string_view version);
std::optional<std::size_t> part_of(const Split& split, std::string_view version);
/// Only the instances with the lowest rank among those that are up get calls, also in a retry. A version with a weight
/// has rank 0. Versions without a part follow, and then the parts with the weight 0, from the last to the first. A
/// rollout puts a rejected version at the front of the split, so that version is the last resort.
std::size_t rank_of(const Split& split, std::string_view version);

/// The place of a caller's key among all calls. It is the same in every process.
std::uint64_t point_of(std::string_view key);
/// Chooses a part by its weight. If that part is `empty`, the others get its share. nullopt: all parts with a weight
/// are empty. A point stays in the first part while the share of that part grows.
std::optional<std::size_t> choose_part(const Split& split, std::uint64_t point, SplitParts empty = {});

}  // namespace sluice
