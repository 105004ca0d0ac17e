// The orders in which a leader needs its open jobs. An entry names a range by its first offset. Pure.
// Owner: JobBoard.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "broker/core/queues/open_jobs.h"
#include "broker/core/queues/run_set.h"

namespace sluice::broker {

/// The memory of the open jobs of all queues in a Raft group. Its last quarter is a reserve, of which each queue may use an
/// equal part. So a queue that has filled the rest stops no other.
struct JobMemory {
  struct OfQueue {
    std::size_t used_bytes = 0, partitions = 0;
  };
  std::size_t share_bytes = 0;
  std::size_t used_bytes = 0;
  std::size_t blocked_bytes = 0;  ///< a part of the used ones
  std::map<QueueId, OfQueue> queues = {};

  std::size_t reserve_bytes() const { return share_bytes / 4; }
  std::size_t common_bytes() const { return share_bytes - reserve_bytes(); }
};

struct JobIndex final : OpenJobs::Watcher {
  JobIndex(JobMemory& of_group, QueueId queue);
  ~JobIndex();
  JobIndex(const JobIndex&) = delete;
  JobIndex& operator=(const JobIndex&) = delete;

  std::uint64_t count(JobState state) const { return counts[static_cast<std::size_t>(state)]; }
  /// The bytes of the reserve that this queue may still use.
  std::size_t reserved_bytes() const;
  /// This queue may take memory until the Raft group uses so much.
  std::size_t limit_bytes() const;

  std::set<Offset> fresh;       ///< ready jobs that have not waited
  std::set<DueOrder> due;       ///< the other ready jobs
  std::set<DueOrder> delayed;   ///< waiting jobs that block no key
  std::set<DueOrder> retrying;  ///< the other waiting jobs
  std::set<DueOrder> dead;      ///< by the time of death
  std::set<std::pair<Nanos, Offset>> lease_ends;
  std::set<std::pair<WorkerId, Offset>> leased;
  std::set<std::tuple<std::uint64_t, std::uint64_t, Offset>> blocked;  ///< by key and line
  std::unordered_map<std::uint64_t, std::uint32_t> unblocked;  ///< the other jobs in the line of each key; never 0
  std::set<std::pair<Offset, Offset>> places;                  ///< in the spool, and their jobs

  std::array<std::uint64_t, 5> counts = {};
  std::uint64_t fresh_jobs = 0, due_jobs = 0, delayed_jobs = 0;  ///< in these orders
  std::uint64_t spooled_ready_jobs = 0;                          ///< ready jobs that have a place
  JobMemory& memory;

 private:
  void adding(Offset from, const JobRange& range) override { change(from, range, true); }
  void removing(Offset from, const JobRange& range) override { change(from, range, false); }
  void change(Offset from, const JobRange& range, bool adds);

  std::size_t used_bytes_ = 0, blocked_bytes_ = 0;  ///< this partition's part of `memory`
  const std::map<QueueId, JobMemory::OfQueue>::iterator queue_;
};

}  // namespace sluice::broker
