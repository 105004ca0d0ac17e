// Metadata: nodes, topics, partitions and their leaders, as this shard knows them. If a
// request names a topic that is missing and may be created, the topic is created first.
#include "protocol/kafka/metadata.h"

#include <algorithm>
#include <map>
#include <set>

#include "broker/api/new_topics.h"
#include "broker/api/table_api.h"
#include "broker/api/topic_api.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/kafka/authorized_operations.h"
#include "broker/kafka/handlers.h"
#include "broker/kafka/leader_hints.h"
#include "broker/kafka/listed_topics.h"

namespace sluice::broker {

namespace {

/// The number of topics that one request can create by naming them.
constexpr std::size_t kMostCreatedAtOnce = 100;

using kafka::ErrorCode;

constexpr std::int16_t kFirstTopicIdLookUp = 12;

/// Keeps each topic once, however often the request names it, so that a small request does not make a huge reply.
std::vector<kafka::MetadataRequestTopic> without_repeats(std::vector<kafka::MetadataRequestTopic> topics) {
  std::set<std::pair<std::string_view, TopicId>> seen;
  std::erase_if(topics, [&](const auto& topic) {
    return !seen.emplace(topic.name.value_or(std::string_view()), topic.topic_id).second;
  });
  return topics;
}

kafka::MetadataResponsePartition describe_partition(const KafkaCall& call, const TopicInfo& topic,
                                                    PartitionIndex index) {
  kafka::MetadataResponsePartition entry;
  entry.partition_index = index;
  const kafka::LeaderIdAndEpoch leader = known_leader(call, topic, index);
  const bool is_led = leader.leader_id.value >= 0;
  if (!is_led) entry.error_code = ErrorCode::leader_not_available;
  entry.leader_id = leader.leader_id;
  entry.leader_epoch = leader.leader_epoch;
  GroupReplicas replicas = known_replicas(call, topic, index, is_led);
  entry.offline_replicas = offline_among(call, replicas.all);
  entry.replica_nodes = std::move(replicas.all);
  entry.isr_nodes = std::move(replicas.in_sync);
  return entry;
}

kafka::MetadataResponseTopic describe_topic(const KafkaCall& call, const TopicInfo& topic) {
  kafka::MetadataResponseTopic entry;
  entry.name = topic.name;
  entry.topic_id = topic.id;
  entry.is_internal = topic.internal;
  if (topic.phase == TopicPhase::creating) {
    entry.error_code = ErrorCode::leader_not_available;
    return entry;
  }
  for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
    entry.partitions.push_back(describe_partition(call, topic, PartitionIndex(static_cast<std::int32_t>(i))));
  }
  return entry;
}

void tell_operations(const kafka::MetadataRequest& request, kafka::MetadataResponse& response, const KafkaCall& call) {
  if (request.include_cluster_authorized_operations)
    response.cluster_authorized_operations = authorized_operations(call, Resource::cluster, kClusterName);
  if (!request.include_topic_authorized_operations) return;
  for (kafka::MetadataResponseTopic& topic : response.topics) {
    if (topic.error_code != ErrorCode::none) continue;
    topic.topic_authorized_operations = authorized_operations(call, Resource::topic, *topic.name);
  }
}

kafka::MetadataResponseTopic missing(const kafka::MetadataRequestTopic& asked, ErrorCode code) {
  kafka::MetadataResponseTopic entry;
  entry.error_code = code;
  if (asked.name) entry.name = *asked.name;
  entry.topic_id = asked.topic_id;
  return entry;
}

bool is_there(const TopicInfo* topic) { return topic && topic->phase != TopicPhase::deleting; }

/// `failure` is the reason why the topic could not be created, if that was tried.
kafka::MetadataResponseTopic answer_one(const kafka::MetadataRequestTopic& asked, const std::optional<Error>& failure,
                                        const KafkaCall& call) {
  const ClusterView& cluster = call.cluster();
  if (!asked.topic_id.is_zero() || !asked.name) {
    if (call.version() < kFirstTopicIdLookUp) return missing(asked, ErrorCode::invalid_request);
    const TopicInfo* topic = cluster.find(asked.topic_id);
    if (!is_there(topic)) return missing(asked, ErrorCode::unknown_topic_id);
    return call.require_by_id(Operation::describe, *topic) ? describe_topic(call, *topic)
                                                           : missing(asked, ErrorCode::topic_authorization_failed);
  }
  if (!call.require(kDescribeTopic, *asked.name)) return missing(asked, ErrorCode::topic_authorization_failed);
  if (const TopicInfo* topic = cluster.find(*asked.name); is_there(topic)) return describe_topic(call, *topic);
  if (!check_topic_name(*asked.name)) return missing(asked, ErrorCode::invalid_topic);
  if (!failure) return missing(asked, ErrorCode::unknown_topic_or_partition);
  // The topic exists by now, or will soon: the client asks again.
  if (failure->code == Errc::topic_exists) return missing(asked, ErrorCode::leader_not_available);
  return missing(asked, call.code(*failure));
}

/// The topics that were created for this request, by name. Each has the error of its creation, if any.
using Created = std::map<std::string, std::optional<Error>, std::less<>>;

/// A sidelined node would not learn of the topics. The client asks another node again.
Created all_pending(const std::vector<CreateTopicRequest>& wanted) {
  Created pending;
  for (const CreateTopicRequest& topic : wanted) pending[topic.name] = std::nullopt;
  return pending;
}

/// librdkafka 2.10 and later hang in a transaction if the node of their group leaves the list before they have looked
/// for the next one (librdkafka 5511). Tools that ask every listed node name no topics, so they do not wait for it.
bool stays_listed(const NodeInfo& node, const kafka::MetadataRequest& request, const KafkaCall& call) {
  constexpr std::int16_t kVersionOfTheseClients = 13;
  constexpr Millis kListedWhileDown{30'000};
  return call.version() >= kVersionOfTheseClients && request.topics && !request.topics->empty() && !node.joining() &&
         call.cluster().went_down_after(node.id, call.now() - kListedWhileDown) &&
         call.cluster().find(kTransactionsTopic) != nullptr;
}

kafka::MetadataResponse make_reply(const kafka::MetadataRequest& request, const Created& created,
                                   const KafkaCall& call) {
  kafka::MetadataResponse response;
  const ClusterView& cluster = call.cluster();
  for (const auto& [id, node] : cluster.node_rows()) {
    if (cluster.nodes().contains(id) || stays_listed(node, request, call))
      response.brokers.push_back({id, node.kafka_host, node.kafka_port, rack_of(node)});
  }
  response.cluster_id = call.broker().cluster_id();
  response.controller_id = call.broker().self();  // any node passes on requests for the controller
  if (cluster.is_sidelined(response.controller_id))
    response.controller_id = cluster.leadership(kControllerGroup).leader;
  if (request.asks_for_all(call.version())) {
    for (const auto& [name, topic] : cluster.topics()) {
      if (is_listed_for_kafka(call, topic) && call.allows(kDescribeTopic, name))
        response.topics.push_back(describe_topic(call, topic));
    }
    tell_operations(request, response, call);
    return response;
  }
  for (const kafka::MetadataRequestTopic& asked : *request.topics) {
    std::optional<Error> failure;
    if (asked.name) {
      // The topic was created, but this shard has not heard of it yet. not_ready tells the client to ask again.
      const auto found = created.find(*asked.name);
      if (found != created.end()) failure = found->second.value_or(Error{Errc::not_ready, "being created"});
    }
    response.topics.push_back(answer_one(asked, failure, call));
  }
  tell_operations(request, response, call);
  return response;
}

std::vector<CreateTopicRequest> topics_to_create(const kafka::MetadataRequest& request, const KafkaCall& call) {
  std::vector<CreateTopicRequest> wanted;
  if (!request.allow_auto_topic_creation || !call.broker().auto_create_allowed()) return wanted;
  if (request.asks_for_all(call.version())) return wanted;
  for (const kafka::MetadataRequestTopic& asked : *request.topics) {
    if (!asked.name || !asked.topic_id.is_zero() || call.cluster().find(*asked.name)) continue;
    if (!check_topic_name(*asked.name) || !call.allows(kDescribeTopic, *asked.name)) continue;
    wanted.emplace_back().name = *asked.name;
  }
  return wanted;
}

bool may_name_new_topic(const kafka::MetadataRequest& request, const KafkaCall& call) {
  const ClusterView& view = call.cluster();
  if (!request.topics) return can_catch_up(view, call.broker().self());
  return std::ranges::any_of(*request.topics, [&](const kafka::MetadataRequestTopic& asked) {
    const bool by_name = asked.name && asked.topic_id.is_zero();
    const TopicInfo* const known = by_name ? view.find(*asked.name) : view.find(asked.topic_id);
    return (lacks_partition(known, PartitionIndex(0)) || !known->growing.empty()) &&
           can_catch_up(view, call.broker().self());
  });
}

}  // namespace

void handle_metadata(CallPtr call) {
  auto request = call->decode<kafka::MetadataRequest>();
  if (!request || sends_elsewhere(*call)) return;
  if (request->topics) request->topics = without_repeats(std::move(*request->topics));
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  if (call->offloaded(call->cluster().partition_count())) return;
  std::vector<CreateTopicRequest> wanted = topics_to_create(*request, *call);
  if (wanted.empty() && may_name_new_topic(*request, *call))
    return broker.rows().catch_up([call = std::move(call), request = std::move(*request)](const Result<void>&) {
      if (!sends_elsewhere(*call)) call->reply(make_reply(request, {}, *call));
    });
  if (wanted.empty()) return call->reply(make_reply(*request, {}, *call));

  if (call->cluster().is_sidelined(broker.self())) return call->reply(make_reply(*request, all_pending(wanted), *call));
  std::vector<std::string> names;
  for (const CreateTopicRequest& topic : wanted) names.push_back(topic.name);
  // The client is told to ask again for the rest, which is created then.
  if (wanted.size() > kMostCreatedAtOnce) wanted.resize(kMostCreatedAtOnce);
  const Millis timeout = call->settings().auto_create_timeout;
  broker.topics().create_topics(caller, std::move(wanted), timeout,
                                [call = std::move(call), request = std::move(*request),
                                 names = std::move(names)](std::vector<CreateTopicResult> results) {
                                  CHECK(results.size() <= names.size(), "one result a topic");
                                  Created outcome;
                                  for (std::size_t i = 0; i < names.size(); ++i)
                                    outcome[names[i]] = i < results.size() ? results[i].error : std::nullopt;
                                  call->reply(make_reply(request, outcome, *call));
                                });
}

}  // namespace sluice::broker
