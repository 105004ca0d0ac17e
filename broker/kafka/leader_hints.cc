#include "broker/kafka/leader_hints.h"

#include <algorithm>

namespace sluice::broker {

kafka::LeaderIdAndEpoch known_leader(const KafkaCall& call, const TopicInfo& topic, PartitionIndex partition) {
  const auto index = static_cast<std::size_t>(partition.value);
  if (partition.value < 0 || index >= topic.partitions.size()) return {};
  const ClusterView& cluster = call.cluster();
  const GroupLeadership known = cluster.leadership(topic.partitions[index].group);
  const std::optional<LeaderEpoch> epoch = call.broker().leader_epoch(topic, partition);
  if (epoch && cluster.nodes().contains(known.leader)) return {known.leader, *epoch};
  // After an epoch of -1, librdkafka validates its position again, and may skip records that it has not delivered.
  return {NodeId(-1), topic.partitions[index].epoch_base.plus(static_cast<std::int32_t>(known.term.value))};
}

GroupReplicas known_replicas(const KafkaCall& call, const TopicInfo& topic, PartitionIndex partition, bool is_led) {
  const RaftGroupId group = topic.partitions[static_cast<std::size_t>(partition.value)].group;
  GroupReplicas replicas = call.cluster().listed_replicas(group, call.broker().self());
  if (!is_led) replicas.in_sync.clear();
  // The second of two nodes never votes, and counts all the same.
  if (replicas.voters.size() > 1)
    std::erase_if(replicas.in_sync, [&](NodeId node) { return !std::ranges::binary_search(replicas.voters, node); });
  return replicas;
}

std::vector<NodeId> offline_among(const KafkaCall& call, const std::vector<NodeId>& replicas) {
  std::vector<NodeId> offline;
  for (const NodeId node : replicas)
    if (call.cluster().is_down(node)) offline.push_back(node);
  return offline;
}

bool sends_elsewhere(kafka::ErrorCode code) {
  return code == kafka::ErrorCode::not_leader_or_follower || code == kafka::ErrorCode::fenced_leader_epoch;
}

kafka::LeaderIdAndEpoch LeaderHints::hint(const TopicRef& ref, PartitionIndex partition, kafka::ErrorCode code) {
  if (!sends_elsewhere(code)) return {};
  const ClusterView& cluster = call_.cluster();
  const TopicInfo* topic = ref.name.empty() ? cluster.find(ref.id) : cluster.find(ref.name);
  if (!topic) return {};
  const kafka::LeaderIdAndEpoch leader = known_leader(call_, *topic, partition);
  if (leader.leader_id.value < 0) return {};
  const bool listed = std::any_of(endpoints_.begin(), endpoints_.end(),
                                  [&](const auto& endpoint) { return endpoint.node_id == leader.leader_id; });
  if (!listed) {
    const NodeInfo& node = cluster.nodes().at(leader.leader_id);
    endpoints_.push_back({leader.leader_id, node.kafka_host, node.kafka_port, rack_of(node)});
  }
  return leader;
}

bool sends_elsewhere(KafkaCall& call) {
  if (!call.cluster().is_cut_off()) return false;
  call.hang_up("this node reaches no majority of its cluster");
  return true;
}

}  // namespace sluice::broker
