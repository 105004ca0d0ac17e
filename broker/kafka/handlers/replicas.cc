// ElectLeaders, AlterPartitionReassignments and ListPartitionReassignments, which move leaders and
// replicas between nodes. Partitions move only with their Raft groups.
#include <algorithm>
#include <map>
#include <set>

#include "broker/kafka/handlers.h"
#include "broker/kafka/listed_topics.h"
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

bool has_preferred_leader(const KafkaCall& call, RaftGroupId group) {
  const std::vector<NodeId> replicas = call.cluster().listed_replicas(group, call.broker().self()).all;
  return replicas.size() == 1 || call.cluster().leadership(group).leader == replicas.front();
}

Refusal refuse_election(const KafkaCall& call, std::string_view topic, PartitionIndex partition, bool preferred) {
  if (!is_there(call, topic, partition)) return unknown_partition();
  if (!preferred) return {ErrorCode::election_not_needed, "its replicas elect their leader by themselves"};
  if (has_preferred_leader(call, raft_group_of(call, topic, partition)))
    return {ErrorCode::election_not_needed, "its preferred replica leads"};
  return {};
}

/// If a request asks for all partitions, Kafka names only those that need an election.
std::vector<kafka::ElectLeadersResult> needed_elections(const KafkaCall& call) {
  std::vector<kafka::ElectLeadersResult> needed;
  for (const auto& [name, topic] : call.cluster().topics()) {
    if (!is_listed_for_kafka(call, topic)) continue;
    kafka::ElectLeadersResult of_topic;
    of_topic.topic = name;
    for (std::size_t nth = 0; nth < topic.partitions.size(); ++nth)
      if (!has_preferred_leader(call, topic.partitions[nth].group))
        of_topic.partition_result.push_back({PartitionIndex(static_cast<std::int32_t>(nth)), ErrorCode::none, {}});
    if (!of_topic.partition_result.empty()) needed.push_back(std::move(of_topic));
  }
  return needed;
}

/// Hands back the groups of the partitions that have no error yet, one after the other.
struct Elections {
  CallPtr call;
  kafka::ElectLeadersResponse response;
  /// Where each group's partitions are in the response.
  std::map<RaftGroupId, std::vector<std::pair<std::size_t, std::size_t>>> places = {};
};

void hold_elections(Elections elections) {
  if (elections.places.empty()) return elections.call->reply(elections.response);
  BrokerApi& broker = elections.call->broker();
  const CallerPtr caller = elections.call->caller();
  const RaftGroupId group = elections.places.begin()->first;
  broker.hand_back(caller, group, [group, elections = std::move(elections)](const Result<void>& begun) mutable {
    const auto of_group = elections.places.extract(group);
    for (const auto& [topic, nth] : of_group.mapped()) {
      if (begun) break;
      auto& entry = elections.response.replica_election_results[topic].partition_result[nth];
      entry.error_code = ErrorCode::preferred_leader_not_available;
      entry.error_message = begun.error().message;
    }
    hold_elections(std::move(elections));
  });
}

/// The move of a group, for each of its partitions. A replica is being added until it votes.
std::optional<kafka::OngoingPartition> move_of(const KafkaCall& call, RaftGroupId group) {
  const GroupRow* const row = call.cluster().group_row(group);
  if (row == nullptr || row->first) return std::nullopt;
  const GroupReplicas now = call.cluster().listed_replicas(group, call.broker().self());
  const std::vector<NodeId>& settled = row->members.size() < kMostVoters ? now.all : now.voters;
  kafka::OngoingPartition move{{}, row->members, {}, {}};
  std::ranges::rotate(move.replicas, std::ranges::find(move.replicas, row->preferred));
  for (const NodeId node : now.all)
    if (!row->names(node)) move.removing_replicas.push_back(node);
  for (const NodeId node : row->members)
    if (std::ranges::count(settled, node) == 0 || (node == row->to && !move.removing_replicas.empty()))
      move.adding_replicas.push_back(node);
  if (move.adding_replicas.empty() && move.removing_replicas.empty()) return std::nullopt;
  move.replicas.insert(move.replicas.end(), move.removing_replicas.begin(), move.removing_replicas.end());
  return move;
}

using GroupMoves = std::map<RaftGroupId, kafka::OngoingPartition>;

std::vector<kafka::OngoingTopic> moving_topics(const KafkaCall& call,
                                               const kafka::ListPartitionReassignmentsRequest& request,
                                               const GroupMoves& moves) {
  std::set<std::pair<std::string_view, PartitionIndex>> asked;
  if (request.topics)
    for (const kafka::ListReassignmentsTopic& topic : *request.topics)
      for (const PartitionIndex index : topic.partition_indexes) asked.emplace(topic.name, index);
  std::vector<kafka::OngoingTopic> topics;
  for (const auto& [name, topic] : call.cluster().topics()) {
    if (!is_listed_for_kafka(call, topic)) continue;
    kafka::OngoingTopic moving{name, {}};
    for (PartitionIndex index(0); const PartitionPlacement& placed : topic.partitions) {
      if (const auto move = moves.find(placed.group);
          move != moves.end() && (!request.topics || asked.contains({name, index})))
        moving.partitions.emplace_back(move->second).partition_index = index;
      index = index.next();
    }
    if (!moving.partitions.empty()) topics.push_back(std::move(moving));
  }
  return topics;
}

Refusal reassign(const KafkaCall& call, std::string_view topic, const kafka::ReassignablePartition& partition) {
  if (!is_there(call, topic, partition.partition_index)) return unknown_partition();
  const RaftGroupId group = raft_group_of(call, topic, partition.partition_index);
  const bool moves = move_of(call, group).has_value();
  if (!partition.replicas && !moves)
    return {ErrorCode::no_reassignment_in_progress, "its replicas are not being moved"};
  const std::vector<NodeId> replicas = call.cluster().listed_replicas(group, call.broker().self()).all;
  if (partition.replicas == replicas && !moves) return {};  // another order would name another preferred leader
  if (replicas.size() > 1 || moves)
    return {
        ErrorCode::invalid_replica_assignment,
        "a partition moves only with its Raft group, and the cluster's balancer places these: `sluice cluster moves` "
        "shows its work, `sluice node drain` moves leaders, and `sluice node remove` moves replicas"};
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
  const bool allowed = response.error_code == ErrorCode::none, preferred = request->election_type == 0;
  std::vector<kafka::ElectLeadersResult>& results = response.replica_election_results;
  if (request->topic_partitions) {
    for (const kafka::ElectLeadersTopic& topic : *request->topic_partitions) {
      kafka::ElectLeadersResult& to = results.emplace_back();
      to.topic = topic.topic;
      for (const PartitionIndex partition : topic.partitions) {
        const Refusal refusal = allowed ? refuse_election(*call, topic.topic, partition, preferred)
                                        : Refusal{response.error_code, "not allowed"};
        to.partition_result.push_back({partition, refusal.code, refusal.message});
      }
    }
  } else if (allowed && preferred) {
    results = needed_elections(*call);
  }
  decltype(Elections::places) places;
  for (std::size_t topic = 0; topic < results.size(); ++topic)
    for (std::size_t nth = 0; nth < results[topic].partition_result.size(); ++nth)
      if (const auto& [partition, error, message] = results[topic].partition_result[nth]; error == ErrorCode::none)
        places[raft_group_of(*call, results[topic].topic, partition)].emplace_back(topic, nth);
  hold_elections({std::move(call), std::move(response), std::move(places)});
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

void handle_list_partition_reassignments(CallPtr call) {
  const auto request = call->decode<kafka::ListPartitionReassignmentsRequest>();
  if (!request) return;
  kafka::ListPartitionReassignmentsResponse response;
  if (refuses_all(*call, Operation::describe, response)) return;
  GroupMoves moves;
  for (const auto& [group, row] : call->cluster().group_rows())
    if (auto move = move_of(*call, group)) moves.emplace(group, *std::move(move));
  if (moves.empty()) return call->reply(response);
  if (call->offloaded(call->cluster().partition_count())) return;
  response.topics = moving_topics(*call, *request, moves);
  call->reply(response);
}

}  // namespace sluice::broker
