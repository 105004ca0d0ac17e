// The sizes and limits of the spools of queues. `most_runs` grows with `queues.memory_bytes`. Only tests and simulators
// change the others. Plain values.
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/base/clock.h"

namespace sluice::broker {

struct SpoolOptions {
  std::uint64_t segment_bytes = 4U << 20;  ///< at least 16 KiB
  std::size_t batch_bytes = 16U << 10;
  std::size_t move_bytes = 1U << 20;        ///< the last job of a move may exceed it
  std::size_t move_read_bytes = 16U << 20;  ///< or one batch
  std::size_t move_at_jobs = 1000;          ///< a move begins when so many open jobs are waiting or dead
  std::uint64_t garbage_bytes = 8U << 20;   ///< less garbage is not worth a move
  std::size_t most_runs = 1'000'000;        ///< of the node, in equal shares for the Raft groups
  std::uint64_t search_bytes = 64U << 20;   ///< of a look-up
  Millis open_ahead{1000};                  ///< a job may leave its run so long before it is due
  std::size_t opened_jobs = 4096;           ///< due jobs stay in their runs while so many others from there are ready
};

}  // namespace sluice::broker
