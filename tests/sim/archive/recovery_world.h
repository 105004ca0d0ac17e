// Loses two nodes of a cluster under load, and runs `sluice cluster recover`. Nodes crash at each step, a source may be
// lost, too, and lost nodes come back. It checks these promises:
//
// - The groups that have a majority serve all the time.
// - A group keeps each record that a survivor has applied, or that its last part has.
// - No term goes back or has two leaders.
// - When a group opens, it has the partitions and queues of the rows, and no open transaction. No position is beyond its end.
// - Afterwards all replicas are equal, no transaction hangs, and the next point restores.
//
// Owner: a test. Thread safety: one thread.
#pragma once

#include "tests/sim/archive/archive_cluster.h"

namespace sluice::broker::sim {

class RecoveryWorld final : public ArchiveCluster {
 public:
  explicit RecoveryWorld(std::uint64_t seed, ArchiveOptions::Without without = {}) : ArchiveCluster(seed, without) {}
  std::string run();

 private:
  struct Kept {
    LogIndex index;  ///< the last committed entry that a survivor or the archive has
    std::map<PartitionId, Offset> ends = {};
  };

  void after_step() override;
  /// Writes a record to each partition of the ledger, and commits the position behind it.
  void write_ledger();
  void commit(PartitionIndex index, Offset position);
  void lose_two_nodes();
  void lose(Machine& machine);
  void note_survivors();
  void recover();
  void disturb();
  void check_opened(const ClusterView& view, Replica& replica);
  void check_positions();
  std::string hanging_transaction() const;

  std::set<NodeId> lost_;
  std::map<RaftGroupId, Kept> kept_;
  std::map<RaftGroupId, Term> terms_;  ///< the highest before the loss
  std::set<RaftGroupId> sound_, opened_;
  std::set<PartitionIndex> written_;
};

}  // namespace sluice::broker::sim
