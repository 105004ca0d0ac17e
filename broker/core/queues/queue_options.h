// The limits and times of work queues. Only `lease` and `memory_bytes` are settings. Tests and simulators change the others.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "broker/core/queues/spool_options.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

struct QueueOptions {
  Millis lease = std::chrono::seconds(30);
  Millis return_within = std::chrono::seconds(5);  ///< for a worker that has lost its connection or its leader
  Millis call_more_after{100};                     ///< further idle workers then hear of jobs that nobody has taken
  std::uint64_t most_open_jobs = 100'000;          ///< of a queue in a partition
  std::uint64_t least_open_jobs = 16;              ///< so many may be open without free memory
  std::size_t memory_bytes = 128U << 20;           ///< of the node's open jobs, in equal shares for the Raft groups
  std::size_t most_workers = 5000;                 ///< of a queue
  std::size_t read_bytes = 1U << 20;               ///< of one read, or one batch
  std::size_t cache_bytes = 16U << 20;             ///< of the batches that a shard keeps for its workers
  SpoolOptions spool = {};
};

}  // namespace sluice::broker
