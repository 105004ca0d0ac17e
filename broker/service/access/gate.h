// The one gate between all listeners and the services. It checks the rights of each call, and passes on what is allowed.
// A new call of BrokerApi does not compile until it is here, and a new call of a subject until it is in the subject's
// gate. docs/reference/rights.md lists the rights.
//
// Invariants: a request whose parts are all allowed is passed on unchanged. Work that waits is checked again when rules
// change, or before it answers. Owner: ShardServices. Thread safety: its thread.
#pragma once

#include "broker/api/request_api.h"
#include "broker/api/subscription_api.h"
#include "broker/service/access/group_gate.h"
#include "broker/service/access/lock_gate.h"
#include "broker/service/access/node_gate.h"
#include "broker/service/access/platform_gate.h"
#include "broker/service/access/topic_gate.h"
#include "broker/service/access/topic_waits.h"
#include "broker/service/access/transaction_gate.h"

namespace sluice::broker {

class Gate final : public BrokerApi {
 public:
  Gate(ServiceContext& context, BrokerApi& services);
  ~Gate() override;

  void produce(const CallerPtr& caller, ProduceRequest request,
               UniqueFunction<void(std::vector<ProducePartResult>)> done) override;
  void fetch(const CallerPtr& caller, FetchRequest request,
             UniqueFunction<void(std::vector<FetchPartResult>)> done) override;
  void list_offsets(const CallerPtr& caller, std::vector<ListOffsetsPart> parts, Isolation isolation, Millis timeout,
                    UniqueFunction<void(std::vector<ListOffsetsResult>)> done) override;
  void subscribe(const CallerPtr& caller, SubscribeRequest request,
                 UniqueFunction<void(Result<SubscribeResult>)> done) override;
  void request(const CallerPtr& caller, RequestCall call, UniqueFunction<void(Result<RequestReply>)> done) override;
  std::unique_ptr<Responder> connect_responder(const CallerPtr& caller, ResponderSink& sink) override;
  void list_servers(const CallerPtr& caller, std::string service,
                    UniqueFunction<void(std::vector<ServerInfo>)> done) override;
  void hand_back(const CallerPtr& caller, RaftGroupId group, UniqueFunction<void(Result<void>)> done) override;
  void epoch_ends(const CallerPtr& caller, std::vector<EpochEndPart> parts,
                  UniqueFunction<void(std::vector<EpochEndResult>)> done) override;
  void describe_partitions(const CallerPtr& caller, std::vector<DescribePartitionPart> parts, Millis timeout,
                           UniqueFunction<void(std::vector<PartitionDescription>)> done) override;
  void describe_log_directory(const CallerPtr& caller, UniqueFunction<void(LogDirectory)> done) override;
  void init_producer_id(const CallerPtr& caller, std::optional<ProducerIdentity> current, Millis timeout,
                        UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void begin_producer(const CallerPtr& caller, Millis timeout,
                      UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void end_producer(const CallerPtr& caller, ProducerIdentity producer) override;

  GroupApi& groups() override { return groups_; }
  TransactionApi& transactions() override { return transactions_; }
  QueueApi& queues() override { return *queues_; }
  WorkApi& work() override { return *work_; }
  TopicApi& topics() override { return topics_; }
  NodeApi& nodes() override { return nodes_; }
  TableApi& rows() override { return platform_; }
  RegistryApi& instances() override { return platform_; }
  LockApi& locks() override { return locks_; }

  // These require no right. Handlers check what they return of them.
  AccessApi& access() override { return services_.access(); }
  const ClusterView& cluster(const CallerPtr&) const override { return context_.view; }
  const std::string& cluster_id() const override { return services_.cluster_id(); }
  NodeId self() const override { return services_.self(); }
  bool auto_create_allowed() const override { return services_.auto_create_allowed(); }
  std::optional<LeaderEpoch> leader_epoch(const TopicInfo& topic, PartitionIndex partition) const override {
    return services_.leader_epoch(topic, partition);
  }
  std::uint64_t layout_revision() const override { return services_.layout_revision(); }
  void next_layout_change(UniqueFunction<void()> changed) override { services_.next_layout_change(std::move(changed)); }
  const std::vector<NodeSetting>& node_settings() const override { return services_.node_settings(); }

 private:
  class GuardedResponder;
  /// Passes on a fetch whose parts are allowed at the moment.
  void fetch_allowed(const CallerPtr& caller, FetchRequest request,
                     UniqueFunction<void(std::vector<FetchPartResult>)> done);
  bool may_be_idempotent(const Caller& caller) const;

  ServiceContext& context_;
  BrokerApi& services_;
  GroupGate groups_;
  TopicGate topics_;
  NodeGate nodes_;
  PlatformGate platform_;
  const std::unique_ptr<QueueApi> queues_;
  const std::unique_ptr<WorkApi> work_;
  LockGate locks_{context_, services_};
  TransactionGate transactions_{context_, services_};
  TopicWaits waits_{context_};
};

}  // namespace sluice::broker
