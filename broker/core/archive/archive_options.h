// The settings and limits of the archive. Simulators lower them, so that a short run meets each.
#pragma once

#include <cstdint>
#include <string>

#include "protocol/base/clock.h"

namespace sluice::broker {

inline constexpr std::uint64_t kMostArchivedChunks = 250'000;  ///< of a group
inline constexpr std::uint32_t kMostArchiveFailures = 3;       ///< then `sluice archive now` gives up

struct ArchiveOptions {
  std::string url = {};  ///< empty: there is no archive
  Millis every = std::chrono::minutes(5);
  std::uint32_t keep_days = 14;
  Millis hour = std::chrono::hours(1);  ///< the unit of all ages in the archive
  std::size_t young_manifests = 12;
  Millis longest_upload = std::chrono::minutes(10);
  std::size_t object_bytes = 16U << 20;  ///< of a chunk or pack, but for one larger batch
  std::size_t busy_bytes = 1U << 20;     ///< a partition with this much new data gets a chunk
  std::size_t most_extents = 16;         ///< of a partition in packs

  /// Unsafe. A test switches a rule off, to show that its checks can fail.
  enum class Without : std::uint8_t { nothing, pause, test_of_purges, earlier_objects, newest_source };
  Without without = Without::nothing;

  Millis day() const { return 24 * hour; }
};

}  // namespace sluice::broker
