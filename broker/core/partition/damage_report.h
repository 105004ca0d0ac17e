// The leader's knowledge of the damage in a partition, for `sluice topic trim --damaged`. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "protocol/base/ids.h"

namespace sluice::broker {

/// The numbers of both enums are those of the frames.
enum class DamageRequest : std::uint8_t { none = 0, list = 1, trim = 2 };
enum class DamageState : std::uint8_t {
  unknown = 0,
  sound = 1,
  healing = 2,  ///< a check, a repair or a trim is under way
  needs_trim = 3,
};

/// No replica has the offsets [from, to).
struct LostOffsets {
  Offset from, to;
  friend bool operator==(const LostOffsets&, const LostOffsets&) = default;
};

struct DamageReport {
  DamageState state = DamageState::unknown;
  std::vector<LostOffsets> lost = {};  ///< with `needs_trim`; ascending
  std::uint64_t spooled_jobs = 0;      ///< that a trim gives up in the spool of a queue
};

}  // namespace sluice::broker
