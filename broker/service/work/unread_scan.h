// Releases the unread records of a queue without `keep` for compaction. It counts their offsets that have no job, so that the
// reader can later tell how many jobs compaction has removed.
//
// Invariant: it passes no job that is not due yet. Such a job must first be read, which takes it to the spool.
// Owner: QueueLeader. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <memory>

#include "broker/core/queues/job_leases.h"
#include "broker/service/work/job_records.h"

namespace sluice::broker {

/// The number of offsets without a job: gaps, markers and aborted records. `range` is empty, or lies in the batch's part.
std::uint64_t empty_offsets_in(const JobBatch& batch, const OffsetRange& range);

class UnreadScan {
 public:
  UnreadScan(JobCache& cache, SpoolHost& leader) : cache_(cache), leader_(leader) {}

  /// Scans a little towards `end`. The leader must call it about once a second until the scan is there.
  void step(Offset end, const JobTime& now);

 private:
  bool scan(ScannedRecords& scanned, std::int64_t now_ms);
  void read_delayed_jobs(Offset end);

  JobCache& cache_;
  SpoolHost& leader_;
  std::shared_ptr<JobRecords> records_;  ///< only during a round. Its loads delay no take
  Offset round_end_{0};
  Nanos next_round_{0};
  DueOrder delayed_{0, Offset(-1)};  ///< the job at which the scan has stopped last
};

}  // namespace sluice::broker
