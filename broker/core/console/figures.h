// The figures of the whole cluster at one time: topics, consumer groups, queues and nodes. Plain values. They are not filtered by
// anybody's rights. Owner: Survey (broker/service/console), which shares them with all requests.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "broker/core/access/access.h"
#include "broker/core/balance/balance_report.h"
#include "broker/core/console/bucket_figures.h"
#include "broker/core/console/figures.pb.h"
#include "broker/core/console/queue_figures.h"
#include "broker/core/groups/group_facts.h"
#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

struct PartitionFigures {
  std::int64_t start = -1, end = -1;  ///< -1: unknown
  std::uint64_t bytes = 0, appended_bytes = 0;
  std::int64_t newest_ms = -1;
  std::int64_t uncommitted_tail = 0;      ///< the offsets behind the last committed record
  std::int64_t stable = -1;               ///< the first offset of the oldest open transaction
  ProducerId open_producer{-1};           ///< of that transaction; -1: there is none
  bool outdated = false;                  ///< this node's replica is not in sync, so the true end may be later
  std::uint32_t counter = 0;              ///< tells apart the replicas that count `appended_bytes`; 0: the own one
  bool has_gaps = false;                  ///< some offsets may have no readable record
  std::int64_t aborted_before_start = 0;  ///< as in PartitionState
};

/// A transaction that has been open for some seconds.
struct TransactionFigures {
  std::string id, owner;  ///< empty: the reader may not describe the id
  std::int64_t age_ms = 0;
  bool stuck = false;
  std::uint64_t held_back = 0;  ///< in the partitions where it is the oldest

  TransactionFigures seen_by(const Access& rights) const;
};

struct TopicFigures {
  std::string name;
  TopicId id;
  bool internal = false, memory = false;
  std::uint32_t first = 0, partitions = 0;  ///< its place in Figures::partitions
  bool known = true;                        ///< false: the sums below lack a partition
  std::uint64_t records = 0, bytes = 0;
  std::uint64_t ends = 0, appended_bytes = 0;  ///< the counters behind the rates
  std::int64_t newest_ms = -1;
  std::uint32_t groups = 0;
  double records_a_second = 0, bytes_a_second = 0;
  double growth_a_second = 0;  ///< of `bytes`: the mean over `watched`
  Millis watched{0};
  bool lacks_size = false;  ///< it is a topic of telemetry, and may fill the disk
  bool is_half_restored = false;
  bool has_rates = true;        ///< false: a partition is unknown, or was so at the earlier time
  std::uint64_t counters = 0;   ///< it changes when another replica counts the bytes of a partition
  double share_of_fullest = 1;  ///< the part of its partitions that Totals::fullest holds
  bool has_gaps = false;        ///< `records` and its rate count offsets, so they are upper bounds
};

struct MemberFigures {
  std::string id, instance, client, host;
  bool awaited = false;
  Contact contact = Contact::open;

  const std::string& name() const { return !instance.empty() ? instance : !client.empty() ? client : id; }
};

struct PositionFigures {
  std::string topic;
  std::int32_t partition = 0;
  // In these, -1 means unknown.
  std::int64_t position = -1, start = -1, end = -1;
  std::int64_t committed_ms = -1, since_ms = -1;
  std::int64_t next_ms = -1;  ///< the time of the next record to process
  std::optional<std::size_t> member = {};
  bool stuck = false;
  bool beyond_end = false;
  std::int64_t uncommitted_tail = 0, stable = -1;              ///< as in PartitionFigures
  std::shared_ptr<const TransactionFigures> transaction = {};  ///< that begins at `stable`
  bool at_last_gap = false;                                    ///< compaction has removed all records from here on
  std::int64_t aborted_before_start = 0;                       ///< as in PartitionState

  /// Records that were deleted unread are no lag. Otherwise an empty topic would have one.
  std::int64_t next() const { return std::max(position, start); }
  /// It ends with the last committed record, or a marker would leave a lag of 1 for ever.
  std::optional<std::uint64_t> lag() const;
  bool waits_for_transaction() const;
  /// An empty partition has no lag, even without a position.
  bool has_known_lag() const { return end >= 0 && (position >= 0 || start == end - uncommitted_tail); }
  /// No committed record from here on was deleted.
  std::int64_t whole_from() const { return start - aborted_before_start; }
  std::uint64_t missed() const {
    return position < 0 || whole_from() <= position ? 0 : static_cast<std::uint64_t>(whole_from() - position);
  }
};

struct GroupFigures {
  std::string id, state;
  std::vector<MemberFigures> members = {};
  std::vector<PositionFigures> positions = {};  ///< by topic and partition
  std::uint32_t growing_minutes = 0;            ///< for which its lag has been growing

  std::size_t hidden_positions = 0;          ///< that seen_by() has left out
  GroupFacts facts = {};                     ///< only ConsoleApi::group() adds the history
  std::vector<std::string> subscribed = {};  ///< the topics that members ask for
  bool is_reported_here = false;             ///< this node is its coordinator

  bool has_consumers() const { return !members.empty() || facts.self_assigned; }
  /// The same group without the topics that the reader may not describe.
  GroupFigures seen_by(const Access& rights) const;
  /// The sum over the partitions whose lag is known.
  std::uint64_t lag() const;
  /// Whether that is the whole lag. It is not for a group that has committed nothing.
  bool has_known_lag() const;
  bool has_all_ends() const;
};

/// A topic with damaged files in one replica of a Raft group.
struct DamagedTopic {
  std::string name;
  NodeId node;
  bool lacks_sound_replica = false;  ///< each voter of that Raft group has some damage
};

struct Figures {
  std::int64_t time_ms = 0;
  SteadyTime taken{0};
  std::vector<TopicFigures> topics;  ///< by name
  std::vector<PartitionFigures> partitions;
  std::vector<DamagedTopic> damaged;
  std::vector<GroupFigures> groups;  ///< by id
  bool has_all_groups = true;
  bool has_all_causes = true;        ///< false: transactions are missing, or it is unknown whether a position is stuck
  std::vector<QueueFigures> queues;  ///< by name
  std::vector<BucketFigures> buckets;
  std::vector<BrokenBucket> broken_buckets;
  std::map<ProducerId, std::shared_ptr<TransactionFigures>> transactions;
  NodeId self = {};                    ///< the node that has collected them
  std::vector<pb::NodeFigures> nodes;  ///< by id
  std::vector<NodeId> missing;         ///< the nodes that have not answered
  double fetched_a_second = 0;         ///< bytes
  /// The users with a secret that expires, and the time of that.
  std::vector<std::pair<std::string, std::int64_t>> ending_secrets;
  bool requires_login = false;
  std::optional<BalanceReport> balance;  ///< nullopt: the groups have no rows, or the controller has not answered

  const TopicFigures* topic(std::string_view name) const;
  const GroupFigures* group(std::string_view id) const;
  const QueueFigures* queue(std::string_view name) const;
  const pb::NodeFigures* node(NodeId id) const;
  std::span<const PartitionFigures> partitions_of(const TopicFigures& topic) const {
    return std::span(partitions).subspan(topic.first, topic.partitions);
  }

  /// Sums up the partitions of each topic, and gives each position the range of its partition.
  void add_up();
  /// Sets the rates from an earlier time on, and continues the growth.
  void compare_with(const Figures& earlier);
};
using FiguresPtr = std::shared_ptr<const Figures>;

/// The sums over all topics of clients, and over all nodes.
struct Totals {
  std::size_t topics = 0, partitions = 0;
  std::size_t without_rates = 0;  ///< topics
  double records_a_second = 0, bytes_a_second = 0;
  double growth_a_second = 0;                ///< on the fullest node
  const TopicFigures* fastest = nullptr;     ///< the topic that grows fastest on the disk
  const pb::NodeFigures* fullest = nullptr;  ///< the node with the least free space
  std::uint64_t write_p99_us = 0;
  bool has_gaps = false;  ///< `records_a_second` is an upper bound

  /// The fullest node decides. nullopt: the topics don't grow.
  std::optional<Millis> until_full() const;
};
Totals totals_of(const Figures& figures);

inline bool may_see_topic(const Access& rights, std::string_view name) {
  return rights.allows({Resource::topic, Operation::describe}, name);
}
inline bool may_see_cluster(const Access& rights) {
  return rights.allows({Resource::cluster, Operation::describe}, kClusterName);
}
inline bool may_see_group(const Access& rights, std::string_view id) {
  return rights.allows({Resource::group, Operation::describe}, id);
}

}  // namespace sluice::broker
