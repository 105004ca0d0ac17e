// Remembers all entries and batches that any replica has applied, and judges the archive's points by them.
//
// A point is exact if no entry behind a mark is older than an entry before one. Whole transactions, and positions and done
// jobs that are not ahead of their output, follow from that. Owner: ArchiveCluster. Thread safety: one thread.
#pragma once

#include <map>
#include <set>

#include "broker/archive/archive.pb.h"
#include "broker/group/checkpoint_file.h"
#include "broker/group/replica.h"
#include "storage/sim/sim_store.h"

namespace sluice::broker::sim {

class TrueHistory {
 public:
  /// These two are for EntryWitness.
  void applied(const Replica& replica, const SharedBytes& entry, WallTime now);
  void written(const SharedBytes& entry);

  /// Both return a violation, or an empty text.
  std::string check_cut(const pb::ArchiveManifest& exact, WallTime time) const;
  std::string check_records(const sluice::sim::SimStore& restored, const std::string& directory,
                            const Checkpoint& checkpoint) const;

 private:
  using Batches = std::map<Offset, SharedBytes>;
  struct Entry {
    WallTime made, applied;
    // Only a mark has these.
    std::size_t partitions = 0;
    std::map<PartitionId, std::set<Offset>> jobs = {};
  };

  std::map<RaftGroupId, std::map<LogIndex, Entry>> entries_;
  std::map<PartitionId, Batches> logs_;
  std::map<std::uint32_t, SharedBytes> written_;  ///< by their CRCs; a replay has only the headers
};

}  // namespace sluice::broker::sim
