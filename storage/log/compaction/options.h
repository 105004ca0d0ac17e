// The limits of compaction. Only tests change them.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/base/clock.h"

namespace sluice::storage {

struct CompactionOptions {
  std::size_t table_bytes = 16U << 20;      ///< of a pass's keys; each takes 16 bytes
  std::size_t read_bytes = 256U << 10;      ///< of one read
  std::uint64_t roll_bytes = 16U << 20;     ///< an active segment of this size is sealed if the rest is smaller
  std::uint64_t merge_bytes = 16U << 20;    ///< neighbours are merged up to this size
  std::uint64_t switch_bytes = 256U << 20;  ///< of replaced segments that start a checkpoint at once
  Millis pause{5'000};                      ///< between two rolls, passes or checkpoints that only time makes due
  Millis retry_pause{1'000};                ///< after a failed pass; it doubles four times
  Millis purge_pause_after_copy{60'000};    ///< a purge would make the copy begin again
};

}  // namespace sluice::storage
