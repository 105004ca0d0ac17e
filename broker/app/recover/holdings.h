// The replicas that a stopped data directory holds, and the choice among those of several members.
//
// A recovery needs one replica of each group. It takes the one with the newest log, as an election would. The rows of the
// chosen controller say which groups exist. Plain values; read_holdings() blocks, and changes no data.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/app/directory/data_directory.h"
#include "broker/app/settings/settings.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

/// The data directory of a stopped node. `settings` name it and its journals.
struct StoppedNode {
  Settings settings;
  NodeIdentity identity;
};

struct Holdings {
  NodeId node;
  WallTime newest{0};
  std::map<RaftGroupId, std::pair<Term, LogIndex>> log_ends = {};  ///< empty replicas are left out
  std::set<RaftGroupId> copied = {};                               ///< the replicas that have been through a catch-up
  // The rest also counts the writes of `_cluster` that are not applied yet, and may fail.
  std::map<RaftGroupId, GroupRow> rows = {};
  std::map<RaftGroupId, std::set<std::string>> topics = {};     ///< that have partitions in a group
  std::map<RaftGroupId, std::uint64_t> epoch_bases = {};        ///< the lowest one of these partitions
  std::map<RaftGroupId, std::set<std::string>> compacted = {};  ///< among these topics, without the broker's own
};

/// Replays the journals of a directory's shards. Errors: those of a start, also for a checkpoint of another cluster.
Result<Holdings> read_holdings(storage::Disk& disk, const NodeIdentity& identity,
                               std::span<const std::unique_ptr<Shard>> shards);

struct ReplicaChoice {
  std::uint32_t groups = 0;  ///< of the cluster
  /// The groups to take from other directories, by the place of these among all.
  std::map<std::size_t, std::vector<RaftGroupId>> taken;
  std::vector<RaftGroupId> empty;     ///< they are lost, or had no partition
  std::vector<RaftGroupId> archived;  ///< only the archive has them
  Term highest_term;
  /// As in Holdings. A group that was founded after a recovery has a low term, and high bases.
  std::map<RaftGroupId, std::uint64_t> epoch_bases;
  std::vector<std::string> notes;  ///< whole sentences for the operator
};

/// The first of `all` is the survivor's, which knows of `least_groups`. The operator has given up the groups in `lost`.
/// `archived` has the time of each group in the archive. Errors: invalid_argument, which says what to do.
Result<ReplicaChoice> choose_replicas(std::span<const Holdings> all, std::uint32_t least_groups,
                                      const std::set<RaftGroupId>& lost, std::span<const WallTime> archived = {});

}  // namespace sluice::broker
