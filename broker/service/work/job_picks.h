// The jobs that one take gets of one partition, and the batches for them. Pure. Owner: a call of QueueLeader::take().
#pragma once

#include <cstdint>
#include <vector>

#include "broker/api/work_api.h"
#include "broker/service/work/job_records.h"

namespace sluice::broker {

inline constexpr std::uint32_t kMostPartsOfTake = 128;

/// The jobs and bytes that a take may still get. It travels from shard to shard.
struct TakeBudget {
  TakeRequest left;
  std::uint32_t parts = kMostPartsOfTake;  ///< partitions with jobs
  bool has_jobs = false;

  bool is_full() const { return left.most_jobs == 0; }
  void close() { left.most_jobs = 0; }
};

/// The most jobs that a response to Kafka's member may have, if `equal_jobs` with so many used attempts begin it. The
/// responses shrink, so that one bad record spares its neighbours. nullopt: there is no bound.
std::optional<std::uint64_t> careful_response(std::uint32_t used, std::uint32_t attempts, std::uint64_t equal_jobs);

class JobPicks {
 public:
  explicit JobPicks(TakeBudget& budget) : budget_(budget) {}

  /// Picks the first jobs of `wanted` that have records and fit. The first one has a record in the batch's part.
  /// Returns their range, which is empty if the budget is full.
  OffsetRange add(const JobBatch& batch, OffsetRange wanted, std::uint32_t attempt);
  void add_spooled(SharedBytes batch, Offset job, std::uint32_t attempt);
  /// Fills in the batches and the jobs. A stored batch whose records were all picked is passed on as it is.
  void finish(const LeaseNumber& lease, TakenPart& into);

 private:
  struct Pick {
    OffsetRange range;
    std::uint32_t attempt = 0;
    SharedBytes stored;
    OpenedBatch records = {};  ///< nullptr: `stored` has exactly these jobs
  };
  void keep(Pick pick, std::size_t bytes);

  TakeBudget& budget_;
  std::vector<Pick> picks_;
};

}  // namespace sluice::broker
