// Lets a group begin again with this node as its only voter, while the shard's other groups serve.
//
// An only voter leads as soon as it starts. So its term must be durable first, and so must the configuration that makes it
// the only one. Invariants: the file kClosedFile is durable before both. A crash leaves the old replica, or the new one.
// Owner: Shard, whose turn calls step(). Thread safety: the shard's thread.
#pragma once

#include <map>

#include "broker/group/checkpoint_file.h"
#include "broker/shard/shard_site.h"

namespace sluice::broker {

class CheckpointSchedule;
class Copies;
class GroupDirectories;

class Restarts {
 public:
  /// Opens a group whose term is claimed, in place of its stopped replica if there is a legacy.
  using Open = UniqueFunction<void(RaftGroupId, const Replica::Legacy*)>;

  Restarts(const ShardSite& site, GroupDirectories& directories, Copies& copies, CheckpointSchedule& checkpoints,
           Open open)
      : site_(site), directories_(directories), copies_(copies), checkpoints_(checkpoints), open_(std::move(open)) {}

  /// The place and the header of a checkpoint for a group of which this node has no replica. A start deletes that directory.
  std::string incoming_directory(RaftGroupId group) const;
  CheckpointHeader first_header(RaftGroupId group, Term term) const;
  /// Incoming groups can take so much of a disk with this free space, before it counts as full.
  std::uint64_t room_bytes(std::uint64_t free_bytes) const;

  /// Restarts the own replica with its whole log, or else the one in the incoming directory. Its log gets at least this
  /// term. These two block. Errors: those of the disk.
  Result<void> begin(RaftGroupId group, Term term);
  Result<void> begin_empty(RaftGroupId group, Term term);
  bool is_under_way(RaftGroupId group) const { return groups_.contains(group); }
  /// The group is not closed any more.
  void open_for_clients(Replica& replica);

  bool has_work() const { return !groups_.empty(); }
  void journal_durable(std::uint64_t sequence) { durable_ = sequence; }
  /// Returns whether it did something.
  bool step();

 private:
  struct Restart {
    Term term;
    std::optional<Replica::Legacy> legacy = {};
    bool has_vote = false;
    std::optional<std::uint64_t> sequence = {};  ///< of the journal's last record for it
  };

  bool write(RaftGroupId group, Restart& restart);

  const ShardSite site_;
  GroupDirectories& directories_;
  Copies& copies_;
  CheckpointSchedule& checkpoints_;
  Open open_;
  std::map<RaftGroupId, Restart> groups_;
  std::uint64_t durable_ = 0;
};

}  // namespace sluice::broker
