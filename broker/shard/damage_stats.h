// The figures of a shard's scrubber and repairs, for metrics. Owner: Healer.
#pragma once

#include <cstdint>

namespace sluice::broker {

struct DamageStats {
  std::uint64_t scrubbed_bytes = 0, scrub_rounds = 0;
  std::uint64_t found = 0, repaired = 0;  ///< segments and checkpoints
  std::uint64_t repaired_bytes = 0;       ///< that other replicas have sent
  std::uint64_t trimmed_offsets = 0;
  std::uint64_t damaged_segments = 0;  ///< at present
  std::uint64_t lost_segments = 0;     ///< those of them that wait for a trim
};

}  // namespace sluice::broker
