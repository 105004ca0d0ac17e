// A ClusterView is what one shard knows of the cluster: the typed contents of the table `_cluster`, and the leader
// of each group. Each shard keeps its own copy. Messages about row changes and role changes update it. Pure.
//
// Rows of `_cluster` (values are Protobuf, cluster.proto):
//   topic/NAME       TopicRow
//   epoch_floor      NumberRow       every new partition's leader epoch begins above it; fits an int32
//   producer_ids     NumberRow       the next producer id that was not given to any node
//   node/ID          NodeRow         its addresses and its state. The row of a removed node stays
//   node_changes     NumberRow       the revision on which the last change of members was decided
//   group/G          GroupRow        see group_row.h; from level 2 on
//   balance          BalanceRow      see balance/cluster_facts.h; only the controller reads it
//   balance_paused   NumberRow       the wall time since which balancing is paused; absent: it is not
//   archive          ArchiveRow      see archive/archive_row.proto
//   recovery         RecoveryRow     see recovery_row.proto
//   skipped_revisions/TABLE          see tables/tables.h
//   level            NumberRow       see levels.h; a single node has none
//   log_level/ID     LogLevelRow     see log_level_row.h
//   default/NAME     text            see topic_defaults.h
//   queue/NAME, queue_topic/...      see queues/queue_view.h
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/core/cluster/group_row.h"
#include "broker/core/cluster/node_faults.h"
#include "broker/core/queues/queue_view.h"
#include "broker/core/topics/topic_settings.h"
#include "protocol/base/clock.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

inline constexpr std::string_view kClusterTable = "_cluster";
inline constexpr std::string_view kEpochFloorKey = "epoch_floor";
inline constexpr std::string_view kProducerIdsKey = "producer_ids";
inline constexpr std::string_view kNodeChangesKey = "node_changes";
inline constexpr std::string_view kLevelKey = "level";
inline constexpr std::string_view kBalancePausedKey = "balance_paused";
inline constexpr std::string_view kArchiveKey = "archive", kRecoveryKey = "recovery";
inline constexpr RaftGroupId kControllerGroup{0};
inline constexpr std::size_t kMaxTopicNameSize = 249;
inline constexpr std::size_t kMaxPartitionsOfTopic = 40'000;  ///< its row must fit into a table's largest row

enum class TopicPhase : std::uint8_t { creating = 1, live = 2, deleting = 3 };

struct PartitionPlacement {
  RaftGroupId group;
  LeaderEpoch epoch_base;
  friend bool operator==(const PartitionPlacement&, const PartitionPlacement&) = default;
};

struct TopicInfo {
  std::string name;
  TopicId id;
  TopicPhase phase = TopicPhase::creating;
  bool internal = false;
  std::int16_t replication_factor = 1;
  TopicSettings settings;
  std::vector<PartitionPlacement> partitions;  ///< by partition index
  std::vector<PartitionPlacement> growing;     ///< of a live topic: more partitions being made, not served yet
  bool altering = false;                       ///< of a live topic: `settings` have not reached every partition yet
  std::vector<Offset> first_offsets;           ///< of a topic being created: where `partitions` begin; empty: all at 0
  std::uint64_t revision = 0;                  ///< of its row; not encoded
  std::uint64_t after_queues = 0;              ///< QueueView::newest_revision() when the topic was created
  std::int64_t after_epoch = 0;  ///< its leader epochs are higher, and those of earlier topics with its name are not
  friend bool operator==(const TopicInfo&, const TopicInfo&) = default;
};
std::string topic_row_key(std::string_view name);
/// The topic that the row describes; nullopt: it is another kind of row.
std::optional<std::string_view> topic_of_row(std::string_view key);
std::string encode_topic_row(const TopicInfo& topic);
Result<TopicInfo> decode_topic_row(std::string_view name, std::string_view value);

/// A cluster has at most so many members. Below level 2 each of them has every group.
inline constexpr std::size_t kMostNodes = 64, kMostFullCopies = 7;
/// The voters of a group while no replica moves. The controller's group has five from five nodes on.
inline constexpr std::size_t kMostVoters = 3, kMostControllerVoters = 5;
inline constexpr std::uint32_t kMostShards = 256, kGroupsAShard = 4, kMostGroups = kGroupsAShard * kMostShards + 1;

/// A state only moves forward. A node that is `leaving` still has replicas.
enum class NodeState : std::uint8_t { member, leaving, removed };

struct NodeInfo {
  NodeId id;
  std::string kafka_host;
  int kafka_port = 0;
  std::string native_host = {};
  int native_port = 0;  ///< 0 = it has no native listener
  std::string peer_host = {};
  int peer_port = 0;  ///< 0 = it is a single node, or another node has taken its address
  std::uint32_t shards = 0;
  std::string instance = {};          ///< identifies its data directory
  std::uint64_t max_batch_bytes = 0;  ///< that its journal takes; 0 = unknown
  NodeState state = NodeState::member;
  bool drained = false;               ///< it is to lead nothing
  std::uint32_t level = 0;            ///< of its program; 0 = it is a single node
  std::int64_t level_due_ms = 0;      ///< from this wall time on, the cluster may take that level
  std::string name = {};              ///< of its host in Consul's API and in DNS; empty = `kafka_host`
  std::uint64_t telemetry_bytes = 0;  ///< of its disk that telemetry may take; 0 = unknown
  std::string zone = {};              ///< empty = the node is a zone of its own

  /// Whether the node has got its id, but has not told its addresses for clients yet.
  bool joining() const { return kafka_port == 0 && peer_port != 0; }
  friend bool operator==(const NodeInfo&, const NodeInfo&) = default;
};
std::string node_row_key(NodeId id);
std::string encode_node_row(const NodeInfo& node);
Result<NodeInfo> decode_node_row(std::string_view value);

std::string encode_number_row(std::int64_t value);  ///< epoch_floor, producer_ids; >= 0
Result<std::int64_t> decode_number_row(std::string_view value);
Result<std::uint32_t> decode_level_row(std::string_view value);

struct GroupLeadership {
  NodeId leader;  ///< 0 = unknown
  Term term;
  bool ready = false;  ///< the leader has passed its barrier. A replica knows that only if it is the leader itself
  friend bool operator==(const GroupLeadership&, const GroupLeadership&) = default;
};
/// The nodes that have a group's replicas, as its last leader has told them. Each list ascends.
struct GroupReplicas {
  std::vector<NodeId> all, in_sync, voters = {};
  friend bool operator==(const GroupReplicas&, const GroupReplicas&) = default;
};

/// The voter that leads a group without a row while all are well. `voters` ascend, and are not empty.
inline NodeId preferred_leader(RaftGroupId group, const std::vector<NodeId>& voters) {
  return voters[group.value % voters.size()];
}

/// Whether the name is that of one of the broker's own topics.
bool is_reserved_topic_name(std::string_view name);
/// Kafka's rules: 1-249 characters of [a-zA-Z0-9._-], not "." or
/// "..". The few names that belong to the broker are refused, too.
Result<void> check_topic_name(std::string_view name);

class ClusterView {
 public:
  /// Applies one row change. Rows of unknown kinds are ignored. Errors: malformed; the view is then unchanged.
  Result<void> apply_row(std::string_view key, std::optional<std::string_view> value, std::uint64_t revision);
  void set_leadership(RaftGroupId group, GroupLeadership leadership);
  void set_replicas(RaftGroupId group, GroupReplicas replicas) { replicas_[group] = std::move(replicas); }

  /// This node has no connection to a node that is down.
  void set_down(NodeId node, bool down, SteadyTime now);
  void set_faults(NodeId node, NodeFaults faults) { faults_[node] = std::move(faults); }

  /// Counts the changes of topics.
  std::uint64_t topics_revision() const { return topics_revision_; }
  const TopicInfo* find(std::string_view name) const;
  const TopicInfo* find(const TopicId& id) const;
  const std::map<std::string, TopicInfo, std::less<>>& topics() const { return topics_; }
  const TopicDefaults& topic_defaults() const { return topic_defaults_; }
  const QueueView& queues() const { return queues_; }
  /// The nodes that clients can use.
  const std::map<NodeId, NodeInfo>& nodes() const { return nodes_; }
  /// The rows of all nodes, also of those that join, are down or were removed.
  const std::map<NodeId, NodeInfo>& node_rows() const { return node_rows_; }
  /// The members that `node.json` had at the start, with their ids and addresses for peers. Their rows may need a majority to return.
  const std::vector<NodeInfo>& remembered_nodes() const { return remembered_nodes_; }
  void remember_nodes(std::vector<NodeInfo> nodes) { remembered_nodes_ = std::move(nodes); }
  /// The number of nodes that have just formed the cluster by `cluster.join`, or 0. It is not whole until all have their rows.
  std::uint32_t founders() const { return founders_; }
  void set_founders(std::uint32_t count) { founders_ = count; }
  bool is_down(NodeId node) const { return down_.contains(node); }
  const std::set<NodeId>& down() const { return down_; }
  /// Whether the node is down, and was up at that time or later.
  bool went_down_after(NodeId node, SteadyTime time) const { return is_down(node) && down_since_.at(node) >= time; }
  /// The faults that the node has told last.
  const NodeFaults& faults(NodeId node) const;
  /// The number of nodes in the state `member`.
  std::size_t member_count() const;
  /// Whether this node reaches no majority of the controller's voters.
  bool is_cut_off() const;
  /// Whether the node's disk takes no writes, and other nodes have taken over. Its tables may be outdated.
  bool is_sidelined(NodeId node) const;
  /// The largest batch that the journals of all nodes take.
  std::uint64_t max_batch_bytes() const { return max_batch_bytes_; }
  GroupLeadership leadership(RaftGroupId group) const;
  /// The groups that are led by this node and serve. They ascend.
  std::vector<RaftGroupId> led_by(NodeId node) const;
  /// The rows of the groups. A single node has none, and neither has a cluster below level 2.
  const std::map<RaftGroupId, GroupRow>& group_rows() const { return group_rows_; }
  const GroupRow* group_row(RaftGroupId group) const;
  bool is_closed(RaftGroupId group) const { return group_row(group) != nullptr && group_row(group)->is_closed(); }
  /// The encoded values of these rows; empty: there is none.
  const std::string& archive_row() const { return archive_row_; }
  const std::string& recovery_row() const { return recovery_row_; }
  bool is_balance_paused() const { return balance_paused_; }
  /// If no leader has told them, they are the members of the row. Without a row, the only replica is that of `self`.
  GroupReplicas replicas(RaftGroupId group, NodeId self) const;
  /// The same for clients: the preferred leader comes first. Spare replicas are left out, unless they are about to vote.
  GroupReplicas listed_replicas(RaftGroupId group, NodeId self) const;
  /// All groups of the cluster, also those of which this node has no replica. Their ids have no gaps.
  const std::map<RaftGroupId, GroupLeadership>& groups() const { return groups_; }
  std::size_t partition_count() const { return partition_count_; }  ///< of all topics but internal ones
  std::size_t partitions_in(RaftGroupId group) const;
  /// See levels.h. 0 = it is a single node.
  std::uint32_t level() const { return level_; }
  std::int64_t epoch_floor() const { return epoch_floor_; }
  std::uint64_t epoch_floor_revision() const { return epoch_floor_revision_; }

 private:
  Result<void> apply_topic(std::string_view name, std::optional<std::string_view> value, std::uint64_t revision);
  Result<void> apply_node(std::string_view key, std::optional<std::string_view> value);
  Result<void> apply_default(std::string_view name, std::optional<std::string_view> value);
  Result<void> apply_group(std::string_view key, std::optional<std::string_view> value, std::uint64_t revision);
  void list_nodes();
  void forget_topic(std::string_view name);
  void count_partitions(const TopicInfo& topic, bool more);

  std::map<std::string, TopicInfo, std::less<>> topics_;
  std::map<TopicId, std::string> names_by_id_;
  TopicDefaults topic_defaults_;
  QueueView queues_;
  std::map<NodeId, NodeInfo> node_rows_, nodes_;
  std::vector<NodeInfo> remembered_nodes_;
  std::uint32_t founders_ = 0;
  std::set<NodeId> down_;
  std::map<NodeId, SteadyTime> down_since_;
  std::map<NodeId, NodeFaults> faults_;
  std::uint64_t max_batch_bytes_ = UINT64_MAX;
  std::map<RaftGroupId, GroupLeadership> groups_;
  std::map<RaftGroupId, GroupReplicas> replicas_;
  std::map<RaftGroupId, GroupRow> group_rows_;
  bool balance_paused_ = false;
  std::string archive_row_, recovery_row_;
  std::map<RaftGroupId, std::size_t> partitions_by_group_;  ///< groups without partitions are absent
  std::size_t partition_count_ = 0;
  std::uint64_t topics_revision_ = 1;
  std::uint32_t level_ = 0;
  std::int64_t epoch_floor_ = 0;
  std::uint64_t epoch_floor_revision_ = 0;
};

/// The refusal of a node that is sidelined.
Error sidelined_error();

/// Chooses groups for `count` more partitions of a topic that has `present`. Each goes to a group that has a leader, and the
/// fewest partitions of the topic. Ties go to the preferred leader with the fewest of them, then to the emptiest group, and
/// then to the lowest id. `planned` partitions of other topics are not in the view yet, and count for the emptiest groups.
/// It never chooses the controller. Empty if there is no group.
std::vector<RaftGroupId> place_partitions(const ClusterView& view, std::size_t count,
                                          const std::vector<PartitionPlacement>& present = {}, std::size_t planned = 0);

}  // namespace sluice::broker
