// A BrokerApi that records its calls. The test decides when and how they are answered.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "broker/api/broker_api.h"
#include "broker/api/request_api.h"
#include "broker/api/subscription_api.h"
#include "protocol/base/check.h"
#include "tests/broker/connection/asked_call.h"
#include "tests/broker/connection/fake_access.h"
#include "tests/broker/connection/fake_groups.h"
#include "tests/broker/connection/fake_locks.h"
#include "tests/broker/connection/fake_nodes.h"
#include "tests/broker/connection/fake_queues.h"
#include "tests/broker/connection/fake_registry.h"
#include "tests/broker/connection/fake_rows.h"
#include "tests/broker/connection/fake_topics.h"
#include "tests/broker/connection/fake_transactions.h"

namespace sluice::broker {

class FakeBroker final : public BrokerApi {
 public:
  std::deque<AskedCall<ProduceRequest, std::vector<ProducePartResult>>> produces;
  std::deque<AskedCall<FetchRequest, std::vector<FetchPartResult>>> fetches;
  std::deque<AskedCall<SubscribeRequest, Result<SubscribeResult>>> subscribes;
  std::deque<AskedCall<RequestCall, Result<RequestReply>>> requests;
  UniqueFunction<std::unique_ptr<Responder>(ResponderSink&)> make_responder;
  struct OffsetsQuestion {
    std::vector<ListOffsetsPart> parts;
    Isolation isolation;
  };
  std::deque<AskedCall<OffsetsQuestion, std::vector<ListOffsetsResult>>> offsets;
  std::deque<AskedCall<std::vector<EpochEndPart>, std::vector<EpochEndResult>>> epoch_questions;
  std::deque<AskedCall<std::vector<DescribePartitionPart>, std::vector<PartitionDescription>>> descriptions;
  std::vector<UniqueFunction<void()>> layout_watchers;
  struct NoQuestion {};
  std::deque<AskedCall<NoQuestion, LogDirectory>> directory_questions;
  std::vector<NodeSetting> settings;
  std::deque<AskedCall<std::optional<ProducerIdentity>, Result<ProducerIdentity>>> identities;
  FakeGroups fake_groups;
  FakeTransactions fake_transactions;
  FakeQueues fake_queues;
  FakeWork fake_work;
  FakeAccess fake_access;
  FakeRows fake_rows;
  FakeLocks fake_locks;
  FakeRegistry fake_registry;
  CallerPtr last_caller;
  Millis last_timeout{0};
  FakeNodes fake_nodes;
  FakeTopics fake_topics{last_caller, last_timeout};

  ClusterView view;
  std::map<std::pair<std::string, std::int32_t>, LeaderEpoch> epochs;  ///< of partitions with a ready leader
  bool allow_auto_create = true;
  NodeId node{1};

  void add_node(std::int32_t id, std::string host, int port) {
    const NodeInfo info{.id = NodeId(id),
                        .kafka_host = host,
                        .kafka_port = port,
                        .native_host = "native." + host,
                        .native_port = port + 1000};
    CHECK(view.apply_row(node_row_key(NodeId(id)), encode_node_row(info), ++revision_));
  }
  /// A topic whose partitions are in group 1, led by `leader` (0 = nobody) with epoch 5.
  TopicInfo add_topic(const std::string& name, std::size_t partitions, std::int32_t leader = 1,
                      TopicPhase phase = TopicPhase::live, const TopicSettings& topic_settings = {}) {
    TopicInfo topic;
    topic.settings = topic_settings;
    topic.name = name;
    for (std::size_t i = 0; i < topic.id.bytes.size(); ++i) {
      topic.id.bytes[i] = static_cast<std::uint8_t>(name[i % name.size()] + static_cast<int>(i));
    }
    topic.phase = phase;
    topic.internal = name == kClusterTable;
    topic.partitions.assign(partitions, {RaftGroupId(1), LeaderEpoch(4)});
    CHECK(view.apply_row(topic_row_key(name), encode_topic_row(topic), ++revision_));
    view.set_leadership(RaftGroupId(1), {NodeId(leader), Term(1), leader == node.value});
    for (std::size_t i = 0; leader != 0 && i < partitions; ++i) {
      epochs[{name, static_cast<std::int32_t>(i)}] = LeaderEpoch(5);
    }
    return topic;
  }

  void asked_by(const CallerPtr& caller) {
    CHECK(caller != nullptr, "every call says who asks");
    last_caller = caller;
  }

  void produce(const CallerPtr& caller, ProduceRequest request,
               UniqueFunction<void(std::vector<ProducePartResult>)> done) override {
    asked_by(caller);
    produces.push_back({std::move(request), std::move(done)});
  }
  void fetch(const CallerPtr& caller, FetchRequest request,
             UniqueFunction<void(std::vector<FetchPartResult>)> done) override {
    asked_by(caller);
    fetches.push_back({std::move(request), std::move(done)});
  }
  void subscribe(const CallerPtr& caller, SubscribeRequest request,
                 UniqueFunction<void(Result<SubscribeResult>)> done) override {
    asked_by(caller);
    subscribes.push_back({std::move(request), std::move(done)});
  }
  void request(const CallerPtr& caller, RequestCall call, UniqueFunction<void(Result<RequestReply>)> done) override {
    asked_by(caller);
    requests.push_back({std::move(call), std::move(done)});
  }
  std::unique_ptr<Responder> connect_responder(const CallerPtr& caller, ResponderSink& sink) override {
    asked_by(caller);
    return make_responder(sink);
  }
  void list_offsets(const CallerPtr& caller, std::vector<ListOffsetsPart> parts, Isolation isolation, Millis timeout,
                    UniqueFunction<void(std::vector<ListOffsetsResult>)> done) override {
    asked_by(caller);
    last_timeout = timeout;
    offsets.push_back({{std::move(parts), isolation}, std::move(done)});
  }
  GroupApi& groups() override { return fake_groups; }
  QueueApi& queues() override { return fake_queues; }
  WorkApi& work() override { return fake_work; }
  TransactionApi& transactions() override { return fake_transactions; }
  NodeApi& nodes() override { return fake_nodes; }
  TopicApi& topics() override { return fake_topics; }
  AccessApi& access() override { return fake_access; }
  TableApi& rows() override { return fake_rows; }
  RegistryApi& instances() override { return fake_registry; }
  LockApi& locks() override { return fake_locks; }
  void list_servers(const CallerPtr&, std::string, UniqueFunction<void(std::vector<ServerInfo>)> done) override {
    done({});
  }
  const ClusterView& cluster(const CallerPtr&) const override { return view; }
  const std::string& cluster_id() const override { return cluster_id_; }
  NodeId self() const override { return node; }
  bool auto_create_allowed() const override { return allow_auto_create; }
  std::optional<LeaderEpoch> leader_epoch(const TopicInfo& topic, PartitionIndex partition) const override {
    const auto found = epochs.find({topic.name, partition.value});
    if (found == epochs.end()) return std::nullopt;
    return found->second;
  }
  void hand_back(const CallerPtr& caller, RaftGroupId, UniqueFunction<void(Result<void>)> done) override {
    asked_by(caller);
    done({});
  }
  void epoch_ends(const CallerPtr& caller, std::vector<EpochEndPart> parts,
                  UniqueFunction<void(std::vector<EpochEndResult>)> done) override {
    asked_by(caller);
    epoch_questions.push_back({std::move(parts), std::move(done)});
  }
  std::uint64_t layout_revision() const override { return revision_; }
  void next_layout_change(UniqueFunction<void()> changed) override { layout_watchers.push_back(std::move(changed)); }
  void describe_partitions(const CallerPtr& caller, std::vector<DescribePartitionPart> parts, Millis timeout,
                           UniqueFunction<void(std::vector<PartitionDescription>)> done) override {
    asked_by(caller);
    last_timeout = timeout;
    descriptions.push_back({std::move(parts), std::move(done)});
  }
  void describe_log_directory(const CallerPtr& caller, UniqueFunction<void(LogDirectory)> done) override {
    asked_by(caller);
    directory_questions.push_back({{}, std::move(done)});
  }
  const std::vector<NodeSetting>& node_settings() const override { return settings; }
  void init_producer_id(const CallerPtr& caller, std::optional<ProducerIdentity> current, Millis timeout,
                        UniqueFunction<void(Result<ProducerIdentity>)> done) override {
    asked_by(caller);
    last_timeout = timeout;
    identities.push_back({current, std::move(done)});
  }
  void begin_producer(const CallerPtr& caller, Millis timeout,
                      UniqueFunction<void(Result<ProducerIdentity>)> done) override {
    asked_by(caller);
    last_timeout = timeout;
    identities.push_back({std::nullopt, std::move(done)});
  }
  void end_producer(const CallerPtr& caller, ProducerIdentity producer) override {
    asked_by(caller);
    ended_producers.push_back(producer);
  }
  std::vector<ProducerIdentity> ended_producers;

  /// Notifies all that wait for a change of the layout.
  void tell_layout_changed() {
    ++revision_;
    for (auto& changed : std::exchange(layout_watchers, {})) changed();
  }

  /// Answers the oldest call in a queue.
  template <class Request, class Outcome>
  static void answer(std::deque<AskedCall<Request, Outcome>>& questions, Outcome outcome) {
    CHECK(!questions.empty(), "nothing was asked");
    auto done = std::move(questions.front().done);
    questions.pop_front();
    done(std::move(outcome));
  }

 private:
  std::string cluster_id_ = "fake-cluster";
  std::uint64_t revision_ = 0;
};

}  // namespace sluice::broker
