// The leaders that replies name: in Metadata, and with errors that mean 'ask elsewhere' (KIP-951).
// The client then needs no Metadata request to find the right node. Owner: broker/kafka.
#pragma once

#include <vector>

#include "broker/kafka/call.h"
#include "protocol/kafka/shared_parts.h"

namespace sluice::broker {

/// The partition's leader and leader epoch. Without a ready leader whose address is known, they are -1 and the last
/// known epoch, as in Kafka. An unknown partition has -1 and -1.
kafka::LeaderIdAndEpoch known_leader(const KafkaCall& call, const TopicInfo& topic, PartitionIndex partition);

/// The nodes with replicas of the partition. Without a known leader none counts as in sync.
GroupReplicas known_replicas(const KafkaCall& call, const TopicInfo& topic, PartitionIndex partition, bool is_led);

/// Those of the replicas whose nodes are down.
std::vector<NodeId> offline_among(const KafkaCall& call, const std::vector<NodeId>& replicas);

inline std::optional<std::string> rack_of(const NodeInfo& node) {
  return node.zone.empty() ? std::nullopt : std::optional(node.zone);
}

/// Whether an error tells the client to look for another leader.
bool sends_elsewhere(kafka::ErrorCode code);

/// Collects hints for one reply.
class LeaderHints {
 public:
  explicit LeaderHints(const KafkaCall& call) : call_(call) {}
  /// Returns the leader of the partition, and adds its address to
  /// the endpoints. Returns the default if there is nothing to tell.
  kafka::LeaderIdAndEpoch hint(const TopicRef& topic, PartitionIndex partition, kafka::ErrorCode code);
  std::vector<kafka::NodeEndpoint> take_endpoints() { return std::move(endpoints_); }

 private:
  const KafkaCall& call_;
  std::vector<kafka::NodeEndpoint> endpoints_;
};

/// Closes the connection if this node is cut off from its cluster, and says whether it did. Such a node knows no leader,
/// and clients would go on asking it for one.
bool sends_elsewhere(KafkaCall& call);

}  // namespace sluice::broker
