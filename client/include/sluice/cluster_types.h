// The classes behind sluice/cluster.h. They have a namespace of their own, for the same reason as those of config_types.h.
#pragma once

#include <cstdint>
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
  std::uint32_t leads = 0, votes = 0, in_sync = 0;
  std::uint32_t level = 0;  ///< of its release
};

/// The cluster, as the connected node sees it.
struct ClusterStatus {
  std::vector<ClusterMember> members = {};  ///< by id
  std::uint32_t groups = 0, groups_without_leader = 0;
  std::uint32_t groups_without_failover = 0;  ///< they would stop if one more node died
  bool whole = false;                         ///< all members are up and in sync, and no change is under way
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

/// The status, and the reasons why members are not in sync.
struct ClusterReport : ClusterStatus {
  std::vector<ClusterFault> faults = {};
};

/// The log level of a member.
struct NodeLogLevel {
  std::int32_t node = 0;
  std::string level = {};     ///< empty = the node's setting `log_level` applies
  std::int64_t until_ms = 0;  ///< the wall time at which the level ends; 0 = it has no end
};

}  // namespace sluice_cluster
