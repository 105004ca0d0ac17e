#include "broker/app/settings/node_settings.h"

#include <fmt/format.h>

#include <array>

namespace sluice::broker {
namespace {

struct Alias {
  std::string_view kafka, ours;
  SettingType type;
};
/// Kafka's name for one of Sluice's settings.
constexpr std::array kAliases{
    Alias{"auto.create.topics.enable", "topics.auto_create", SettingType::boolean},
    Alias{"broker.rack", "cluster.zone", SettingType::text},
    Alias{"connections.max.idle.ms", "kafka.idle_timeout_ms", SettingType::int64},
    Alias{"group.consumer.session.timeout.ms", "groups.session_timeout_ms", SettingType::int32},
    Alias{"group.initial.rebalance.delay.ms", "groups.initial_delay_ms", SettingType::int32},
    Alias{"group.max.session.timeout.ms", "groups.max_session_timeout_ms", SettingType::int32},
    Alias{"group.min.session.timeout.ms", "groups.min_session_timeout_ms", SettingType::int32},
    Alias{"log.dir", "data_dir", SettingType::text},
    Alias{"log.dirs", "data_dir", SettingType::list},
    Alias{"log.retention.check.interval.ms", "log.retention_check_ms", SettingType::int64},
    Alias{"max.connections", "kafka.max_connections", SettingType::int32},
    Alias{"num.partitions", "topics.default_partitions", SettingType::int32},
    Alias{"producer.id.expiration.ms", "log.producer_expiry_ms", SettingType::int32},
    Alias{"socket.request.max.bytes", "kafka.max_request_bytes", SettingType::int32},
    Alias{"transaction.max.timeout.ms", "transactions.max_timeout_ms", SettingType::int32},
    Alias{"transactional.id.expiration.ms", "transactions.id_expiry_ms", SettingType::int64},
};

/// Settings that Kafka's tools ask for by name and that nobody can change here, with their
/// true values. The listener reports advertised.listeners, because it knows the address.
struct Fixed {
  std::string_view name, value;
  SettingType type;
  std::string_view help;
};
constexpr std::string_view kGroupsTopicHelp =
    "The topic in which consumer groups keep their positions is always like this.";
constexpr std::string_view kOneNode = "Kept for Kafka's tools: the cluster has one node.";
constexpr std::string_view kNoSecurity =
    "Kept for Kafka's tools: TLS and logins are always available, and `sluice auth status` shows what is required.";
constexpr std::string_view kAllSynced = "Kept for Kafka's tools: records are synced before they are acknowledged.";
constexpr std::string_view kTransactionsTopicHelp =
    "The topic of the transactions' state has 50 partitions, and is replicated like all others.";
constexpr std::array kFixed{
    Fixed{"authorizer.class.name", "", SettingType::text, kNoSecurity},
    Fixed{"auto.leader.rebalance.enable", "false", SettingType::boolean, kOneNode},
    Fixed{"default.replication.factor", "1", SettingType::int32, "Replicas of a topic that asks for no number."},
    Fixed{"delete.topic.enable", "true", SettingType::boolean, "Whether topics can be deleted."},
    Fixed{"inter.broker.listener.name", "PLAINTEXT", SettingType::text, kOneNode},
    Fixed{"inter.broker.protocol.version", "3.9-IV0", SettingType::text,
          "The version of Kafka whose requests are served, as far as there is what they ask for."},
    Fixed{"listener.security.protocol.map", "PLAINTEXT:PLAINTEXT", SettingType::text, kNoSecurity},
    Fixed{"log.cleaner.backoff.ms", "1000", SettingType::int64, "How often a shard looks for partitions to compact."},
    Fixed{"log.cleaner.enable", "true", SettingType::boolean,
          "Whether topics with cleanup.policy=compact are compacted."},
    Fixed{"log.flush.interval.messages", "1", SettingType::int64, kAllSynced},
    Fixed{"log.flush.interval.ms", "0", SettingType::int64, kAllSynced},
    Fixed{"log.message.format.version", "3.0-IV1", SettingType::text,
          "Kept for the tools of Kafka before 4.0: batches have the format of 0.11 and later."},
    Fixed{"log.retention.hours", "168", SettingType::int32, "As log.retention.ms, which holds."},
    Fixed{"log.roll.hours", "168", SettingType::int32, "As log.roll.ms, which holds."},
    Fixed{"metric.reporters", "", SettingType::list, "Metrics are served by HTTP: see metrics.listen."},
    Fixed{"num.recovery.threads.per.data.dir", "1", SettingType::int32, "Each shard reads what is its own at a start."},
    Fixed{"offsets.topic.num.partitions", "50", SettingType::int32, kGroupsTopicHelp},
    Fixed{"offsets.topic.replication.factor", "1", SettingType::int32, kGroupsTopicHelp},
    Fixed{"process.roles", "broker,controller", SettingType::list, kOneNode},
    Fixed{"replica.lag.time.max.ms", "30000", SettingType::int64, kOneNode},
    Fixed{"sasl.enabled.mechanisms", "", SettingType::list, kNoSecurity},
    Fixed{"security.inter.broker.protocol", "PLAINTEXT", SettingType::text, kNoSecurity},
    Fixed{"ssl.client.auth", "none", SettingType::text, kNoSecurity},
    Fixed{"super.users", "", SettingType::text, kNoSecurity},
    Fixed{"transaction.partition.verification.enable", "true", SettingType::boolean,
          "A partition asks the coordinator before it opens a transaction."},
    Fixed{"transaction.state.log.min.isr", "1", SettingType::int32, kTransactionsTopicHelp},
    Fixed{"transaction.state.log.num.partitions", "50", SettingType::int32, kTransactionsTopicHelp},
    Fixed{"transaction.state.log.replication.factor", "1", SettingType::int32, kTransactionsTopicHelp},
    Fixed{"transaction.two.phase.commit.enable", "false", SettingType::boolean, "Every transaction has a timeout."},
    Fixed{"unclean.leader.election.enable", "false", SettingType::boolean, kOneNode},
};

NodeSetting fixed(std::string_view name, std::string value, SettingType type, std::string_view help) {
  return {std::string(name), value, value, true, type, std::string(help), {}};
}

}  // namespace

std::vector<NodeSetting> describe_node_settings(const Settings& settings, const NodeIdentity& identity) {
  std::vector<NodeSetting> all;
  const std::vector<SettingText> ours = list_settings(settings);
  for (const SettingText& own : ours)
    all.push_back({own.name, own.value, own.default_value, own.value == own.default_value, own.type, own.help, {}});
  for (const Alias& alias : kAliases)
    for (const SettingText& own : ours)
      if (own.name == alias.ours)
        all.push_back({std::string(alias.kafka), own.value, own.default_value, own.value == own.default_value,
                       alias.type, own.help, own.name});
  all.push_back(fixed("broker.id", fmt::format("{}", identity.node.value), SettingType::int32, "The node's id."));
  all.push_back(fixed("node.id", fmt::format("{}", identity.node.value), SettingType::int32, "The node's id."));
  all.push_back(fixed("log.cleaner.threads", fmt::format("{}", identity.shards), SettingType::int32,
                      "Each shard compacts its own partitions."));
  constexpr std::int64_t kMinute = 60'000;
  all.push_back(fixed("offsets.retention.minutes", fmt::format("{}", settings.groups_offsets_retention_ms / kMinute),
                      SettingType::int32, "As groups.offsets_retention_ms, which holds."));
  for (const Fixed& one : kFixed) all.push_back(fixed(one.name, std::string(one.value), one.type, one.help));
  return all;
}

}  // namespace sluice::broker
