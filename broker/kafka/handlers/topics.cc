// CreateTopics and DeleteTopics.
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "broker/api/topic_api.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/configs.h"
#include "protocol/kafka/create_topics.h"
#include "protocol/kafka/delete_topics.h"

namespace sluice::broker {

namespace {

using kafka::ErrorCode;

/// Whether the client has assigned partitions 0, 1, 2 ... without gaps, each with distinct replicas.
bool is_whole(const std::vector<kafka::CreatableReplicaAssignment>& assignments) {
  std::set<std::int32_t> seen;
  for (const kafka::CreatableReplicaAssignment& assignment : assignments) {
    const std::set<NodeId> nodes(assignment.broker_ids.begin(), assignment.broker_ids.end());
    if (nodes.empty() || nodes.size() != assignment.broker_ids.size()) return false;
    seen.insert(assignment.partition_index.value);
  }
  return seen.size() == assignments.size() && *seen.begin() == 0 &&
         *seen.rbegin() == static_cast<std::int32_t>(seen.size()) - 1;
}

/// Errors in the form of the request, which the protocol forbids. The service checks the numbers.
Refusal refusal_of(const kafka::CreatableTopic& topic, bool repeated) {
  if (repeated) return {ErrorCode::invalid_request, "the request names this topic twice"};
  if (topic.assignments.empty()) return {};
  if (topic.num_partitions != -1 || topic.replication_factor != -1) {
    return {ErrorCode::invalid_request, "with an assignment, partitions and replication factor must be -1"};
  }
  if (!is_whole(topic.assignments)) {
    return {ErrorCode::invalid_replica_assignment, "an assignment names partitions 0, 1, 2 ... with distinct replicas"};
  }
  return {};
}

CreateTopicRequest to_internal(const kafka::CreatableTopic& topic, bool validate_only) {
  CreateTopicRequest work;
  work.name = topic.name;
  work.partitions = topic.num_partitions;
  work.replication_factor = topic.replication_factor;
  work.validate_only = validate_only;
  for (const kafka::CreatableReplicaAssignment& assignment : topic.assignments) {
    auto& [partition, nodes] = work.assignments.emplace_back();
    partition = assignment.partition_index.value;
    for (const NodeId node : assignment.broker_ids) nodes.push_back(node.value);
  }
  for (const kafka::CreatableTopicConfig& config : topic.configs) {
    auto& [name, value] = work.settings.emplace_back();
    name = config.name;
    if (config.value) value.emplace(*config.value);
  }
  return work;
}

/// If a request creates more topics, the reply leaves out their settings, which take 2 KB per topic.
constexpr std::size_t kMostWithSettings = 1000;

void fill_in(kafka::CreatedTopic& entry, const CreateTopicResult& result, bool with_settings, const KafkaCall& call) {
  if (result.error) {
    entry.error_code = call.code(*result.error);
    entry.error_message = result.error->message;
    return;
  }
  entry.topic_id = result.topic.id;
  if (!call.allows({Resource::topic, Operation::describe_configs}, entry.name)) {
    entry.topic_config_error_code = ErrorCode::topic_authorization_failed;
    return;
  }
  entry.num_partitions = result.partitions;
  entry.replication_factor = result.topic.replication_factor;
  if (!with_settings) return;
  for (TopicSettingText& setting : describe_topic_settings(result.topic.settings)) {
    kafka::CreatedTopicConfig& config = entry.configs->emplace_back();
    config.name = std::move(setting.name);
    config.value = std::move(setting.value);
    const auto source = !setting.is_default ? kafka::ConfigSource::topic
                        : setting.built_in  ? kafka::ConfigSource::dynamic_default_broker
                                            : kafka::ConfigSource::default_value;
    config.config_source = static_cast<std::int8_t>(source);
  }
}

std::vector<TopicRef> topics_to_delete(const kafka::DeleteTopicsRequest& request) {
  std::vector<TopicRef> topics;
  topics.reserve(request.topic_names.size() + request.topics.size());
  for (const std::string_view name : request.topic_names) topics.push_back({std::string(name), {}});
  for (const kafka::DeleteTopicState& state : request.topics)
    topics.push_back({state.name ? std::string(*state.name) : std::string(), state.topic_id});
  return topics;
}

/// The error of each topic in one request, if any. nullopt: the topic was named before, and has its entry there.
std::vector<std::optional<Refusal>> refusals_of(const std::vector<TopicRef>& topics, const ClusterView& cluster) {
  using Key = std::pair<std::string_view, TopicId>;
  std::map<Key, std::size_t> named;
  std::vector<Key> keys;
  keys.reserve(topics.size());
  for (const TopicRef& topic : topics) {
    Key key{topic.name, topic.id};
    // A known topic has its name as the key, because a request may name the same topic by name and by id.
    if (const TopicInfo* known = topic.name.empty() ? cluster.find(topic.id) : nullptr) key = {known->name, {}};
    ++named[key];
    keys.push_back(key);
  }
  std::vector<std::optional<Refusal>> refusals(topics.size());
  for (std::size_t i = 0; i < topics.size(); ++i) {
    const std::size_t times = std::exchange(named[keys[i]], 0);
    if (topics[i].name.empty() == topics[i].id.is_zero())
      refusals[i] = {ErrorCode::invalid_request, "a topic is named either by its name or by its id"};
    else if (times > 1)
      refusals[i] = {ErrorCode::invalid_request, "the request names this topic twice"};
    else if (times == 1)
      refusals[i].emplace();
  }
  return refusals;
}

}  // namespace

void handle_create_topics(CallPtr call) {
  const auto request = call->decode<kafka::CreateTopicsRequest>();
  if (!request) return;
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  std::map<std::string_view, std::size_t> named;
  for (const kafka::CreatableTopic& topic : request->topics) ++named[topic.name];
  kafka::CreateTopicsResponse response;
  std::vector<CreateTopicRequest> work;
  for (const kafka::CreatableTopic& topic : request->topics) {
    const std::size_t times = std::exchange(named[topic.name], 0);
    if (times == 0) continue;  // the topic was named before, and has its entry there
    kafka::CreatedTopic& entry = response.topics.emplace_back();
    entry.name = topic.name;
    entry.configs.emplace();
    Refusal refusal = refusal_of(topic, times > 1);
    if (refusal.code == ErrorCode::none) {
      work.push_back(to_internal(topic, request->validate_only));
    } else {
      entry.error_code = refusal.code;
      entry.error_message = std::move(refusal.message);
    }
  }
  if (work.empty()) return call->reply(response);
  const Millis timeout = call->change_wait(request->timeout_ms);
  broker.topics().create_topics(
      caller, std::move(work), timeout,
      [call = std::move(call), response = std::move(response)](std::vector<CreateTopicResult> results) mutable {
        std::size_t next = 0;
        for (kafka::CreatedTopic& entry : response.topics) {
          if (entry.error_code != ErrorCode::none) continue;
          CHECK(next < results.size(), "one result a topic");
          fill_in(entry, results[next++], results.size() <= kMostWithSettings, *call);
        }
        call->reply(response);
      });
}

void handle_delete_topics(CallPtr call) {
  const auto request = call->decode<kafka::DeleteTopicsRequest>();
  if (!request) return;
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  kafka::DeleteTopicsResponse response;
  std::vector<TopicRef> work;
  std::vector<TopicRef> topics = topics_to_delete(*request);
  std::vector<std::optional<Refusal>> refusals = refusals_of(topics, call->cluster());
  for (std::size_t i = 0; i < topics.size(); ++i) {
    if (!refusals[i]) continue;
    kafka::DeletableTopicResult& entry = response.responses.emplace_back();
    if (!topics[i].name.empty()) entry.name = topics[i].name;
    entry.topic_id = topics[i].id;
    if (refusals[i]->code == ErrorCode::none) {
      work.push_back(std::move(topics[i]));
    } else {
      entry.error_code = refusals[i]->code;
      entry.error_message = std::move(refusals[i]->message);
    }
  }
  if (work.empty()) return call->reply(response);
  const Millis timeout = call->change_wait(request->timeout_ms);
  broker.topics().delete_topics(
      caller, std::move(work), timeout,
      [call = std::move(call), response = std::move(response)](std::vector<DeleteTopicResult> results) mutable {
        std::size_t next = 0;
        for (kafka::DeletableTopicResult& entry : response.responses) {
          if (entry.error_code != ErrorCode::none) continue;
          CHECK(next < results.size(), "one result a topic");
          DeleteTopicResult& result = results[next++];
          if (result.error) {
            const TopicInfo* const known = entry.name ? nullptr : call->cluster().find(entry.topic_id);
            if (known && result.error->code == Errc::topic_unauthorized && call->allows(kDescribeTopic, known->name))
              entry.name = known->name;
            entry.error_code = call->code(*result.error);
            entry.error_message = result.error->message;
          } else {
            if (call->allows(kDescribeTopic, result.name)) entry.name = std::move(result.name);
            entry.topic_id = result.id;
          }
        }
        call->reply(response);
      });
}

}  // namespace sluice::broker
