// The counters of a shard's services, for requests that came in on that shard from any listener.
// Owner: ServiceContext. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <string_view>

#include "protocol/base/clock.h"
#include "protocol/base/histogram.h"

namespace sluice::broker {

/// Of the transactions that the shard coordinates.
struct TransactionStats {
  std::uint64_t commits = 0, aborts = 0;
  std::uint64_t timeouts = 0;  ///< these count as aborts, too
  // These three are up to a second old.
  std::uint64_t open = 0, ids = 0;
  std::uint64_t oldest_ms = 0;  ///< the age of the oldest open one
};

/// A limit at which a coordinator has refused a client. Kafka's clients retry silently, so the status has to say it.
struct ReachedLimit {
  std::string_view refused = {}, advice = {};  ///< literals; empty: no limit was reached
  SteadyTime at{0};
};

struct ServiceStats {
  Histogram produce_ns;  ///< from the request to its answer, by the loop's clock
  Histogram fetch_ns;    ///< time to read, once for each round of a fetch; the wait for records does not count
  std::uint64_t fetched_bytes = 0;
  std::uint64_t split_fallbacks = 0;  ///< requests whose part of a split had no server
  TransactionStats transactions;
  ReachedLimit reached_limit;                                        ///< the latest one
  std::uint64_t elections = 0, pauses = 0, election_timeout_ms = 0;  ///< only in a cluster (cluster/elections.h)
};

}  // namespace sluice::broker
