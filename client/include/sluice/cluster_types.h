// The classes behind sluice/cluster.h. They have a namespace of their own, for the same reason as those of config_types.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// The classes of a cluster. sluice/cluster.h makes them `sluice::ClusterStatus` and so on.
namespace sluice_cluster {

/// A node of a cluster. `leads`, `votes` and `in_sync` count Raft groups.
struct ClusterMember {
  std::int32_t id = 0;
  std::string address = {};  ///< HOST:PORT for the other nodes; empty = it is a single node
  std::string state = {};    ///< joining, up, down or leaving
  bool drained = false;
  std::uint32_t leads = 0, votes = 0;
  std::uint32_t in_sync = 0;  ///< the groups in which it is not behind; all groups of the cluster while it is well
  std::uint32_t level = 0;    ///< of its release
  std::string zone = {};      ///< empty = it is a zone of its own
  std::uint32_t replicas = 0, replicas_in_sync = 0;  ///< the groups that it should have, and those that are in sync
  bool replaced = false;                             ///< it is down, and the other nodes have all replicas
};

/// The cluster, as the connected node sees it.
struct ClusterStatus {
  std::vector<ClusterMember> members = {};  ///< by id
  std::uint32_t groups = 0, groups_without_leader = 0;
  std::uint32_t groups_without_failover = 0;  ///< they would stop if one more node died
  bool whole = false;                         ///< all members are up, and each group has its voters in sync
  std::uint32_t level = 0;                    ///< of the formats that the cluster uses; 0 = it is a single node
  /// All members have a higher level, and the cluster takes it at this wall time. 0 = they have not.
  std::int64_t downgrade_until_ms = 0;
};

/// A fault of a member that is up.
struct ClusterFault {
  std::int32_t node = 0;
  std::string code = {};  ///< such as disk_full, disk_slow, partitions_stopped, clock_wrong or link_broken
  std::string text = {};  ///< whole sentences, for people
};

/// The controller's knowledge of disks, loads and moves.
struct ClusterBalance {
  /// The disk and the load of a member.
  struct Usage {
    std::int32_t node = 0;
    std::uint64_t disk_bytes = 0, free_bytes = 0, replica_bytes = 0;
    std::uint64_t load_bytes_per_s = 0;  ///< of the groups that it leads
  };
  /// The move of one replica of a Raft group.
  struct Move {
    std::uint32_t group = 0;
    std::int32_t from = 0, to = 0;  ///< nodes; 0 = none
    std::string reason = {};        ///< growth, dead_node, removal, zone, bytes or other
    std::string state = {};         ///< waiting, moving, stuck (it makes no progress) or blocked (it has no place)
    std::uint64_t bytes = 0, copied_bytes = 0;
    std::string blocked_by = {};  ///< a whole sentence; empty = nothing
  };
  std::vector<Usage> nodes = {};  ///< those that have reported
  std::vector<Move> moves = {};
  std::vector<std::string> notes = {};  ///< why balancing waits, and what causes an imbalance
  std::uint64_t bytes_to_go = 0;
  bool balanced = false;  ///< no replica or leader has to move
  std::string text = {};  ///< how far the moves are, for people
};

/// The restart of Raft groups after Admin::recover(), or after a restore on several nodes.
struct ClusterRecovery {
  std::uint32_t closed_groups = 0;  ///< these are not served yet
  std::string text = {};            ///< how far it is, in whole sentences; empty: none is under way
  bool needs_operator = false;
  std::vector<std::string> results =
      {};  ///< a sentence for each thing that was mended or given up; they need Alter on the cluster
};

/// The status, the reasons why members are not in sync, and the moves.
struct ClusterReport : ClusterStatus {
  std::vector<ClusterFault> faults = {};
  std::uint32_t groups_without_zone_failover = 0;  ///< they would stop if some zone died; 0 without zones
  std::string zones_text = {};                     ///< whether a zone may die, for people; empty without zones
  bool paused = false;                             ///< see Admin::pause_balance()
  std::optional<ClusterBalance> balance = {};      ///< nullopt = unknown
  std::string balance_error = {};  ///< why it is unknown; empty = the node is of a release that moves no replicas
  ClusterRecovery recovery = {};
};

/// The log level of a member.
struct NodeLogLevel {
  std::int32_t node = 0;
  std::string level = {};     ///< empty = the node's setting `log_level` applies
  std::int64_t until_ms = 0;  ///< the wall time at which the level ends; 0 = it has no end
};

/// The nodes that a cluster has lost for good, and the losses that the operator accepts.
struct RecoverOptions {
  std::vector<std::int32_t> lost_nodes = {};
  std::vector<std::uint32_t> accepted_groups = {};  ///< their records without a sound copy are given up
  std::vector<std::uint32_t> shown_groups = {};  ///< those of the dry run; the call fails if others would begin again
  bool dry_run = false;
};

/// A Raft group that has lost its majority, and where it begins again.
struct RestartedGroup {
  std::uint32_t group = 0;
  std::string source = {};  ///< `replica`, `archive` or `empty`
  std::int32_t node = 0;
  std::int64_t last_ms = 0;  ///< the time of the source's last known entry; 0: unknown
  std::string topics = {};   ///< the first ones with partitions in the group, as text
};

/// A state of the whole cluster that `sluiced recover --archive` can restore.
struct ArchivePoint {
  std::string id = {};
  std::uint64_t round = 0;
  std::int64_t time_ms = 0, age_ms = 0;
  std::uint64_t size_bytes = 0;  ///< that a restore writes
};

/// The state of the archive, as `sluice archive status` shows it.
struct ArchiveReport {
  std::string url = {};  ///< empty: the node has no archive
  std::string series = {};
  std::int64_t every_ms = 0;
  std::optional<ArchivePoint> exact = {};  ///< the newest point that has all groups at one instant
  std::optional<ArchivePoint> mixed = {};  ///< a newer point whose groups are of different times
  bool behind = false;                     ///< there was no exact point for three intervals
  std::string obstacle = {};               ///< why the last round gave no exact point
  std::uint64_t failed_round = 0;          ///< the attempts for this result of Admin::archive_now() have failed
  bool uploading = false;
  std::uint64_t uploaded_bytes = 0, upload_bytes = 0;
  std::vector<std::string> broken_points = {};  ///< the newest ones that lack objects
  std::vector<std::string> other_series = {};   ///< of earlier or other clusters
};

}  // namespace sluice_cluster
