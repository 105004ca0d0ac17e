// DescribeConfigs, AlterConfigs, IncrementalAlterConfigs: the
// settings of topics, and those of the node, which can only be read.
#include "protocol/kafka/configs.h"

#include <algorithm>
#include <map>
#include <set>

#include "broker/api/topic_api.h"
#include "broker/kafka/handlers.h"
#include "broker/net/address.h"

namespace sluice::broker {

namespace {

using kafka::ConfigOperation;
using kafka::ConfigResource;
using kafka::ConfigSource;
using kafka::ErrorCode;

/// A larger request closes the connection, because replies are many times larger than their requests.
constexpr std::size_t kMostResources = 100'000;
/// A resource's settings count as this many list elements, or as this many partitions in a Metadata reply.
constexpr std::size_t kSettingsCount = 32;

using ResourceKey = std::pair<ConfigResource, std::string_view>;
/// The number of times that a request names each resource.
using ResourceCounts = std::map<ResourceKey, std::size_t>;
template <class Resource>
ResourceCounts count_resources(const std::vector<Resource>& resources) {
  ResourceCounts counts;
  for (const Resource& resource : resources) ++counts[{resource.resource_type, resource.resource_name}];
  return counts;
}

template <class Resource>
bool is_repeated(const ResourceCounts& counts, const Resource& resource) {
  return counts.at({resource.resource_type, resource.resource_name}) > 1;
}
Refusal repeated() { return {ErrorCode::invalid_request, "the request names this resource twice"}; }
Refusal unknown_type() { return {ErrorCode::invalid_request, "settings are those of topics (2) and brokers (4)"}; }

template <class Resource>
Refusal refusal_of_right(const KafkaCall& call, const Resource& resource, Operation operation) {
  switch (resource.resource_type) {
    case ConfigResource::topic:
      return refusal_without(call, {sluice::Resource::topic, operation}, resource.resource_name);
    case ConfigResource::group:
      return refusal_without(call, {sluice::Resource::group, operation}, resource.resource_name);
    default: return refusal_without(call, {sluice::Resource::cluster, operation}, kClusterName);
  }
}

// ---- DescribeConfigs ----

/// Kafka's numbers for the types of values.
std::int8_t config_type(SettingType type) {
  switch (type) {
    case SettingType::boolean: return 1;
    case SettingType::text: return 2;
    case SettingType::int32: return 3;
    case SettingType::int64: return 5;
    case SettingType::list: return 7;
  }
  return 0;
}

/// One setting, in the same form for every resource.
struct Described {
  std::string_view name, value, default_value, help;
  SettingType type = SettingType::text;
  bool is_default = true;
  std::string_view also_named;  ///< the name under which it is set, if that is not `name`
};

class Describer {
 public:
  explicit Describer(const kafka::DescribeConfigsRequest& request) : request_(request) {}

  bool wanted(const kafka::DescribeConfigsResource& resource, std::string_view name) const {
    if (!resource.configuration_keys || resource.configuration_keys->empty()) return true;
    const auto& keys = *resource.configuration_keys;
    return std::find(keys.begin(), keys.end(), name) != keys.end();
  }
  /// `set_as` is the source of a value that is not the default.
  kafka::DescribedConfig describe(const Described& setting, ConfigSource set_as, bool read_only) const {
    kafka::DescribedConfig config;
    config.name = setting.name;
    config.value = setting.value;
    config.read_only = read_only;
    config.is_default = setting.is_default;
    config.config_source = setting.is_default ? ConfigSource::default_value : set_as;
    config.config_type = config_type(setting.type);
    if (request_.include_documentation) config.documentation = setting.help;
    if (!request_.include_synonyms) return config;
    const std::string_view set_by = setting.also_named.empty() ? setting.name : setting.also_named;
    if (!setting.is_default) config.synonyms.push_back({std::string(set_by), std::string(setting.value), set_as});
    config.synonyms.push_back({std::string(set_by), std::string(setting.default_value), ConfigSource::default_value});
    return config;
  }

 private:
  const kafka::DescribeConfigsRequest& request_;
};

Refusal describe_topic(const KafkaCall& call, const Describer& describer,
                       const kafka::DescribeConfigsResource& resource, std::vector<kafka::DescribedConfig>& configs) {
  const TopicInfo* const topic = call.cluster().find(resource.resource_name);
  if (topic == nullptr || topic->phase == TopicPhase::deleting) {
    if (auto legal = check_topic_name(resource.resource_name); !legal)
      return {ErrorCode::invalid_topic, legal.error().message};
    return {ErrorCode::unknown_topic_or_partition, "there is no such topic"};
  }
  for (const TopicSettingText& setting : describe_topic_settings(topic->settings)) {
    if (!describer.wanted(resource, setting.name)) continue;
    configs.push_back(describer.describe(
        {setting.name, setting.value, setting.default_value, setting.help, setting.type, setting.is_default, {}},
        ConfigSource::topic, false));
  }
  return {};
}

/// Some of Kafka's settings describe what three nodes do.
std::optional<std::string_view> value_in_cluster(std::string_view name, const ClusterView& cluster) {
  if (cluster.member_count() < kMostVoters) return std::nullopt;
  if (name == "auto.leader.rebalance.enable") return "true";
  return name.ends_with(".replication.factor") ? std::optional("3") : std::nullopt;
}

/// Tools read these settings to learn whether a broker has logins and ACLs.
std::string_view value_with_access(const NodeSetting& setting, const AuthView& auth) {
  if (!auth.written()) return setting.value;
  if (setting.name == "authorizer.class.name") return "sluice";
  if (setting.name == "sasl.enabled.mechanisms") return "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN,OAUTHBEARER";
  if (setting.name == "listener.security.protocol.map") return "PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL";
  return setting.value;
}

Refusal describe_node(const KafkaCall& call, const Describer& describer, const kafka::DescribeConfigsResource& resource,
                      std::vector<kafka::DescribedConfig>& configs) {
  // The empty name means settings for all brokers that can change while they run. There are none.
  if (resource.resource_name.empty()) return {};
  // Only one spelling is accepted. Replies are far larger than requests, and a resource that is named twice is refused.
  const std::string self = std::to_string(call.broker().self().value);
  if (resource.resource_name != self)
    return {ErrorCode::invalid_request, "a broker describes its own settings: this is broker " + self};
  for (const NodeSetting& setting : call.broker().node_settings()) {
    if (!describer.wanted(resource, setting.name)) continue;
    const std::string_view value = value_in_cluster(setting.name, call.cluster())
                                       .value_or(value_with_access(setting, call.broker().access().view()));
    configs.push_back(describer.describe({setting.name, value, setting.default_value, setting.help, setting.type,
                                          setting.is_default, setting.also_named},
                                         ConfigSource::static_broker, true));
  }
  // The node's address is known only after it listens.
  const auto node = call.cluster().nodes().find(call.broker().self());
  if (node == call.cluster().nodes().end()) return {};
  const std::string address = (call.broker().access().view().policy().login ? "SASL_SSL://" : "PLAINTEXT://") +
                              host_port_text(node->second.kafka_host, node->second.kafka_port);
  for (const std::string_view name : {"advertised.listeners", "listeners"})
    if (describer.wanted(resource, name))
      configs.push_back(
          describer.describe({name, address, address, "Where clients of Kafka's protocol reach this node.",
                              SettingType::text, true, "kafka.advertise"},
                             ConfigSource::static_broker, true));
  return {};
}

// ---- AlterConfigs, IncrementalAlterConfigs ----

TopicSettingChange to_internal(const kafka::AlterableConfig& config) {
  TopicSettingChange change;
  change.name = config.name;
  if (config.value) change.value.emplace(*config.value);
  return change;
}
TopicSettingChange to_internal(const kafka::IncrementalAlterableConfig& config) {
  using Operation = TopicSettingChange::Operation;
  TopicSettingChange change;
  change.name = config.name;
  if (config.value) change.value.emplace(*config.value);
  switch (config.config_operation) {
    case ConfigOperation::set: break;
    case ConfigOperation::remove: change.operation = Operation::remove; break;
    case ConfigOperation::append: change.operation = Operation::append; break;
    case ConfigOperation::subtract: change.operation = Operation::subtract; break;
  }
  return change;
}

bool is_known_operation(const kafka::AlterableConfig&) { return true; }
bool is_known_operation(const kafka::IncrementalAlterableConfig& config) {
  return config.config_operation >= ConfigOperation::set && config.config_operation <= ConfigOperation::subtract;
}

bool is_deletion(const kafka::AlterableConfig&) { return false; }
bool is_deletion(const kafka::IncrementalAlterableConfig& config) {
  return config.config_operation == ConfigOperation::remove;
}

/// Whether topics have such a setting. In Kafka it is no mistake to delete a setting that does not exist.
bool is_known_setting(std::string_view name) {
  TopicSettings any;
  return set_topic_setting(any, name, std::nullopt).has_value();
}

/// The errors that do not depend on which topics exist.
template <class Resource>
Refusal refusal_of(const Resource& resource, bool is_repeated) {
  if (is_repeated) return repeated();
  if (resource.resource_type == ConfigResource::broker)
    return {ErrorCode::invalid_request,
            "a broker's settings can't be altered while it runs. `sluiced --help` lists those that a start takes; the "
            "others are fixed, and topics may have their own"};
  if (resource.resource_type != ConfigResource::topic) return unknown_type();
  if (resource.resource_name.empty()) return {ErrorCode::invalid_request, "settings are altered topic by topic"};
  std::set<std::string_view> names;
  for (const auto& config : resource.configs) {
    if (!names.insert(config.name).second)
      return {ErrorCode::invalid_request, "the request names '" + std::string(config.name) + "' twice"};
    if (!is_known_operation(config))
      return {ErrorCode::invalid_request, "an operation is 0 (set), 1 (delete), 2 (append) or 3 (subtract)"};
    if (!config.value && !is_deletion(config))
      return {ErrorCode::invalid_request, "the request gives '" + std::string(config.name) + "' no value"};
  }
  if (auto legal = check_topic_name(resource.resource_name); !legal)
    return {ErrorCode::invalid_topic, legal.error().message};
  return {};
}

template <class Request, class Response>
void alter(CallPtr call, bool replace) {
  const auto request = call->decode<Request>();
  if (!request) return;
  if (request->resources.size() > kMostResources) return call->refuse("it names too many resources");
  const ResourceCounts counts = count_resources(request->resources);
  Response response;
  std::vector<AlterTopicRequest> work;
  for (const auto& resource : request->resources) {
    kafka::AlterConfigsResourceResponse& entry = response.responses.emplace_back();
    entry.resource_type = resource.resource_type;
    entry.resource_name = resource.resource_name;
    Refusal refusal = refusal_of_right(*call, resource, Operation::alter_configs);
    if (refusal.code == ErrorCode::none) refusal = refusal_of(resource, is_repeated(counts, resource));
    if (refusal.code != ErrorCode::none) {
      entry.error_code = refusal.code;
      entry.error_message = std::move(refusal.message);
      continue;
    }
    AlterTopicRequest& topic = work.emplace_back();
    topic.name = resource.resource_name;
    topic.replace = replace;
    topic.validate_only = request->validate_only;
    for (const auto& config : resource.configs)
      if (!is_deletion(config) || is_known_setting(config.name)) topic.changes.push_back(to_internal(config));
  }
  if (work.empty()) return call->reply(response);
  const Millis timeout = call->settings().alter_timeout;
  BrokerApi& broker = call->broker();
  const CallerPtr caller = call->caller();
  broker.topics().alter_topics(
      caller, std::move(work), timeout,
      [call = std::move(call), response = std::move(response)](std::vector<Result<void>> results) mutable {
        std::size_t next = 0;
        for (kafka::AlterConfigsResourceResponse& entry : response.responses) {
          if (entry.error_code != ErrorCode::none) continue;
          CHECK(next < results.size(), "one result a topic");
          const Result<void>& result = results[next++];
          if (result) continue;
          entry.error_code = call->code(result.error());
          entry.error_message = result.error().message;
        }
        call->reply(response);
      });
}

}  // namespace

void handle_describe_configs(CallPtr call) {
  const auto request = call->decode<kafka::DescribeConfigsRequest>();
  if (!request) return;
  if (request->resources.size() > kMostResources) return call->refuse("it names too many resources");
  if (call->offloaded(kSettingsCount * request->resources.size())) return;
  const Describer describer(*request);
  const ResourceCounts counts = count_resources(request->resources);
  kafka::DescribeConfigsResponse response;
  for (const kafka::DescribeConfigsResource& resource : request->resources) {
    kafka::DescribeConfigsResult& entry = response.results.emplace_back();
    entry.resource_type = resource.resource_type;
    entry.resource_name = resource.resource_name;
    Refusal refusal = refusal_of_right(*call, resource, Operation::describe_configs);
    if (refusal.code == ErrorCode::none)
      refusal =
          is_repeated(counts, resource)                      ? repeated()
          : resource.resource_type == ConfigResource::topic  ? describe_topic(*call, describer, resource, entry.configs)
          : resource.resource_type == ConfigResource::broker ? describe_node(*call, describer, resource, entry.configs)
                                                             : unknown_type();
    entry.error_code = refusal.code;
    if (refusal.code != ErrorCode::none) entry.error_message = refusal.message;
  }
  call->reply(response);
}

void handle_alter_configs(CallPtr call) {
  alter<kafka::AlterConfigsRequest, kafka::AlterConfigsResponse>(std::move(call), true);
}

void handle_incremental_alter_configs(CallPtr call) {
  alter<kafka::IncrementalAlterConfigsRequest, kafka::IncrementalAlterConfigsResponse>(std::move(call), false);
}

}  // namespace sluice::broker
