// ElectLeaders, AlterPartitionReassignments and ListPartitionReassignments, which move leaders and
// replicas between nodes. Partitions move only with their Raft groups, and groups move by themselves.
#include <algorithm>

#include "broker/kafka/handlers.h"
#include "protocol/kafka/elect_leaders.h"
#include "protocol/kafka/reassignments.h"

namespace sluice::broker {

namespace {

using kafka::ErrorCode;

bool is_there(const KafkaCall& call, std::string_view topic, PartitionIndex partition) {
  const TopicInfo* const info = call.cluster().find(topic);
  return info != nullptr && info->phase != TopicPhase::deleting && partition.value >= 0 &&
         static_cast<std::size_t>(partition.value) < info->partitions.size();
}
Refusal unknown_partition() { return {ErrorCode::unknown_topic_or_partition, "there is no such partition"}; }

RaftGroupId raft_group_of(const KafkaCall& call, std::string_view topic, PartitionIndex partition) {
  return call.cluster().find(topic)->partitions[static_cast<std::size_t>(partition.value)].group;
}

Refusal elect(const KafkaCall& call, std::string_view topic, PartitionIndex partition, bool preferred) {
  if (!is_there(call, topic, partition)) return unknown_partition();
  const RaftGroupId group = raft_group_of(call, topic, partition);
  const std::vector<NodeId> replicas = call.cluster().listed_replicas(group, call.broker().self()).all;
  if (replicas.size() == 1) return {ErrorCode::election_not_needed, "its only replica leads"};
  if (!preferred || call.cluster().leadership(group).leader == replicas.front())
    return {ErrorCode::election_not_needed, "its replicas elect their leader by themselves"};
  return {ErrorCode::preferred_leader_not_available,
          fmt::format("node {} leads again when it has been in sync for 30 seconds, and is not drained",
                      replicas.front().value)};
}

Refusal reassign(const KafkaCall& call, std::string_view topic, const kafka::ReassignablePartition& partition) {
  if (!is_there(call, topic, partition.partition_index)) return unknown_partition();
  if (!partition.replicas) return {ErrorCode::no_reassignment_in_progress, "its replicas are not being moved"};
  const std::vector<NodeId> replicas =
      call.cluster().listed_replicas(raft_group_of(call, topic, partition.partition_index), call.broker().self()).all;
  if (std::ranges::is_permutation(*partition.replicas, replicas)) return {};
  if (replicas.size() > 1)
    return {ErrorCode::invalid_replica_assignment,
            "a partition moves only with its Raft group: `sluice node drain` moves leaders, and `sluice node remove` "
            "moves replicas"};
  return {ErrorCode::invalid_replica_assignment,
          fmt::format("a partition has one replica here, on node {}", call.broker().self().value)};
}

/// Answers the call if the caller lacks this right on the cluster.
bool refuses_all(KafkaCall& call, Operation operation, auto& response) {
  Refusal refusal = refusal_without(call, {Resource::cluster, operation}, kClusterName);
  if (refusal.code == ErrorCode::none) return false;
  response.error_code = refusal.code;
  response.error_message = std::move(refusal.message);
  call.reply(response);
  return true;
}

}  // namespace

void handle_elect_leaders(CallPtr call) {
  const auto request = call->decode<kafka::ElectLeadersRequest>();
  if (!request) return;
  kafka::ElectLeadersResponse response;
  response.error_code = refusal_without(*call, {Resource::cluster, Operation::alter}, kClusterName).code;
  // If a request asks for all partitions, Kafka names only those that needed an election.
  if (!request->topic_partitions) return call->reply(response);
  for (const kafka::ElectLeadersTopic& topic : *request->topic_partitions) {
    kafka::ElectLeadersResult& to = response.replica_election_results.emplace_back();
    to.topic = topic.topic;
    for (const PartitionIndex partition : topic.partitions) {
      const Refusal refusal = response.error_code != ErrorCode::none
                                  ? Refusal{response.error_code, "not allowed"}
                                  : elect(*call, topic.topic, partition, request->election_type == 0);
      to.partition_result.push_back({partition, refusal.code, refusal.message});
    }
  }
  call->reply(response);
}

void handle_alter_partition_reassignments(CallPtr call) {
  const auto request = call->decode<kafka::AlterPartitionReassignmentsRequest>();
  if (!request) return;
  kafka::AlterPartitionReassignmentsResponse response;
  if (refuses_all(*call, Operation::alter, response)) return;
  for (const kafka::ReassignableTopic& topic : request->topics) {
    kafka::ReassignedTopic& to = response.responses.emplace_back();
    to.name = topic.name;
    for (const kafka::ReassignablePartition& partition : topic.partitions) {
      const Refusal refusal = reassign(*call, topic.name, partition);
      kafka::ReassignedPartition& entry = to.partitions.emplace_back();
      entry.partition_index = partition.partition_index;
      entry.error_code = refusal.code;
      if (refusal.code != ErrorCode::none) entry.error_message = refusal.message;
    }
  }
  call->reply(response);
}

/// No reassignment is ever under way.
void handle_list_partition_reassignments(CallPtr call) {
  if (!call->decode<kafka::ListPartitionReassignmentsRequest>()) return;
  kafka::ListPartitionReassignmentsResponse response;
  if (!refuses_all(*call, Operation::describe, response)) call->reply(response);
}

}  // namespace sluice::broker
