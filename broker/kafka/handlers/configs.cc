// DescribeConfigs: the settings of topics, their defaults, share groups, the node and its log.
#include "protocol/kafka/configs.h"

#include <algorithm>
#include <cctype>

#include "broker/api/node_api.h"
#include "broker/api/queue_api.h"
#include "broker/core/queues/queue_settings.h"
#include "broker/core/topics/topic_defaults.h"
#include "broker/kafka/handlers.h"
#include "broker/kafka/handlers/config_requests.h"
#include "protocol/base/log_level.h"
#include "protocol/transport/net/address.h"

namespace sluice::broker {

namespace {

using kafka::ConfigResource;
using kafka::ConfigSource;
using kafka::ErrorCode;

/// A resource's settings count as this many list elements, or as this many partitions in a Metadata reply.
constexpr std::size_t kSettingsCount = 32;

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
  /// A setting of a topic, or its default. The cluster's default lies between the topic's value and the built-in one.
  kafka::DescribedConfig describe(std::string_view name, const TopicSettingText& setting) const {
    kafka::DescribedConfig config = describe({name,
                                              setting.value,
                                              setting.built_in.value_or(setting.default_value),
                                              setting.help,
                                              setting.type,
                                              setting.is_default,
                                              {}},
                                             ConfigSource::topic, false);
    const DefaultName* const names = setting.built_in ? find_default(name) : nullptr;
    if (names == nullptr) return config;
    if (setting.is_default) config.config_source = ConfigSource::dynamic_default_broker;
    if (request_.include_synonyms)
      config.synonyms.insert(config.synonyms.end() - 1,
                             {std::string(names->kafka), setting.default_value, ConfigSource::dynamic_default_broker});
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
    configs.push_back(describer.describe(setting.name, setting));
  }
  return {};
}

/// As in Kafka, a group that does not exist has the defaults.
Refusal describe_share_group(const KafkaCall& call, const Describer& describer,
                             const kafka::DescribeConfigsResource& resource,
                             std::vector<kafka::DescribedConfig>& configs) {
  if (resource.resource_name.empty()) return {ErrorCode::invalid_request, "settings are described group by group"};
  const Millis lease = call.broker().queues().default_lease();
  for (const TopicSettingText& one :
       describe_queue_settings(call.cluster().queues(), resource.resource_name, WorkerKind::kafka, lease))
    if (describer.wanted(resource, one.name))
      configs.push_back(
          describer.describe({one.name, one.value, one.default_value, one.help, one.type, one.is_default, {}},
                             ConfigSource::group, false));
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

/// The empty name means all brokers. It has only the defaults that were changed.
void describe_defaults(const KafkaCall& call, const Describer& describer,
                       const kafka::DescribeConfigsResource& resource, std::vector<kafka::DescribedConfig>& configs) {
  for (const TopicSettingText& setting : describe_topic_defaults(call.cluster().topic_defaults())) {
    const std::string_view name = find_default(setting.name)->kafka;
    if (!describer.wanted(resource, name) || (resource.resource_name.empty() && !setting.built_in)) continue;
    configs.push_back(describer.describe(name, setting));
    configs.back().is_default = !setting.built_in;
  }
}

void describe_logger(const KafkaCall& call, const Describer& describer, const kafka::DescribeConfigsResource& resource,
                     std::vector<kafka::DescribedConfig>& configs) {
  if (!describer.wanted(resource, kRootLogger)) return;
  std::string level;
  for (const NodeSetting& setting : call.broker().node_settings())
    if (setting.name == "log_level") level = setting.value;
  if (const auto changed = call.broker().nodes().log_level(call.broker().self()))
    level = log_level_name(changed->level);
  for (char& letter : level) letter = static_cast<char>(std::toupper(letter));
  kafka::DescribedConfig& config = configs.emplace_back();
  config.name = kRootLogger;
  config.value = level;
  config.config_source = ConfigSource::dynamic_broker_logger;
  config.config_type = config_type(SettingType::text);
}

void describe_node(const KafkaCall& call, const Describer& describer, const kafka::DescribeConfigsResource& resource,
                   std::vector<kafka::DescribedConfig>& configs) {
  for (const NodeSetting& setting : call.broker().node_settings()) {
    if (!describer.wanted(resource, setting.name)) continue;
    const std::string_view value = value_in_cluster(setting.name, call.cluster())
                                       .value_or(value_with_access(setting, call.broker().access().view()));
    configs.push_back(describer.describe({setting.name, value, setting.default_value, setting.help, setting.type,
                                          setting.is_default, setting.also_named},
                                         ConfigSource::static_broker, true));
  }
  describe_defaults(call, describer, resource, configs);
  // The node's address is known only after it listens.
  const auto node = call.cluster().nodes().find(call.broker().self());
  if (node == call.cluster().nodes().end()) return;
  const std::string address = (call.broker().access().view().policy().login ? "SASL_SSL://" : "PLAINTEXT://") +
                              host_port_text(node->second.kafka_host, node->second.kafka_port);
  for (const std::string_view name : {"advertised.listeners", "listeners"})
    if (describer.wanted(resource, name))
      configs.push_back(
          describer.describe({name, address, address, "Where clients of Kafka's protocol reach this node.",
                              SettingType::text, true, "kafka.advertise"},
                             ConfigSource::static_broker, true));
}

Refusal describe_resource(const KafkaCall& call, const Describer& describer,
                          const kafka::DescribeConfigsResource& resource,
                          std::vector<kafka::DescribedConfig>& configs) {
  if (resource.resource_type == ConfigResource::topic) return describe_topic(call, describer, resource, configs);
  if (resource.resource_type == ConfigResource::group) return describe_share_group(call, describer, resource, configs);
  const bool of_logger = resource.resource_type == ConfigResource::broker_logger;
  if (!of_logger && resource.resource_type != ConfigResource::broker) return unknown_type();
  if (!of_logger && resource.resource_name.empty()) {
    describe_defaults(call, describer, resource, configs);
    return {};
  }
  // Only one spelling is accepted. Replies are far larger than requests, and a resource that is named twice is refused.
  const std::string self = std::to_string(call.broker().self().value);
  if (resource.resource_name != self)
    return {ErrorCode::invalid_request, "a broker describes its own settings: this is broker " + self};
  (of_logger ? describe_logger : describe_node)(call, describer, resource, configs);
  return {};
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
          is_repeated(counts, resource) ? repeated() : describe_resource(*call, describer, resource, entry.configs);
    entry.error_code = refusal.code;
    if (refusal.code != ErrorCode::none) entry.error_message = refusal.message;
  }
  call->reply(response);
}

}  // namespace sluice::broker
