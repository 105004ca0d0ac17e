// The limits of consumer groups, and their settings.
#pragma once

#include <cstddef>
#include <cstdint>

#include "broker/core/groups/classic_group.h"

namespace sluice::broker {

struct GroupOptions {
  GroupLimits limits;
  std::size_t most_groups = 100'000;           ///< with members, of the node
  std::size_t most_offsets = 1'000'000;        ///< of the node
  std::size_t most_offset_bytes = 200U << 20;  ///< of the node: the memory of positions with their texts
  std::size_t most_metadata = 4'096;           ///< bytes of the text beside a position
  Millis least_beat_interval{1'000};           ///< of members whose partitions the broker assigns
  Millis most_beat_interval{5'000};
  Millis stuck_after{60'000};  ///< a position is stuck if it and its next record have waited for so long
  std::int64_t offsets_retention_ms = 7LL * 24 * 3600 * 1000;
};

}  // namespace sluice::broker
