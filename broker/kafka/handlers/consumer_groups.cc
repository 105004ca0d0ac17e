// ConsumerGroupHeartbeat and ConsumerGroupDescribe: groups whose partitions the broker assigns (KIP-848).
#include "broker/api/group_api.h"
#include "broker/kafka/authorized_operations.h"
#include "broker/kafka/client_host.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/consumer_group_describe.h"
#include "protocol/kafka/consumer_group_heartbeat.h"

namespace sluice::broker {
namespace {

using kafka::ErrorCode;

std::optional<std::string> owned_text(const std::optional<std::string_view>& text) {
  return text ? std::optional<std::string>(*text) : std::nullopt;
}

kafka::HeartbeatAssignment by_topic(const std::vector<PartitionId>& partitions) {
  kafka::HeartbeatAssignment assignment;
  for (const PartitionId& partition : partitions) {
    auto& topics = assignment.topic_partitions;
    if (topics.empty() || topics.back().topic_id != partition.topic) topics.push_back({partition.topic, {}});
    topics.back().partitions.push_back(partition.index);
  }
  return assignment;
}

kafka::DescribedAssignment by_topic(const NamedPartitions& partitions) {
  kafka::DescribedAssignment assignment;
  for (const NamedPartition& partition : partitions) {
    auto& topics = assignment.topic_partitions;
    if (topics.empty() || topics.back().topic_id != partition.id.topic)
      topics.push_back({partition.id.topic, partition.topic, {}});
    topics.back().partitions.push_back(partition.id.index);
  }
  return assignment;
}

kafka::DescribedConsumer describe(const ConsumerGroupDescription::Member& member) {
  kafka::DescribedConsumer entry;
  entry.member_id = member.name.member;
  entry.instance_id = member.name.instance;
  entry.rack_id = member.rack;
  entry.member_epoch = member.epoch;
  entry.client_id = member.client_id;
  entry.client_host = member.client_host;
  entry.subscribed_topic_names = member.topics;
  if (!member.expression.empty()) entry.subscribed_topic_regex = member.expression;
  entry.assignment = by_topic(member.assigned);
  entry.target_assignment = by_topic(member.target);
  entry.member_type = member.classic ? 0 : 1;
  return entry;
}

}  // namespace

void handle_consumer_group_heartbeat(CallPtr call) {
  const auto request = call->decode<kafka::ConsumerGroupHeartbeatRequest>();
  if (!request) return;
  ConsumerBeat beat;
  beat.name = {std::string(request->member_id), owned_text(request->instance_id)};
  beat.epoch = request->member_epoch;
  beat.rack = owned_text(request->rack_id);
  beat.client_id = call->client_id();
  beat.client_host = host_of(call->caller()->address);
  beat.connection = ConnectionWatch(call->caller()->connection);
  beat.reconnects = false;
  beat.rebalance_timeout = Millis(request->rebalance_timeout_ms);
  if (const auto& topics = request->subscribed_topic_names) beat.topics.emplace(topics->begin(), topics->end());
  beat.expression = owned_text(request->subscribed_topic_regex);
  beat.assignor = owned_text(request->server_assignor);
  if (request->topic_partitions) {
    beat.owned.emplace();
    for (const auto& topic : *request->topic_partitions)
      for (const PartitionIndex index : topic.partitions) beat.owned->push_back({topic.topic_id, index});
  }
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.beat(caller, std::string(request->group_id), std::move(beat),
              [call = std::move(call)](const ConsumerBeatReply& reply) {
                kafka::ConsumerGroupHeartbeatResponse response;
                if (reply.error) {
                  response.error_code = call->code(*reply.error);
                  response.error_message = reply.error->message;
                } else {
                  response.member_id = reply.member;
                  response.member_epoch = reply.epoch;
                  response.heartbeat_interval_ms = static_cast<std::int32_t>(reply.interval.count());
                  if (reply.assignment) response.assignment = by_topic(*reply.assignment);
                }
                call->reply(response);
              });
}

void handle_consumer_group_describe(CallPtr call) {
  const auto request = call->decode<kafka::ConsumerGroupDescribeRequest>();
  if (!request) return;
  std::vector<std::string> names(request->group_ids.begin(), request->group_ids.end());
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.describe_consumers(caller, std::move(names),
                            [call = std::move(call), operations = request->include_authorized_operations](
                                const std::vector<ConsumerGroupDescription>& descriptions) {
                              kafka::ConsumerGroupDescribeResponse response;
                              for (const ConsumerGroupDescription& group : descriptions) {
                                kafka::DescribedConsumerGroup& entry = response.groups.emplace_back();
                                entry.group_id = group.group;
                                if (group.error) {
                                  entry.error_code = call->code(*group.error);
                                  entry.error_message = group.error->message;
                                  continue;
                                }
                                entry.group_state = group.state;
                                entry.group_epoch = group.epoch;
                                entry.assignment_epoch = group.target_epoch;
                                entry.assignor_name = group.assignor;
                                for (const auto& member : group.members) entry.members.push_back(describe(member));
                                if (operations)
                                  entry.authorized_operations =
                                      authorized_operations(*call, Resource::group, group.group);
                              }
                              call->reply(response);
                            });
}

}  // namespace sluice::broker
