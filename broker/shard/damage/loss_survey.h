// Finds the offsets in a segment's holes that no replica has. It writes nothing, so it is cheaper than a repair that fails.
// Owner: PartitionCure. Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <vector>

#include "broker/core/partition/damage_report.h"
#include "broker/shard/damage/batch_search.h"

namespace sluice::broker {

class LossSurvey {
 public:
  LossSurvey(DamageSite& site, Replica& replica, Partition& partition, const std::vector<storage::Hole>& holes)
      : log_(*partition.log), search_(site, replica, partition), holes_(holes.begin(), holes.end()) {}

  /// Errors: as BatchSearch::step(), and as aborts_to_keep().
  Result<storage::Progress> step();
  const std::vector<LostOffsets>& lost() const { return lost_; }
  std::uint64_t bytes() const { return search_.bytes(); }

 private:
  const storage::PartitionLog& log_;
  BatchSearch search_;
  std::deque<storage::Hole> holes_;
  std::vector<LostOffsets> lost_;
};

/// The aborts whose markers must take the place of lost offsets, which lie in `hole`. Without them, readers would take
/// earlier records for committed. Errors: against_policy (they are not known).
Result<std::vector<AbortedTransaction>> aborts_to_keep(const storage::PartitionLog& log, const storage::Hole& hole,
                                                       LostOffsets lost);

}  // namespace sluice::broker
