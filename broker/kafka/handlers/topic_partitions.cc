// DescribeTopicPartitions: topics in the order of their names, with as many partitions as
// fit on a page. The next page begins at the cursor, whatever has become of that topic.
#include <algorithm>
#include <set>

#include "broker/kafka/authorized_operations.h"
#include "broker/kafka/handlers.h"
#include "broker/kafka/leader_hints.h"
#include "broker/kafka/listed_topics.h"
#include "protocol/kafka/describe_topic_partitions.h"

namespace sluice::broker {

namespace {

using kafka::ErrorCode;

constexpr std::int32_t kMostPartitions = 2000;  // the default of Kafka's max.request.partition.size.limit

std::set<std::string_view> wanted_topics(const kafka::DescribeTopicPartitionsRequest& request, const KafkaCall& call) {
  std::set<std::string_view> names;
  for (const auto& topic : request.topics) names.insert(topic.name);
  if (request.topics.empty())
    for (const auto& [name, topic] : call.cluster().topics())
      if (is_listed_for_kafka(call, topic) && call.allows(kDescribeTopic, name)) names.insert(name);
  if (request.cursor) names.erase(names.begin(), names.lower_bound(request.cursor->topic_name));
  return names;
}

kafka::TopicPartitionDescription describe(const KafkaCall& call, const TopicInfo& topic, PartitionIndex partition) {
  kafka::TopicPartitionDescription entry;
  entry.partition_index = partition;
  entry.eligible_leader_replicas.emplace();  // Java's client does not expect null
  entry.last_known_elr.emplace();
  const kafka::LeaderIdAndEpoch leader = known_leader(call, topic, partition);
  const bool is_led = leader.leader_id.value >= 0;
  if (!is_led) entry.error_code = ErrorCode::leader_not_available;
  entry.leader_id = leader.leader_id;
  entry.leader_epoch = leader.leader_epoch;
  GroupReplicas replicas = known_replicas(call, topic, partition, is_led);
  entry.offline_replicas = offline_among(call, replicas.all);
  entry.replica_nodes = std::move(replicas.all);
  entry.isr_nodes = std::move(replicas.in_sync);
  return entry;
}

/// Adds at most `room` partitions of the topic, from `first` on. Returns the first one that is left; nullopt: none is.
std::optional<std::int32_t> add_topic(const KafkaCall& call, std::string_view name, std::int32_t first,
                                      std::size_t room, kafka::DescribeTopicPartitionsResponse& response) {
  kafka::TopicDescription& entry = response.topics.emplace_back();
  entry.name = name;
  entry.error_code = refusal_without(call, kDescribeTopic, name).code;
  if (entry.error_code != ErrorCode::none) return std::nullopt;
  const TopicInfo* const topic = call.cluster().find(name);
  if (topic == nullptr || topic->phase != TopicPhase::live) {
    const bool coming = topic != nullptr && topic->phase == TopicPhase::creating;
    entry.error_code = coming                    ? ErrorCode::leader_not_available
                       : !check_topic_name(name) ? ErrorCode::invalid_topic
                                                 : ErrorCode::unknown_topic_or_partition;
    return std::nullopt;
  }
  entry.topic_id = topic->id;
  entry.is_internal = topic->internal;
  entry.topic_authorized_operations = authorized_operations(call, Resource::topic, name);
  const auto count = static_cast<std::int32_t>(topic->partitions.size());
  const auto end = static_cast<std::int32_t>(
      std::min<std::size_t>(static_cast<std::size_t>(count), static_cast<std::size_t>(first) + room));
  for (std::int32_t i = first; i < end; ++i) entry.partitions.push_back(describe(call, *topic, PartitionIndex(i)));
  return end < count ? std::optional(end) : std::nullopt;
}

}  // namespace

void handle_describe_topic_partitions(CallPtr call) {
  const auto request = call->decode<kafka::DescribeTopicPartitionsRequest>();
  if (!request) return;
  if (call->offloaded(call->cluster().partition_count())) return;
  auto room = static_cast<std::size_t>(std::clamp(request->response_partition_limit, 1, kMostPartitions));
  kafka::DescribeTopicPartitionsResponse response;
  for (const std::string_view name : wanted_topics(*request, *call)) {
    if (room == 0) {
      response.next_cursor = kafka::TopicPartitionsCursor{std::string(name), PartitionIndex(0)};
      break;
    }
    const bool goes_on = request->cursor && request->cursor->topic_name == name;
    const std::int32_t first = goes_on ? std::max(request->cursor->partition_index.value, 0) : 0;
    const auto left = add_topic(*call, name, first, room, response);
    room -= response.topics.back().partitions.size();
    if (left) {
      response.next_cursor = kafka::TopicPartitionsCursor{std::string(name), PartitionIndex(*left)};
      break;
    }
  }
  call->reply(response);
}

}  // namespace sluice::broker
