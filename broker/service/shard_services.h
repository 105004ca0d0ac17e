// All services of one shard, as one object. Listeners call it through gate(), and the shard reports
// to it what was applied (ApplyObserver). Each service is a class of its own. This class connects
// them, keeps the shard's ClusterView, and knows the way to the services of the other shards.
//
// A request comes in on the shard of its connection (its origin). It is split among the shards that own the
// partitions' groups, and its answer is put together at the origin. Shards share nothing, so all of this goes through
// mailboxes. Owner: Node (broker/app). Thread safety: the shard's thread; other shards reach it only through post().
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "broker/api/broker_api.h"
#include "broker/group/apply_observer.h"
#include "broker/service/access/access_service.h"
#include "broker/service/access/gate.h"
#include "broker/service/cluster/members.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/cluster/table_client.h"
#include "broker/service/groups/group_service.h"
#include "broker/service/jobs/trim.h"
#include "broker/service/locks/lock_service.h"
#include "broker/service/nodes/node_admin.h"
#include "broker/service/records/fetch_service.h"
#include "broker/service/records/log_directory_service.h"
#include "broker/service/records/offset_service.h"
#include "broker/service/records/partition_info_service.h"
#include "broker/service/records/produce_service.h"
#include "broker/service/records/producer_id_service.h"
#include "broker/service/registry/registrars.h"
#include "broker/service/registry/registry_service.h"
#include "broker/service/requests/request_service.h"
#include "broker/service/service_context.h"
#include "broker/service/subscriptions/queue_groups.h"
#include "broker/service/subscriptions/subscription_service.h"
#include "broker/service/tables/platform_service.h"
#include "broker/service/tables/row_service.h"
#include "broker/service/tables/table_home.h"
#include "broker/service/topics/defaults_service.h"
#include "broker/service/topics/topic_admin.h"
#include "broker/service/topics/topic_change_service.h"
#include "broker/service/topics/topic_jobs.h"
#include "broker/service/topics/topic_service.h"
#include "broker/service/transactions/transaction_service.h"
#include "broker/service/work/work_service.h"

namespace sluice::broker {

class ArchiveService;
class BalanceService;
class QueueService;
class RecoveryService;
class TelemetryShares;
class TombstoneChecks;

class ShardServices final : public BrokerApi, public ApplyObserver {
 public:
  static constexpr ServiceName kName = ServiceName::cluster;

  ShardServices(ServiceOptions options, ShardId id, unsigned shard_count, Clock& clock, Random& random);
  ~ShardServices() override;

  /// Connects this object with its Shard and with all shards' services, itself included.
  /// Called before any request. After the shards' services, `peers` may have services of
  /// threads without a Shard or groups. They follow the cluster, and ask like a shard. `platform` is the peer
  /// that has the views of the platform's tables.
  void connect(Shard* shard, const std::vector<ShardServices*>& peers, std::vector<Mailbox*> mailboxes,
               ShardId platform = ShardId(0));
  /// Tells every shard the tables' contents after recovery, and begins housekeeping. On the shard's thread.
  void start();
  /// Refuses new requests, and answers waiting fetches.
  void drain();

  /// The way in for clients. It checks their rights.
  BrokerApi& gate() { return gate_; }

  // BrokerApi, behind the gate
  void produce(const CallerPtr&, ProduceRequest request,
               UniqueFunction<void(std::vector<ProducePartResult>)> done) override;
  void fetch(const CallerPtr&, FetchRequest request, UniqueFunction<void(std::vector<FetchPartResult>)> done) override;
  void list_offsets(const CallerPtr&, std::vector<ListOffsetsPart> parts, Isolation isolation, Millis timeout,
                    UniqueFunction<void(std::vector<ListOffsetsResult>)> done) override;
  void subscribe(const CallerPtr&, SubscribeRequest request,
                 UniqueFunction<void(Result<SubscribeResult>)> done) override;
  void request(const CallerPtr& caller, RequestCall call, UniqueFunction<void(Result<RequestReply>)> done) override;
  std::unique_ptr<Responder> connect_responder(const CallerPtr& caller, ResponderSink& sink) override {
    return requests_.connect(caller, sink);
  }
  void list_servers(const CallerPtr&, std::string service,
                    UniqueFunction<void(std::vector<ServerInfo>)> done) override {
    requests_.list_servers(lower_cased(service), std::move(done));
  }
  AccessService& access() override { return access_; }
  GroupApi& groups() override { return groups_; }
  TopicApi& topics() override { return topic_admin_; }
  NodeApi& nodes() override { return node_admin_; }
  TableApi& rows() override { return rows_; }
  RegistryApi& instances() override { return registrars_; }
  LockService& locks() override { return locks_; }
  TransactionService& transactions() override { return transactions_; }
  QueueApi& queues() override;
  WorkApi& work() override { return work_.api(); }
  GroupService& group_service() { return groups_; }
  const ClusterView& cluster(const CallerPtr&) const override { return context_.view; }
  const std::string& cluster_id() const override { return context_.options.cluster_id; }
  NodeId self() const override { return context_.options.node; }
  bool auto_create_allowed() const override { return context_.options.auto_create_topics; }
  std::optional<LeaderEpoch> leader_epoch(const TopicInfo& topic, PartitionIndex partition) const override;
  std::uint64_t layout_revision() const override { return layout_revision_; }
  void next_layout_change(UniqueFunction<void()> changed) override { layout_watchers_.push_back(std::move(changed)); }
  void hand_back(const CallerPtr&, RaftGroupId group, UniqueFunction<void(Result<void>)> done) override;
  void epoch_ends(const CallerPtr&, std::vector<EpochEndPart> parts,
                  UniqueFunction<void(std::vector<EpochEndResult>)> done) override;
  void describe_partitions(const CallerPtr&, std::vector<DescribePartitionPart> parts, Millis timeout,
                           UniqueFunction<void(std::vector<PartitionDescription>)> done) override;
  void describe_log_directory(const CallerPtr&, UniqueFunction<void(LogDirectory)> done) override;
  const std::vector<NodeSetting>& node_settings() const override { return context_.options.node_settings; }
  void init_producer_id(const CallerPtr&, std::optional<ProducerIdentity> current, Millis timeout,
                        UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void begin_producer(const CallerPtr&, Millis timeout, UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void end_producer(const CallerPtr&, ProducerIdentity producer) override;

  // ApplyObserver
  void partition_changed(const PartitionId& partition, bool gone) override;
  void queue_changed(RaftGroupId group, const PartitionId& partition, QueueId queue) override {
    work_.queue_changed(group, partition, queue);
  }
  void queues_changed(RaftGroupId group, const std::optional<PartitionId>& partition) override {
    work_.queues_changed(group, partition);
  }
  void table_row_changed(const std::string& table, const std::string& key, const std::optional<std::string>& value,
                         std::uint64_t revision) override;
  void locks_applied(std::uint64_t token, LockOutcome&& outcome) override;
  void leadership_changed(RaftGroupId group, const GroupLeadership& leadership) override;
  void applied_more(RaftGroupId group) override { leaders_.applied_more(group); }
  bool is_listed(const PartitionId& partition) const override;
  bool is_being_deleted(const PartitionId& partition) const override;
  bool allows_runs() override;
  bool allows_carrying() const override;
  bool allows_repairs() const override;
  void ask_for_repairs() override;
  void check_tombstones(const PartitionId& partition, Offset below, TombstonesChecked done) override;
  std::string text_of(const PartitionId& partition) const override;

  /// For the node itself, which is no caller.
  const ClusterView& cluster() const { return context_.view; }
  ServiceContext& context() { return context_; }
  TableClient& tables() { return tables_; }
  Members& members() { return members_; }
  /// These two are only for the platform's thread.
  TableViews& views() { return platform_; }
  RegistryService& registry() { return registry_; }
  /// Sends the changes of tables at once that would wait for the end of the turn.
  void flush_tables() { table_home_.flush(); }
  const SubscriptionService& subscriptions() const { return subscriptions_; }
  const ServiceStats& stats() const { return context_.stats; }
  /// Calls `work` with the context of shard `to`, on its thread, never inside this call.
  void post(ShardId to, UniqueFunction<void(ServiceContext&)> work) { context_.post(to, std::move(work)); }

 private:
  void take_row(const std::string& key, const std::optional<std::string>& value, std::uint64_t revision);
  void tell_leadership(RaftGroupId group, const GroupLeadership& leadership,
                       const std::optional<GroupReplicas>& replicas);
  void tell_down(NodeId node, bool down);
  /// Calls `take(services)` here, and on all other threads.
  template <class Take>
  void tell_all(const Take& take);
  void arm_sweep();
  void look_for_stored_groups();
  void layout_moved();

  ServiceContext context_;
  QuestionHandlers questions_;  ///< the other services add their handlers to it
  AccessService access_;
  Leaders leaders_;
  TableClient tables_;
  Members members_;
  TableHome table_home_;
  PlatformService platform_;
  RowService rows_;
  RegistryService registry_;
  Registrars registrars_;
  LockService locks_{context_, platform_};
  ProduceService produce_;
  FetchService fetch_;
  PartitionFeeds feeds_;
  SubscriptionService subscriptions_;
  QueueGroups queue_groups_;
  RequestService requests_;
  OffsetService offsets_;
  LogDirectoryService log_directory_;
  PartitionInfoService partition_info_;
  TopicJobs topic_jobs_;
  TopicService topics_;
  TopicChangeService topic_changes_;
  DefaultsService defaults_{context_, tables_, topic_jobs_};
  TopicAdmin topic_admin_{context_, topics_, topic_changes_, defaults_, trim_partitions};
  NodeAdmin node_admin_{context_, tables_};
  ProducerIdService producer_ids_;
  GroupService groups_;
  TransactionService transactions_{context_};
  WorkService work_{context_};
  const std::unique_ptr<QueueService> queues_;
  const std::unique_ptr<TelemetryShares> telemetry_;
  const std::unique_ptr<TombstoneChecks> tombstones_;
  const std::unique_ptr<BalanceService> balance_;
  const std::unique_ptr<ArchiveService> archive_;
  const std::unique_ptr<RecoveryService> recovery_;
  Gate gate_{context_, *this};
  AccessApi::Watch rules_watch_;
  std::uint64_t layout_revision_ = 1;
  std::vector<UniqueFunction<void()>> layout_watchers_;
  bool telling_layout_ = false;
  SteadyTime ask_for_runs_at_{0};
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
