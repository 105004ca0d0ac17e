// The things that the services of one shard share: the way to the services
// of other shards, the shard's view of the cluster, and the options.
//
// Services know each other only by name. A message is addressed to one service of a
// shard. Each service offers itself here when it is made. So a test makes a context and
// the services that it needs, and no service includes all others. Owner: ShardServices.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/api/broker_api.h"
#include "broker/api/certificate_source.h"
#include "broker/core/access/auth_view.h"
#include "broker/core/archive/archive_options.h"
#include "broker/core/balance/balance_options.h"
#include "broker/core/cluster/cluster_view.h"
#include "broker/core/queues/queue_options.h"
#include "broker/core/transactions/transaction_options.h"
#include "broker/service/group_options.h"
#include "broker/service/service_stats.h"
#include "broker/service/topic_clients.h"
#include "broker/shard/mailbox.h"
#include "protocol/base/check.h"
#include "protocol/base/random.h"

namespace sluice::broker {

/// The services that messages can be addressed to. Each service has its name as `kName`.
enum class ServiceName : std::uint8_t {
  access,
  archive,
  balancer,
  cluster,
  console_answers,
  defaults,
  faults,
  feeds,
  fetch,
  groups,
  leaders,
  locks,
  members,
  mesh,
  offsets,
  platform,
  produce,
  producer_ids,
  questions,
  queue_groups,
  queue_leaders,
  queue_notes,
  queues,
  recovery,
  registrars,
  registry,
  reports,
  requests,
  rows,
  search,
  subscriptions,
  table_home,
  tables,
  telemetry_shares,
  tokens,
  tombstones,
  topic_changes,
  topic_waits,
  topics,
  transactions,
  work,
};
inline constexpr std::size_t kServiceNames = static_cast<std::size_t>(ServiceName::work) + 1;

/// The kinds of stored data that not every release can read.
enum class StoredKind : std::uint8_t {
  groups,
  platform,
  discovery,
  auth,
  defaults,
  catalog,
  locks,
  transactions,
  queues,
  issuers,
  spools,
  wide_issuers,
  archive,
  runs
};

class NodeAccess;
class Peers;
class Replica;
class Shard;
struct Partition;

struct ServiceOptions {
  NodeId node{1};
  std::string cluster_id;
  bool auto_create_topics = true;
  std::int32_t default_partitions = 1;
  std::int32_t max_partitions = 20'000;             ///< of all topics of the node
  std::vector<RaftGroupId> groups;                  ///< of the cluster when the node joined; the view has all
  std::size_t max_subscribed_partitions = 200'000;  ///< of all subscriptions of a shard; names and patterns count, too
  std::size_t max_subscription_reads = 8U << 20;    ///< bytes that a shard's subscriptions may read at a time
  std::size_t max_servings = 10'000;                ///< subjects of a shard's connections; each connection counts
  std::size_t max_requests_under_way = 100'000;     ///< requests of a shard's connections to other clients
  std::size_t max_request_bytes_under_way = 16U << 20;  ///< of these requests; one alone may be larger
  std::size_t read_ahead_from_bytes = 0;                ///< of a fetch's reply
  std::string data_directory;
  std::vector<NodeSetting> node_settings;  ///< for descriptions
  GroupOptions consumer_groups = {};
  std::string environment = "default";
  std::size_t max_followed_prefixes = 150'000;  ///< of the node
  Policy initial_policy = {};                   ///< applies while `_auth` has no row `policy`
  std::shared_ptr<NodeAccess> access = {};      ///< of the node; null: the thread makes its own
  std::size_t max_producers = SIZE_MAX;         ///< of the node
  Millis token_lifetime = std::chrono::minutes(15);
  /// Called on the controller's shard before data is stored that older releases can't read. They have to be told by the
  /// format of the data directory. Empty: there is nothing to prepare.
  std::function<void(StoredKind, UniqueFunction<void(Result<void>)>)> before_storing = {};
  std::shared_ptr<CertificateSource> certificates = {};  ///< null in simulators
  Millis hand_back_after = std::chrono::seconds(30);     ///< a node that was in sync for so long leads its groups again
  std::uint32_t level = 0;                               ///< of this program
  Millis downgrade_within{0};  ///< the cluster keeps its level for so long after this program's first start
  TransactionOptions transactions = {};
  QueueOptions queues = {};
  std::uint64_t telemetry_percent = 20;  ///< of the disk
  BalanceOptions balance = {};
  Millis election_timeout{300};
  Millis mesh_certificate_lifetime = std::chrono::hours(24);
  ArchiveOptions archive = {};
  bool is_drill = false;  ///< the node is a restore beside the living cluster, and must not act on the world
};

/// The place of a partition.
struct PartitionRoute {
  PartitionId id;
  RaftGroupId group;
  ShardId shard;
  bool internal = false;             ///< the topic is the broker's own
  const TopicInfo* topic = nullptr;  ///< valid until the next turn
};

struct ServiceContext {
  ServiceOptions options;
  ShardId id;
  unsigned shard_count = 1;
  Clock& clock;
  Random& random;
  ClusterView view = {};
  AuthView auth{options.initial_policy};
  Shard* shard = nullptr;                   ///< nullptr on the threads of long requests and of the platform
  Peers* nodes = nullptr;                   ///< the shard's links to other nodes; nullptr on a single node
  ShardId platform{0};                      ///< the thread that has the views of the platform's tables
  std::vector<ServiceContext*> peers = {};  ///< by shard id, then those without a shard; used only by messages to them
  std::vector<Mailbox*> mailboxes = {};     ///< from here to each shard, itself included
  std::array<void*, kServiceNames> services = {};  ///< the services that were offered, by ServiceName
  bool draining = false;
  std::uint32_t marked_formats = 0;  ///< see cluster/stored_formats.h
  bool ended = false;                ///< the services are being destroyed, and must not send messages any more
  ServiceStats stats = {};
  TopicClients clients = {};

  /// The constructors of services call this.
  template <class Service>
  void offer(Service& service) {
    services[static_cast<std::size_t>(Service::kName)] = &service;
  }
  /// Returns a service of this shard. It must have been offered.
  template <class Service>
  Service& service() const {
    void* const offered = services[static_cast<std::size_t>(Service::kName)];
    CHECK(offered != nullptr, "the service was made with this context");
    return *static_cast<Service*>(offered);
  }

  /// Calls `work` with the context of shard `to`, on its thread, never inside this call.
  template <class Work>
  void post(ShardId to, Work work) {
    if (ended) return;
    mailboxes[to.value]->post([peer = peers[to.value], work = std::move(work)]() mutable { work(*peer); });
  }
  /// The same for one service of that shard.
  template <class Service, class Work>
  void post_to(ShardId to, Work work) {
    post(to, [work = std::move(work)](ServiceContext& there) mutable { work(there.service<Service>()); });
  }
  /// Runs `work` on this shard in a later step.
  void defer(UniqueFunction<void()> work) { mailboxes[id.value]->post(std::move(work)); }

  /// The time for records, positions and logins (cluster_time.h).
  WallTime cluster_time() const;
  bool is_time_disputed() const;
  /// Groups are pinned to shards for the life of the data directory.
  ShardId shard_of(RaftGroupId group) const { return ShardId(group.value % shard_count); }

  /// Returns the place of a partition. Errors: unknown_topic, unknown_topic_id,
  /// not_ready (being created), not_leader (the node shuts down).
  Result<PartitionRoute> route(const TopicRef& topic, PartitionIndex partition) const;
};

/// Compares the leader epoch that a client knows with the leader's. Errors: fenced_leader_epoch, unknown_leader_epoch.
Result<void> check_leader_epoch(std::optional<LeaderEpoch> believed, LeaderEpoch current);

/// The replica and the partition of a route, on its own shard.
struct LocalPartition {
  Replica* replica = nullptr;
  Partition* partition = nullptr;
  LeaderEpoch epoch;
};
/// The partition of a leader or follower, for records/own_figures.h. Errors: as local_partition().
Result<const Partition*> replicated_partition(Shard& shard, RaftGroupId group, const PartitionId& id);
/// Finds the replica and the partition on their own shard. Errors: not_leader, not_ready, unknown_topic, io_error.
Result<LocalPartition> local_partition(Shard& shard, RaftGroupId group, const PartitionId& id);
/// The same, but a follower has the partition, too.
Result<LocalPartition> readable_partition(Shard& shard, RaftGroupId group, const PartitionId& id);

}  // namespace sluice::broker
