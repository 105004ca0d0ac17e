// The jobs of a queue in a partition that are in memory, by their offsets. Pure.
//
// Invariants: ranges are not empty, and do not overlap. Equal neighbours are one range, but a job with a key or a place is
// always alone. So equal jobs give equal ranges, whatever their history. Owner: QueueState.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "broker/core/partition/offset_ranges.h"
#include "broker/core/queues/queue_types.h"

namespace sluice::broker {

struct JobLease {
  LeaseNumber number;
  WorkerId worker;
  WorkerKind kind = WorkerKind::native;
  std::uint64_t generation = 0;  ///< of the native session that took the job
  Millis length{0};
  std::optional<Nanos> granted = {};  ///< only at the leader that gave the lease, by its LeaseClock
  friend bool operator==(const JobLease&, const JobLease&) = default;
};

/// nullptr: there is none.
using JobReason = std::shared_ptr<const std::string>;
/// Makes the text UTF-8, and cuts it to kMostReasonBytes.
JobReason job_reason(std::string_view text);

inline constexpr Offset kNoPlace{-1};

struct OpenJob {
  JobState state = JobState::ready;
  bool was_due = false;        ///< of a ready job: it has waited, and takes turns with the other ready jobs
  bool unreadable = false;     ///< of a dead job: it stands for a batch, and has no record
  bool orphaned = false;       ///< only at the leader: the connection of the running job's worker has ended
  std::uint32_t attempts = 0;  ///< including the running one
  /// The wall time at which a waiting job is due. Other jobs have been in their state since then.
  std::int64_t time_ms = 0;
  Offset place = kNoPlace;  ///< of the record in the spool
  std::uint64_t key = 0;    ///< the hash of the record's key; 0: it has none, or the queue has no `per_key`
  std::uint64_t line = 0;   ///< orders the jobs of a key; 0: the job is not in its key's line
  JobReason reason = {};
  std::shared_ptr<const JobLease> lease = {};  ///< exactly the running jobs have one
  Nanos lease_ends{0};                         ///< only at the leader, by its LeaseClock

  bool is_spooled() const { return place != kNoPlace; }
  /// 0: the job is in no line.
  std::uint64_t key_of_line() const { return line != 0 ? key : 0; }
  std::string_view reason_text() const { return reason ? std::string_view(*reason) : std::string_view(); }
  friend bool operator==(const OpenJob& one, const OpenJob& other);
};

/// Equal jobs from the map's key up to `to`.
struct JobRange {
  Offset to;
  OpenJob job;
  friend bool operator==(const JobRange&, const JobRange&) = default;
};

inline std::uint64_t size_of(const OffsetRange& range) {
  return static_cast<std::uint64_t>(range.to.value - range.from.value);
}
inline OffsetRange range_of(Offset offset) { return {offset, offset.next()}; }

/// The memory of a range at its leader, which has it twice and indexes it.
inline constexpr std::size_t kJobRangeBytes = 352;
std::size_t memory_of(const OpenJob& job);

class OpenJobs {
 public:
  using Map = std::map<Offset, JobRange>;

  /// Hears of each range before it comes or goes.
  class Watcher {
   public:
    virtual void adding(Offset from, const JobRange& range) = 0;
    virtual void removing(Offset from, const JobRange& range) = 0;

   protected:
    ~Watcher() = default;
  };

  /// Adds the jobs, or replaces them.
  void put(OffsetRange range, OpenJob job);
  /// Returns the number of jobs that were open.
  std::uint64_t erase(OffsetRange range);
  /// There is one watcher at most; nullptr: none.
  void set_watcher(Watcher* watcher) { watcher_ = watcher; }

  const Map& ranges() const { return ranges_; }
  /// The range that has this offset, or else the next one.
  Map::const_iterator from(Offset offset) const;
  /// The pointer is valid until the next change; nullptr: the job is not open.
  const OpenJob* find(Offset offset) const;
  std::uint64_t size() const { return size_; }
  std::size_t memory_bytes() const { return memory_bytes_; }

 private:
  Map::const_iterator cut_out(const OffsetRange& range);
  Map::const_iterator add(Map::const_iterator before, Offset from, JobRange range);
  Map::const_iterator remove(Map::const_iterator range);

  Map ranges_;
  std::uint64_t size_ = 0;
  std::size_t memory_bytes_ = 0;
  Watcher* watcher_ = nullptr;
};

}  // namespace sluice::broker
