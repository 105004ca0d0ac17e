// Everything of one shard, wired from its seams: the Shard, the services and the listeners. The process runs
// one on each thread (Node). The simulator runs several of them, from several lives of a node, in virtual time.
// Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/app/data_directory.h"
#include "broker/app/long_request_unit.h"
#include "broker/app/platform_unit.h"
#include "broker/app/settings.h"
#include "broker/http/metrics_source.h"
#include "broker/kafka/server.h"
#include "broker/native/server.h"
#include "broker/service/shard_services.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

class NodeCertificates;

struct UnitSeams {
  storage::Disk& disk;
  Clock& clock;
  Random& random;
  std::shared_ptr<ProducerBudget> producers;
  UniqueFunction<void()> wake;
  UniqueFunction<void(const Error&)> fatal;
  UniqueFunction<void()> freed = {};
  UniqueFunction<LoopStats()> loop_stats = {};        ///< of the shard's loop, if it has a real one
  std::shared_ptr<ConnectionLimit> connections = {};  ///< of the node; null in these two: the shard makes its own
  std::shared_ptr<UnspilledTotal> unspilled = {};
  std::shared_ptr<NodeCertificates> certificates = {};  ///< null in simulators
  std::shared_ptr<NodeAccess> access = {};              ///< of the node; null: the shard makes its own
};

/// The options of services and listeners, taken from the settings.
ServiceOptions service_options(const Settings& settings, const NodeIdentity& identity,
                               std::shared_ptr<CertificateSource> certificates = nullptr,
                               std::shared_ptr<NodeAccess> access = nullptr);
KafkaSettings kafka_settings(const Settings& settings, const NodeIdentity& identity);
NativeSettings native_settings(const Settings& settings, const NodeIdentity& identity);

class ShardUnit final : public MetricsSource {
 public:
  static constexpr Nanos kStatusLimit = std::chrono::seconds(5);

  ShardUnit(const Settings& settings, const NodeIdentity& identity, ShardId id, UnitSeams seams);

  /// `all` are the shards of the node. `mailboxes` lead from this shard to each of them, and then to `long_requests`
  /// and `platform` if there are such threads. Without the first, each shard answers long requests itself. Without the
  /// second, shard 0 has the views of the platform's tables. Called before recover().
  void connect(const std::vector<ShardUnit*>& all, std::vector<Mailbox*> mailboxes,
               LongRequestUnit* long_requests = nullptr, PlatformUnit* platform = nullptr);
  /// Sets the addresses that status() reports.
  void set_platform_addresses(std::string http, std::string dns) {
    http_address_ = std::move(http);
    dns_address_ = std::move(dns);
  }
  /// For a new data directory; see Shard::format().
  Result<void> format() { return shard_.format(); }
  Result<void> recover();
  bool turn() { return shard_.turn(); }
  bool ready() const { return shard_.ready(); }
  /// Writes this node's address into the cluster's table. In a new cluster it also adds `_cluster` as a topic
  /// that clients can read. Runs on the controller's shard; `done` is called when the rows are committed.
  void announce_node(const NodeInfo& self, UniqueFunction<void(Result<void>)> done);
  /// Calls `done` when every shard has taken everything that this
  /// one has told it so far: rows of the cluster, and leaders.
  void when_all_were_told(UniqueFunction<void()> done);
  /// Draining first finishes requests, then makes checkpoints. These are two
  /// steps, so that all shards end their requests before any shard stops applying.
  void drain_requests(UniqueFunction<void()> done);
  void drain_storage(UniqueFunction<void()> done) { shard_.drain(std::move(done)); }

  /// Reports how the node is, and its problems. It asks all shards.
  /// If one does not answer in kStatusLimit, the report says so.
  void status(UniqueFunction<void(NodeStatus)> done);
  // MetricsSource
  void collect(UniqueFunction<void(NodeSnapshot)> done) override;
  void partition_values(const PartitionCursor& from, std::size_t most, PartitionFigure figure,
                        UniqueFunction<void(PartitionPage)> done) override;

  KafkaServer& kafka() { return kafka_; }
  NativeServer& native() { return native_; }
  ShardServices& services() { return services_; }
  Shard& shard() { return shard_; }

 private:
  void tell_starved();
  ShardSnapshot snapshot();
  /// The facts about the node that this shard knows without asking others.
  NodeSnapshot node_snapshot();
  NodeStatus status_of(const NodeSnapshot& node) const;
  void find_stuck_groups(NodeSnapshot node, UniqueFunction<void(const NodeSnapshot&)> done);
  std::optional<double> partition_value(RaftGroupId group, const PartitionId& id, PartitionFigure figure);

  const Settings settings_;
  const NodeIdentity identity_;
  Clock& clock_;
  const SteadyTime started_at_ = clock_.steady();
  const std::shared_ptr<ProducerBudget> producers_;
  const std::shared_ptr<NodeCertificates> certificates_;
  const std::shared_ptr<ConnectionLimit> connections_;
  UniqueFunction<LoopStats()> loop_stats_;
  std::vector<ShardUnit*> units_;     ///< by shard; the others are used only inside messages to them
  std::uint32_t told_ = 0;            ///< receivers of the cluster's rows: shards, and the other threads
  PlatformUnit* platform_ = nullptr;  ///< used only inside messages to it
  std::string http_address_, dns_address_;
  ShardServices services_;
  Shard shard_;
  std::unique_ptr<ToLongRequests> to_long_requests_;
  KafkaServer kafka_;
  NativeServer native_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
