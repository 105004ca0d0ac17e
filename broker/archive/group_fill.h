// Fills the directory of a replica from a finished part. Each chunk becomes a segment, and so do the packed batches of a
// partition together. So each object is fetched once, and in any order.
//
// Fillers stand for records that the part lacks on purpose, or that the operator has left out or given up.
// Thread safety: several threads may fetch different objects at once, and then seal different partitions. All calls block.
#pragma once

#include <functional>
#include <memory>

#include "broker/archive/part.h"
#include "broker/core/cluster/cluster_view.h"
#include "broker/group/checkpoint_file.h"

namespace sluice::broker::archive {

/// Errors: as SealedObjects::get().
Result<Checkpoint> fetch_checkpoint(Site& site, const GroupFolder& folder, const Part& part);

/// Writes the last file of a filled directory, and makes all its names durable.
Result<void> write_checkpoint(storage::Disk& disk, const std::string& directory, const Checkpoint& checkpoint);
/// The sentence for a group whose part or checkpoint is lost.
std::string lost_group_text(const ClusterView& view, RaftGroupId group, const std::string& why);

class GroupFill {
 public:
  /// Without a directory it only checks the objects. Errors: those of fetch_checkpoint().
  static Result<std::shared_ptr<GroupFill>> open(Site& site, GroupFolder folder, const ObjectRef& part,
                                                 std::string directory,
                                                 const std::function<bool(const PartitionId&)>& leaves_out = {});

  /// The packs come first.
  std::size_t objects() const { return fetches_.size(); }
  const ObjectRef& object(std::size_t nth) const { return fetches_[nth].object; }
  /// A lost object is no error. Errors: those of the store and the disk; the call can be repeated.
  Result<void> fetch(Site& site, std::size_t nth);
  bool is_lost(std::size_t nth) const { return !fetches_[nth].loss.empty(); }
  /// Returns sentences with the topics and offsets of the lost objects. No fetch may be under way.
  std::vector<std::string> losses(const ClusterView& view) const;
  std::uint64_t fetched_bytes() const;
  std::uint64_t disk_bytes() const { return part_.disk_bytes(); }

  std::size_t partitions() const { return checkpoint_.partitions.size(); }
  /// After all fetches: makes the files of a partition durable, with fillers for its losses.
  Result<void> seal(Site& site, std::size_t nth);
  /// After all partitions are sealed, it names their files. It refers to no journal.
  Checkpoint& checkpoint() { return checkpoint_; }

 private:
  struct Placed {
    PartitionId partition;
    Extent extent;
    Offset segment;
    std::uint64_t position = 0;  ///< in that segment
  };
  struct Fetch {
    ObjectRef object;
    std::vector<Placed> extents = {};
    std::string loss = {};
  };

  void plan();
  std::string directory_of(const PartitionId& partition) const { return directory_ + "/" + partition.text(); }
  bool is_lost(const Extent& extent) const;
  Result<storage::SegmentState> seal_segment(Site& site, const CheckpointedPartition& partition,
                                             std::span<const Extent> extents, Offset& doubtful_from) const;

  GroupFolder folder_;
  std::string directory_;
  Part part_;
  Checkpoint checkpoint_;
  std::vector<Fetch> fetches_;  ///< by their objects
};

}  // namespace sluice::broker::archive
