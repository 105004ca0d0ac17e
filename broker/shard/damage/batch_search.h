// Looks for the batches at an offset: in the own log first, and then at the other replicas, voters first.
//
// Invariants: one question is under way at most. A node that has failed once is not asked again. The batches of a result
// are checked, and follow each other. Owner: LossSurvey or Repair, which end before the partition does.
// Thread safety: the shard's thread.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "broker/shard/damage/damage_site.h"
#include "storage/log/repair/salvage.h"

namespace sluice::broker {

class BatchSearch {
 public:
  struct Wanted {
    Offset from, to;
    Offset most_purged{INT64_MAX};  ///< a replica that has purged beyond this offset is of no use
    NodeId first = {};              ///< this node is asked before the own log
  };
  struct Outcome {
    /// The first one has `from`. Only fillers may reach beyond `to`.
    std::vector<SharedBytes> batches;
    Offset to;            ///< without batches: all replicas lack the offsets up to here, except for `purger`
    Offset purged_below;  ///< of the replica that had the batches
    NodeId purger;        ///< it has the batches, but has purged too much
    storage::Hole own_hole;
  };

  BatchSearch(DamageSite& site, Replica& replica, Partition& partition);

  void begin(const Wanted& wanted);
  bool is_under_way() const { return is_under_way_; }
  /// Errors: not_ready (only a replica that gives no answer may have the batches), offset_out_of_range.
  Result<storage::Progress> step();
  /// Of a search that is done.
  const Outcome& outcome() const { return outcome_; }
  /// The sizes of all batches so far, and of those from other nodes.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t fetched_bytes() const { return fetched_bytes_; }

 private:
  Result<storage::Progress> read_own();
  Result<storage::Progress> ask(NodeId node);
  Result<storage::Progress> take(NodeId node, CopyAnswer answer);
  bool are_sound(const std::vector<SharedBytes>& batches) const;

  DamageSite& site_;
  Replica& replica_;
  Partition& partition_;
  const storage::PassContext steps_;
  Wanted wanted_;
  Outcome outcome_;
  std::deque<NodeId> unasked_;
  std::map<NodeId, Error> failed_;
  storage::Salvage own_;
  storage::Awaited<CopyAnswer> answer_;
  bool is_under_way_ = false, reads_own_ = false;
  std::uint64_t bytes_ = 0, fetched_bytes_ = 0;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
