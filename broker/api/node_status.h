// A NodeStatus holds the state of a node and its problems. `sluice
// status` shows it. Plain values of a bounded size. broker/app makes them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/cluster/group_row.h"
#include "broker/core/console/problem.h"
#include "protocol/base/clock.h"
#include "protocol/base/histogram.h"
#include "protocol/base/ids.h"
#include "protocol/base/unique_function.h"
#include "storage/io/disk.h"

namespace sluice::broker {

class Access;

struct NodeStatus {
  struct Journal {
    std::uint64_t used_bytes = 0, capacity_bytes = 0;
  };
  struct Connections {
    std::size_t kafka = 0, native = 0;
  };
  Millis uptime{0};
  std::uint32_t shards = 0;
  std::size_t topics = 0, partitions = 0;  ///< without the broker's own topics
  std::optional<storage::DiskSpace> disk;
  std::optional<storage::DiskSpace> journal_disk;  ///< only if the journals have their own disk
  std::uint64_t min_free_bytes = 0;
  std::optional<Journal> journal;  ///< in these two, nullopt: a shard did not answer
  std::optional<Connections> connections;
  std::uint64_t max_connections = 0, max_partitions = 0;
  std::uint64_t memory_bytes = 0, memory_budget_bytes = 0;
  std::string environment = {};
  std::string http_address = {};  ///< empty: HTTP is not served
  std::string dns_address = {};
  bool console_is_off = false;
  std::uint64_t sessions = 0, locks = 0;
  std::uint64_t telemetry_bytes = 0, telemetry_budget_bytes = 0;  ///< both 0: no topic has a share
  std::uint64_t free_telemetry_shares = 0, free_log_shares = 0;   ///< as TelemetryPartitions::free_shares()
  std::vector<Problem> problems;                                  ///< errors first
  ProblemGaps gaps = {};
  NodeId node = {};
  // The console shows the rest.
  std::uint64_t fetched_bytes = 0;
  Histogram write_ns = {};  ///< of the journals
  std::optional<Millis> certificate_left = {};
  bool has_archive = false;
  std::optional<std::int64_t> archive_age_ms = {};  ///< of the newest exact point
  bool on_network = false;                          ///< other machines can reach a port for clients
};

/// As RecoverOptions and RestartedGroup in sluice/cluster.h.
struct RecoverOrder {
  std::set<NodeId> lost = {};
  std::set<RaftGroupId> accepted = {}, shown = {};
  bool dry_run = false;
};
struct PlannedRestart {
  RaftGroupId group;
  GroupRestart restart;
  std::int64_t last_ms = 0;
};

struct ClusterChange {
  enum class What : std::uint8_t {
    invite,
    join,
    drain,
    undrain,
    remove,
    finish_upgrade,
    pause,
    resume,
    archive_now,
    archive_anew,
    recover
  };
  What what = What::invite;
  NodeId node = {};             ///< of `drain`, `undrain` and `remove`
  std::string invitation = {};  ///< of `join`
  CallerPtr caller = {};
  RecoverOrder recovery = {};
};
struct ClusterChanged {
  std::string invitation = {};  ///< of `invite`
  NodeId node = {};             ///< of `join`: the new id
  std::uint64_t round = 0;      ///< of `archive_now` and `archive_anew`: the least round that fulfils the wish
  std::vector<PlannedRestart> restarts = {};  ///< of `recover`
};
/// The caller has checked the right. Calls `done` at most once, on the same thread.
using ChangeCluster = UniqueFunction<void(ClusterChange, UniqueFunction<void(Result<ClusterChanged>)> done)>;

/// Calls `done` once, on the same thread.
using AskNodeStatus = UniqueFunction<void(UniqueFunction<void(NodeStatus)> done)>;
/// The same with all problems of the cluster that a caller with these rights may see.
using AskStatus = UniqueFunction<void(const Access& rights, ProblemScope scope, UniqueFunction<void(NodeStatus)> done)>;

}  // namespace sluice::broker
