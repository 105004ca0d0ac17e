// Frees the disk of a follower that has stopped for lack of space. Such a follower can't reach the entries that delete its
// records, because other records come first. So the reclaimer asks the leaders where each partition starts, and drops the
// records below that start. It also removes the files of unfinished copies.
//
// The leader's answer includes a trim that can't commit without this follower. A later leader may lack that trim, so the
// reclaimer reports each log that starts after its state, and the leader then repeats the trim.
//
// Invariants: it drops only records whose deletion the controller has committed, or the group's leader has accepted.
// One question is under way at most. Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "broker/shard/copier.h"
#include "broker/shard/group_directories.h"

namespace sluice::broker {

class Reclaimer {
 public:
  Reclaimer(const std::vector<std::unique_ptr<Replica>>& replicas, std::span<const std::unique_ptr<Copier>> copiers,
            ReplicaContext& context, AskForCopy& ask, GroupDirectories& directories)
      : replicas_(replicas), copiers_(copiers), context_(context), ask_(ask), directories_(directories) {}

  /// Call this once a second.
  void look();

 private:
  struct Held {
    RaftGroupId group;
    PartitionId partition;
    std::uint64_t bytes = 0;
  };
  Replica* follower_of(RaftGroupId group) const;
  void begin_round();
  void find_unfinished_trims();
  void ask_next();
  void drop(const Held& held, Offset start);

  const std::vector<std::unique_ptr<Replica>>& replicas_;
  const std::span<const std::unique_ptr<Copier>> copiers_;
  ReplicaContext& context_;
  AskForCopy& ask_;
  GroupDirectories& directories_;
  std::vector<Held> round_;  ///< the largest one is the last, and goes first
  std::size_t left_ = 0;     ///< partitions until the next look()
  std::uint64_t looks_ = 0;
  bool asks_ = false;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
