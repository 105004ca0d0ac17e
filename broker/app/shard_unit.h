// Everything of one shard, wired from its seams: the Shard, the services and the listeners. The process runs
// one on each thread (Node). The simulator runs several of them, from several lives of a node, in virtual time.
// Thread safety: the shard's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/app/directory/data_directory.h"
#include "broker/app/long_request_unit.h"
#include "broker/app/platform_unit.h"
#include "broker/app/settings/settings.h"
#include "broker/http/metrics_source.h"
#include "broker/kafka/server.h"
#include "broker/native/server.h"
#include "broker/peer/links.h"
#include "broker/service/console/console_answers.h"
#include "broker/service/console/inspection.h"
#include "broker/service/shard_services.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

class NodeCertificates;
struct ArchiveSeams;
struct NodeFacts;

/// What the shards of a member need to reach other nodes.
struct ClusterSeams {
  DialPeer dial;
  std::uint64_t life = 0;                       ///< as in LinkOptions
  std::string auth_key = {};                    ///< as in MemberSeams
  std::function<std::string()> authority = {};  ///< the same
  UniqueFunction<void(const Error&)> dismissed;
  std::uint32_t founders = 0;  ///< as in ClusterView
};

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
  /// Invites and joins. It calls back on this shard. Empty: they are not offered.
  std::function<void(ClusterChange, UniqueFunction<void(Result<ClusterChanged>)>)> change_process = {};
  std::shared_ptr<WrittenTotal> written = std::make_shared<WrittenTotal>();  ///< of the node
};

/// The options of shards, services and listeners, taken from the settings.
ShardOptions shard_options(const Settings& settings, const NodeIdentity& identity, ShardId id);
ServiceOptions service_options(const Settings& settings, const NodeIdentity& identity,
                               std::shared_ptr<CertificateSource> certificates = nullptr,
                               std::shared_ptr<NodeAccess> access = nullptr);
KafkaSettings kafka_settings(const Settings& settings, const NodeIdentity& identity);
NativeSettings native_settings(const Settings& settings, const NodeIdentity& identity);

class ShardUnit final : public MetricsSource {
 public:
  static constexpr Millis kStatusLimit = std::chrono::seconds(5);

  ShardUnit(const Settings& settings, const NodeIdentity& identity, ShardId id, UnitSeams seams);

  /// `all` are the shards of the node. `mailboxes` lead from this shard to each of them, and then to `long_requests`
  /// and `platform` if there are such threads. Without the first, each shard answers long requests itself. Without the
  /// second, shard 0 has the views of the platform's tables. Called before recover().
  void connect(const std::vector<ShardUnit*>& all, std::vector<Mailbox*> mailboxes,
               LongRequestUnit* long_requests = nullptr, PlatformUnit* platform = nullptr);
  /// For a node with an archive. Called before recover().
  void connect_archive(ArchiveSeams seams);
  /// Sets the addresses that status() reports.
  void set_platform_addresses(std::string http, std::string dns) {
    http_address_ = std::move(http);
    dns_address_ = std::move(dns);
  }
  /// For a new data directory; see Shard::format().
  Result<void> format() { return shard_.format(); }
  Result<void> recover();
  bool turn() { return shard_.turn(); }
  /// A single node leads all groups of the shard. A member has been in sync since its start, and has not
  /// lost its groups by a fault of its disk.
  bool ready();
  /// As Members::announce().
  void announce_node(const NodeInfo& self, UniqueFunction<void(Result<void>)> done) {
    services_.members().announce(self, std::move(done));
  }
  /// Calls `done` when every shard has taken everything that this
  /// one has told it so far: rows of the cluster, and leaders.
  void when_all_were_told(UniqueFunction<void()> done);
  /// Draining first finishes requests, then makes checkpoints. These are two
  /// steps, so that all shards end their requests before any shard stops applying.
  void drain_requests(UniqueFunction<void()> done);
  void drain_storage(UniqueFunction<void()> done);
  /// On the first shard, after all have drained and none replays runs: older releases may open the directory again.
  /// The caller waits for the disk.
  void forget_runs();

  /// Reports how the node is, and the problems of the cluster that `rights` allow. It asks all shards and all nodes.
  /// If a shard does not answer in kStatusLimit, the report says so.
  void status(const Access& rights, ProblemScope scope, UniqueFunction<void(NodeStatus)> done);
  /// The status with only the problems that this node finds by itself.
  void own_status(UniqueFunction<void(NodeStatus)> done);
  // MetricsSource
  void collect(UniqueFunction<void(NodeSnapshot)> done) override;
  void partition_values(const PartitionCursor& from, std::size_t most, PartitionFigure figure,
                        UniqueFunction<void(PartitionPage)> done) override;

  KafkaServer& kafka() { return kafka_; }
  NativeServer& native() { return native_; }
  ShardServices& services() { return services_; }
  Shard& shard() { return shard_; }

  // ---- In a cluster ----

  /// On the first shard: marks the data directory of a single node as that of a cluster.
  void found_cluster(UniqueFunction<void(Result<void>)> done);
  /// Makes the links of this shard. Call it after recover().
  void connect_peers(ClusterSeams seams);
  void accept_peer(std::unique_ptr<Stream> stream) {
    if (links_ && stream) links_->accept(std::move(stream));
  }

 private:
  enum class Asker : std::uint8_t { status, metrics };

  ShardSeams shard_seams(UnitSeams& seams);
  void tell_starved();
  /// As in MemberSeams.
  void store_replica(RaftGroupId group, bool listed, UniqueFunction<void(Result<void>)> done);
  void change_cluster(ClusterChange change, UniqueFunction<void(Result<ClusterChanged>)> done);
  /// Asks the threads of this node.
  void ask_threads(bool with_lags, UniqueFunction<void(NodeSnapshot)> done);
  /// Asks the survey, too. `done` gets the snapshot and the status, which has the problems of the whole cluster.
  void ask_cluster(Asker asker, const Access& rights, ProblemScope scope,
                   UniqueFunction<void(NodeSnapshot, NodeStatus)> done);
  /// Only for the first shard of a node without the platform's thread.
  Survey& own_survey();
  void walk_connections(const pb::ConsoleQuestion& question, ConsoleAnswered done);
  ShardSnapshot snapshot();
  /// The facts about the node that this shard knows without asking others.
  NodeSnapshot node_snapshot();
  /// Keeps the posture in `node.json` equal to the policy, so that a directory that loses its rows stays guarded.
  void store_posture();
  NodeStatus status_of(const NodeSnapshot& node);
  NodeFacts facts_behind(const NodeSnapshot& node, const NodeStatus& status);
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
  const std::shared_ptr<IdentityFile> identity_file_;  ///< only the first shard changes it
  decltype(UnitSeams::change_process) change_process_;
  std::map<std::uint64_t, UniqueFunction<void(Result<ClusterChanged>)>> changes_;  ///< that the process is making
  std::uint64_t last_change_ = 0;
  bool archive_is_beside_data_ = false;
  ShardServices services_;
  Shard shard_;
  std::unique_ptr<Links> links_;  ///< with a cluster
  std::unique_ptr<ToLongRequests> to_long_requests_;
  KafkaServer kafka_;
  NativeServer native_;
  ConsoleAnswers console_{services_.context(),
                          [this](UniqueFunction<void(NodeStatus)> done) { own_status(std::move(done)); },
                          [this](const pb::ConsoleQuestion& question, ConsoleAnswered done) {
                            walk_connections(question, std::move(done));
                          }};
  Inspection inspection_{services_.context(), services_.access()};
  std::unique_ptr<Survey> survey_;  ///< made by own_survey()
  AccessApi::Watch policy_watch_;   ///< on the first shard
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
