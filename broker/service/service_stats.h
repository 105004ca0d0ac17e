// The counters of a shard's services, for requests that came in on that shard from any listener.
// Owner: ServiceContext. Thread safety: the shard's thread.
#pragma once

#include <cstdint>

#include "protocol/base/histogram.h"

namespace sluice::broker {

struct ServiceStats {
  Histogram produce_ns;  ///< from the request to its answer, by the loop's clock
  Histogram fetch_ns;    ///< time to read, once for each round of a fetch; the wait for records does not count
  std::uint64_t fetched_bytes = 0;
  std::uint64_t split_fallbacks = 0;  ///< requests whose part of a split had no server
};

}  // namespace sluice::broker
