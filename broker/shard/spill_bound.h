// The bytes that the spills of a shard may write at one time. A device serves its writes in turn, so a write of the
// journal can wait for that much. Pure.
#pragma once

#include <algorithm>
#include <cstddef>

namespace sluice::broker {

/// The bound while nobody waits for the journal.
inline constexpr std::size_t kMostSpilledAtOnce = 8U << 20;

/// The bound while the journal has `journal_bytes` under way. `hurried`: memory or the journal's room is running out.
constexpr std::size_t spill_bound(std::size_t journal_bytes, bool hurried) {
  constexpr std::size_t kLeast = 64U << 10, kLeastInAHurry = 512U << 10;
  return std::clamp(journal_bytes, hurried ? kLeastInAHurry : kLeast, kMostSpilledAtOnce);
}

}  // namespace sluice::broker
