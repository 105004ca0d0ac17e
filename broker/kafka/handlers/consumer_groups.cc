// The heartbeats and descriptions of groups whose partitions the broker assigns: consumer groups (KIP-848) and share
// groups (KIP-932).
#include "broker/api/group_api.h"
#include "broker/api/queue_api.h"
#include "broker/kafka/authorized_operations.h"
#include "broker/kafka/client_host.h"
#include "broker/kafka/handlers.h"
#include "protocol/kafka/consumer_group_describe.h"
#include "protocol/kafka/consumer_group_heartbeat.h"
#include "protocol/kafka/share_groups.h"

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

void describe_member(const ConsumerGroupDescription::Member& member, auto& entry) {
  entry.member_id = member.name.member;
  entry.rack_id = member.rack;
  entry.member_epoch = member.epoch;
  entry.client_id = member.client_id;
  entry.client_host = member.client_host;
  entry.subscribed_topic_names = member.topics;
  entry.assignment = by_topic(member.assigned);
  if constexpr (std::is_same_v<decltype(entry), kafka::DescribedConsumer&>) {
    entry.instance_id = member.name.instance;
    if (!member.expression.empty()) entry.subscribed_topic_regex = member.expression;
    entry.target_assignment = by_topic(member.target);
    entry.member_type = member.classic ? 0 : 1;
  }
}

/// The fields that both kinds of heartbeats have.
ConsumerBeat beat_of(const auto& request, const KafkaCall& call) {
  ConsumerBeat beat;
  beat.name.member = request.member_id;
  beat.epoch = request.member_epoch;
  beat.rack = owned_text(request.rack_id);
  beat.client_id = call.client_id();
  beat.client_host = host_of(call.caller()->address);
  beat.connection = ConnectionWatch(call.caller()->connection);
  beat.reconnects = false;
  if (const auto& topics = request.subscribed_topic_names) beat.topics.emplace(topics->begin(), topics->end());
  return beat;
}

template <class Response>
auto answer_to_beat(CallPtr call) {
  return [call = std::move(call)](const ConsumerBeatReply& reply) {
    Response response;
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
  };
}

template <class Response>
auto answer_with_members(CallPtr call, bool with_operations) {
  return [call = std::move(call), with_operations](const std::vector<ConsumerGroupDescription>& descriptions) {
    Response response;
    for (const ConsumerGroupDescription& group : descriptions) {
      auto& entry = response.groups.emplace_back();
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
      for (const auto& member : group.members) describe_member(member, entry.members.emplace_back());
      if (with_operations) entry.authorized_operations = authorized_operations(*call, Resource::group, group.group);
    }
    call->reply(response);
  };
}

}  // namespace

void handle_consumer_group_heartbeat(CallPtr call) {
  const auto request = call->decode<kafka::ConsumerGroupHeartbeatRequest>();
  if (!request) return;
  ConsumerBeat beat = beat_of(*request, *call);
  beat.name.instance = owned_text(request->instance_id);
  beat.rebalance_timeout = Millis(request->rebalance_timeout_ms);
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
              answer_to_beat<kafka::ConsumerGroupHeartbeatResponse>(std::move(call)));
}

void handle_share_group_heartbeat(CallPtr call) {
  const auto request = call->decode<kafka::ShareGroupHeartbeatRequest>();
  if (!request) return;
  ConsumerBeat beat = beat_of(*request, *call);
  QueueApi& queues = call->broker().queues();
  const CallerPtr caller = call->caller();
  queues.beat(caller, std::string(request->group_id), std::move(beat),
              answer_to_beat<kafka::ShareGroupHeartbeatResponse>(std::move(call)));
}

void handle_consumer_group_describe(CallPtr call) {
  const auto request = call->decode<kafka::ConsumerGroupDescribeRequest>();
  if (!request) return;
  GroupApi& groups = call->broker().groups();
  const CallerPtr caller = call->caller();
  groups.describe_consumers(caller, {request->group_ids.begin(), request->group_ids.end()},
                            answer_with_members<kafka::ConsumerGroupDescribeResponse>(
                                std::move(call), request->include_authorized_operations));
}

void handle_share_group_describe(CallPtr call) {
  const auto request = call->decode<kafka::ShareGroupDescribeRequest>();
  if (!request) return;
  QueueApi& queues = call->broker().queues();
  const CallerPtr caller = call->caller();
  queues.describe_members(
      caller, {request->group_ids.begin(), request->group_ids.end()},
      answer_with_members<kafka::ShareGroupDescribeResponse>(std::move(call), request->include_authorized_operations));
}

}  // namespace sluice::broker
