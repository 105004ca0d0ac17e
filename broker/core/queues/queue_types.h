// The terms of work queues that the rules, the services and the listeners share. Plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/core/transactions/transaction_types.h"
#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

/// A random number, and not 0. A queue that is deleted and created again has another one.
using QueueId = StrongId<struct QueueIdTag, std::uint64_t>;
/// A random number, and not 0. A worker keeps it over all its connections.
using WorkerId = StrongId<struct WorkerIdTag, std::uint64_t>;

/// The kinds differ in what a failure does to their leases.
enum class WorkerKind : std::uint8_t { native, kafka };

/// Jobs that were taken together may share a number. A job never gets the same number twice.
struct LeaseNumber {
  Term term;  ///< of the leader that gave the lease
  std::uint64_t serial = 0;
  friend constexpr auto operator<=>(const LeaseNumber&, const LeaseNumber&) = default;
};

/// `unread`, `finished` and `unknown` only answer the look-up of one job.
enum class JobState : std::uint8_t { ready, running, waiting, blocked, dead, unread, finished, unknown };

enum class JobOutcome : std::uint8_t {
  done,
  retry,     ///< uses the attempt
  reject,    ///< the job is dead
  postpone,  ///< uses no attempt. Without a delay, it gives the job back
  renew,     ///< the job goes on, and its lease starts again
};

/// The header with a job's due time, in decimal milliseconds since 1970.
inline constexpr std::string_view kDueHeader = "sluice-due";
inline constexpr std::size_t kMostReasonBytes = 256;
/// Longer back-offs, delays and time-outs are cut to this.
inline constexpr Millis kLongestJobWait = std::chrono::years(100);

/// Where a queue begins in a partition.
struct QueueStart {
  enum class At : std::uint8_t { start, end, age };
  At at = At::start;
  Millis age{0};
  friend bool operator==(const QueueStart&, const QueueStart&) = default;
};

/// The settings that a queue has in each of its partitions.
struct QueueRules {
  Millis lease{0};                 ///< 0: the leader's `queues.lease_ms`
  std::uint32_t attempts = 10;     ///< 0: no limit
  std::uint32_t running = 10'000;  ///< in a partition
  Isolation isolation = Isolation::read_committed;
  std::vector<Millis> backoff = {};  ///< the last step repeats; empty: a retry is ready at once
  bool keep = false;
  std::uint32_t per_key = 0;  ///< 0: off
  Millis timeout{0};          ///< 0: off
  bool paused = false;
  friend bool operator==(const QueueRules&, const QueueRules&) = default;
};

}  // namespace sluice::broker
