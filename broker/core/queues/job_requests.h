// The requests of operators about the jobs of a queue in one partition, and their answers. Plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/queues/queue_types.h"
#include "protocol/base/bytes.h"

namespace sluice::broker {

struct JobFacts {
  Offset offset;
  JobState state = JobState::unknown;
  std::uint32_t attempts = 0;  ///< that have begun, including a running one
  std::int64_t time_ms = 0;    ///< when a waiting job is due, a dead one died, or a running one began; otherwise 0
  std::string reason = {};     ///< of the last failure
  WorkerId worker = {};        ///< of a running job
  bool unreadable = false;     ///< the dead job stands for a whole batch, and can only be purged
  /// An uncompressed batch with only the job's record, at the job's offset. Empty: not asked for, gone or unreadable.
  SharedBytes record = {};
  bool shortened =
      false;  ///< the record was above kMostShownRecordBytes. It has no headers, and its other parts are cut
};
inline constexpr std::size_t kMostShownRecordBytes = 2U << 20;

/// The open jobs come first, by offset. Those in the spool follow, and then the unread records, as ready jobs. A job that
/// moves between two pages may be missing, or appear twice.
struct JobPeek {
  std::optional<JobState> state = {};  ///< ready, running, waiting, blocked or dead; nullopt: any of them
  std::string cursor = {};             ///< of the page before; empty: the first page
  std::uint32_t most_jobs = 100;       ///< a page has at most 1,000
  std::size_t most_bytes = 1U << 20;   ///< of records, and at most this default. The last job may exceed it
  bool without_unread = false;
};
struct PeekedJobs {
  std::vector<JobFacts> jobs;
  std::string cursor = {};  ///< printable; empty: no job follows
};

/// A job of a backup, which a reset opens again.
struct SavedJob {
  Offset offset;
  JobState state = JobState::ready;  ///< each state but waiting and dead counts as ready
  std::uint32_t attempts = 0;
  std::int64_t time_ms = 0;
  std::uint64_t key = 0;
  std::string reason = {};
};

struct JobLookup {
  Offset offset;
  bool with_record = false;
  bool searches_on = false;  ///< otherwise the job is `unknown` after 64 MiB of the spool
};

/// The jobs of a redrive or a purge. Running jobs are never among them.
struct JobChoice {
  enum class States : std::uint8_t {
    dead,
    waiting,
    alive,  ///< ready, unread, waiting and blocked jobs. A redrive takes the waiting ones
    all,
    retries,  ///< the waiting jobs that have used an attempt
  };
  States states = States::dead;
  std::optional<Offset> job = {};  ///< only this job, if it has one of the states
};

}  // namespace sluice::broker
