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

/// The status, the reasons why members are not in sync, and the moves.
struct ClusterReport : ClusterStatus {
  std::vector<ClusterFault> faults = {};
  std::uint32_t groups_without_zone_failover = 0;  ///< they would stop if some zone died; 0 without zones
  std::string zones_text = {};                     ///< whether a zone may die, for people; empty without zones
  bool paused = false;                             ///< see Admin::pause_balance()
  std::optional<ClusterBalance> balance = {};      ///< nullopt = unknown
  std::string balance_error = {};  ///< why it is unknown; empty = the node is of a release that moves no replicas
};

/// The log level of a member.
struct NodeLogLevel {
  std::int32_t node = 0;
  std::string level = {};     ///< empty = the node's setting `log_level` applies
  std::int64_t until_ms = 0;  ///< the wall time at which the level ends; 0 = it has no end
};

}  // namespace sluice_cluster
