// Asks the system what this process has used.
#pragma once

#include <cstdint>

namespace sluice::broker {

/// Figures of the process, which are not in a snapshot.
struct ProcessStats {
  double cpu_seconds = 0;
  std::uint64_t resident_bytes = 0;
  double start_time_seconds = 0;  ///< since 1970
};
/// The figures of this process at this moment. The caller knows `start_time_ms`.
ProcessStats process_stats(std::int64_t start_time_ms);

}  // namespace sluice::broker
