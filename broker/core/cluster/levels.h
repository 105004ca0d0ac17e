// The level of a cluster is the version of the formats that all its members understand: frames, commands, rows,
// checkpoints and segments. Code that writes something new must check ClusterView::level() first. Constants that affect
// the result of an apply change only with a level. Pure.
//
// A program knows its own level and all before it. The row of each node has the level of its program. The cluster's
// level follows when all of them have had the higher one for a while. Until then the older program can come back.
#pragma once

#include <cstdint>
#include <map>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

/// The level of this release.
inline constexpr std::uint32_t kLevel = 3;
/// From this level on, consumer groups may be muted.
inline constexpr std::uint32_t kLevelOfMutedGroups = 2;
/// From this level on, the records of a consumer group keep the facts behind its warnings.
inline constexpr std::uint32_t kLevelOfGroupWarnings = 3;
/// From this level on, the cluster may have defaults for topics, and a node follows the row of its log level.
inline constexpr std::uint32_t kLevelOfLiveSettings = 2;
/// From this level on, a write of `_config` may be a request for sessions, locks or a transaction.
inline constexpr std::uint32_t kLevelOfLocks = 2;
/// From this level on, topics may have schemas.
inline constexpr std::uint32_t kLevelOfSchemas = 2;
/// From this level on, `_discovery` may have the rows that Instance::needs_catalog() names, large instances and policies.
inline constexpr std::uint32_t kLevelOfCatalog = 2;
/// From this level on, logs may be compacted, and may have transactions and conditional appends.
inline constexpr std::uint32_t kLevelOfTransactions = 2;
/// From this level on, topics may have work queues.
inline constexpr std::uint32_t kLevelOfQueues = 2;
/// From this level on, the journals of replicated groups may have runs, and an entry may have several.
inline constexpr std::uint32_t kLevelOfRuns = 2;
/// From this level on, `_auth` may have outside issuers, their keys and links.
inline constexpr std::uint32_t kLevelOfIssuers = 2;
/// From this level on, `_auth` may have the CAs of the mesh.
inline constexpr std::uint32_t kLevelOfMeshCas = 2;
/// From this level on, groups have rows, a node may lack replicas, and the cluster may get new groups.
inline constexpr std::uint32_t kLevelOfGroupRows = 2;
/// From this level on, replicas repair their damaged segments.
inline constexpr std::uint32_t kLevelOfRepairs = 2;
/// From this level on, a user's limits may bound connections, partitions and stored bytes.
inline constexpr std::uint32_t kLevelOfUserLimits = 3;
/// From this level on, `_discovery` remembers the instances that an operator has removed.
inline constexpr std::uint32_t kLevelOfRemovedInstances = 3;
/// From this level on, jobs that wait for their key may leave the memory.
inline constexpr std::uint32_t kLevelOfSpooledKeys = 3;
/// From this level on, the partitions of a compacted topic learn of its growth.
inline constexpr std::uint32_t kLevelOfGrowthFences = 3;
/// From this level on, a write of routes also changes a row of the broker, which older nodes would take for a session.
inline constexpr std::uint32_t kLevelOfRouteTurns = 3;
/// From this level on, a route or a webhook keeps its author when the session that has locked its key ends.
inline constexpr std::uint32_t kLevelOfKeptAuthors = 3;
/// From this level on, `_auth` may have the rows that is_wide_issuer_row() names.
inline constexpr std::uint32_t kLevelOfWideIssuers = 3;
/// From this level on, journals may have carried entries.
inline constexpr std::uint32_t kLevelOfCarrying = 3;
/// From this level on, the cluster may have an archive, and groups may begin again after a loss.
inline constexpr std::uint32_t kLevelOfArchive = 3;

/// Whether a program of level `own` can be a member. A cluster's level of 0 is not known yet. Errors: unsupported.
Result<void> check_level(std::uint32_t cluster, std::uint32_t own);

/// The level that the programs of all nodes understand.
struct CommonLevel {
  std::uint32_t level = 0;
  NodeId of;                ///< a node whose program has no higher one
  std::int64_t due_ms = 0;  ///< the wall time at which the cluster takes this level
};
CommonLevel common_level(const std::map<NodeId, NodeInfo>& rows);

/// The level that an operator means by finishing the upgrade. Errors: invalid_argument (the programs differ).
Result<std::uint32_t> finished_level(const std::map<NodeId, NodeInfo>& rows);

}  // namespace sluice::broker
