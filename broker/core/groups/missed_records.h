// The records that were deleted before a consumer group read them. The status and the metrics share this rule. Pure.
#pragma once

#include <cstdint>

namespace sluice::broker {

/// A single offset does not count, because a group that has read everything may stand before a transaction's marker.
constexpr std::uint64_t missed_records(std::int64_t position, std::int64_t start) {
  return position < 0 || start - 1 <= position ? 0 : static_cast<std::uint64_t>(start - position);
}

}  // namespace sluice::broker
