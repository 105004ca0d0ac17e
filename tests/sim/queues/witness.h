// Sees each entry that any replica applies. The first replica that applies an entry gives the true logs their records, and
// the histories their states. All others must then get the same queues from it, and so must each replay after a crash.
// Owner: the workload.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/core/queues/queue_state.h"
#include "tests/sim/queues/scene.h"

namespace sluice::broker::sim::queues {

/// The number of Raft groups among which a node divides its limits.
std::size_t groups_sharing_limits(NodeLife& node);

class Witness {
 public:
  explicit Witness(Scene& scene) : scene_(scene) {}

  void applied(const Replica& replica, const SharedBytes& entry);
  /// Remembers the batches of direct writes, because a replay has only their headers.
  void written(const SharedBytes& entry);
  /// Whether a batch from a replica's spool is the one that was appended there.
  bool is_true(const PartitionId& spool, const SharedBytes& batch) const;
  /// The bytes of the spool from a place on.
  std::uint64_t bytes_from(const PartitionId& spool, Offset place) const;
  /// The bytes of the spool that belong to jobs, in runs or open.
  std::uint64_t live_bytes(const QueueState& state) const;

 private:
  struct Copy {
    Offset job;
    std::uint32_t attempts = 0, bytes = 0;
    std::size_t hash = 0;
    friend bool operator==(const Copy&, const Copy&) = default;
  };
  using Copies = std::map<Offset, Copy>;  ///< by place
  static Copies copies_in(const SharedBytes& batch);

  void appended(const PartitionId& id, const SharedBytes& batch);
  void judge(const Replica& replica, const QueueState& state, std::size_t hash);
  AppliedQueue facts_of(const Replica& replica, const QueueState& state);
  Copy copy_at(const Replica& replica, const QueueState& state, Offset place);
  JobLimits limits() const;

  Scene& scene_;
  std::size_t fewest_groups_ = kMostGroups;  ///< that have ever shared the limits of a node
  std::map<RaftGroupId, LogIndex> newest_;
  std::map<std::pair<RaftGroupId, LogIndex>, std::size_t> hashes_;  ///< of all queues after an entry
  std::map<const History*, std::size_t> judged_;                    ///< the hash of the last state
  std::map<PartitionId, Copies> spools_;
  std::map<std::tuple<PartitionId, Offset, LeaderEpoch>, SharedBytes> written_;
  std::map<std::pair<PartitionNumber, ProducerId>, std::vector<Offset>> transactions_;  ///< their records
};

}  // namespace sluice::broker::sim::queues
