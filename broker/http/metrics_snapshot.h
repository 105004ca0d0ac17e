// The figures of a node at one time. Every shard reports its own, and the shard that
// asked puts them together. Plain values. Owner: the caller of MetricsSource::collect().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/access_api.h"
#include "broker/api/group_lags.h"
#include "broker/api/registry_stats.h"
#include "broker/core/archive/archive_status.h"
#include "broker/core/balance/balance_report.h"
#include "broker/core/cluster/cluster_health.h"
#include "broker/core/console/bucket_figures.h"
#include "broker/core/console/problem.h"
#include "broker/core/console/queue_figures.h"
#include "broker/core/console/user_problems.h"
#include "broker/core/locks/lock_index.h"
#include "broker/core/request_figures.h"
#include "broker/dns/responder.h"
#include "broker/http/platform/stats.h"
#include "broker/kafka/stats.h"
#include "broker/native/stats.h"
#include "broker/service/service_stats.h"
#include "broker/shard/shard_report.h"
#include "protocol/base/ids.h"
#include "protocol/transport/net/event_loop.h"
#include "storage/io/disk.h"

namespace sluice::broker {

struct ShardSnapshot {
  ShardId id;
  LoopStats loop;
  ShardReport shard;
  ServiceStats services;
  KafkaStats kafka;
  NativeStats native;
  std::size_t connections = 0;
  std::size_t native_connections = 0;
  std::size_t subscriptions = 0, subscribed_partitions = 0;
  std::size_t request_bytes = 0, reply_bytes = 0;  ///< held by connections
  std::size_t fetch_sessions = 0;
  std::vector<RequestTotals> requests = {};
};

struct TlsStats {
  std::size_t connections = 0, max_connections = 0;
  std::uint64_t handshakes = 0, failed_handshakes = 0, refused_connections = 0;
  std::optional<Millis> certificate_left = {};  ///< until it expires; nullopt: none is in use
};

/// Connections that have not logged in.
struct UnauthenticatedStats {
  std::size_t connections = 0;
  std::uint64_t timed_out = 0, evicted = 0;
};

struct NodeSnapshot {
  std::vector<ShardSnapshot> shards;       ///< by id; empty: a thread of the node did not answer in time
  std::size_t topics = 0, partitions = 0;  ///< of clients
  std::size_t producers = 0, max_producers = 0;
  std::uint64_t dropped_log_lines = 0;
  GroupLags groups = {};  ///< consumer groups
  HttpStats http = {};    ///< of `http.listen`
  std::vector<ReportedQueue> queues = {};
  std::vector<ReportedBacklog> backlogs = {};
  std::vector<BucketFigures> buckets = {};
  RegistryStats registry = {};
  LockStats locks = {};
  std::vector<Problem> problems = {};
  DnsStats dns = {};
  AccessStats access = {};
  UserAmounts users = {};
  ClusterHealth cluster = {};                 ///< without members on a single node
  std::optional<BalanceReport> balance = {};  ///< as in Figures
  TlsStats tls = {};
  UnauthenticatedStats unauthenticated = {};
  std::optional<storage::DiskSpace> disk;          ///< of the data directory; nullopt: the system does not tell
  std::optional<storage::DiskSpace> journal_disk;  ///< of the journals; the same disk, unless they have their own
  ArchiveStatus archive = {};
  std::uint64_t telemetry_budget_bytes = 0;  ///< 0: no topic has a share
};

/// The figures of a partition. They are read only when a client asks for them.
enum class PartitionFigure : std::uint8_t { log_end_offset, log_start_offset, size_bytes };
inline constexpr std::size_t kPartitionFigures = 3;

struct PartitionValue {
  std::string topic;
  std::int32_t partition = 0;
  double value = 0;
};
/// The position of a walk over all partitions, by topic and index. An empty topic is the beginning, and also the end.
struct PartitionCursor {
  std::string topic;
  std::size_t partition = 0;
};
struct PartitionPage {
  std::vector<PartitionValue> values;  ///< may be empty before the end
  PartitionCursor next;
  std::optional<Error> error = {};  ///< a shard did not answer in time
};

}  // namespace sluice::broker
