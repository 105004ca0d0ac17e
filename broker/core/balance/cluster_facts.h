// All that the controller knows when it plans: the rows, the reports of the nodes, and the time. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/balance/balance_options.h"
#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

/// The planner's memory. It is the row `balance` of `_cluster`, so a new controller goes on where the old one ended.
struct BalanceState {
  std::vector<NodeId> members;  ///< that share the replicas; they ascend
  std::int64_t changed_ms = 0;  ///< the wall time at which `members` changed
  bool reshaping = false;       ///< the cluster has not been balanced since then
  bool evens_bytes = false;     ///< a node was 20 % from the mean, and is not within 10 % yet
  /// By group, whether it had topics when the reshaping began. Otherwise each topic that comes or goes would undo some moves.
  std::vector<bool> had_topics = {};
  friend bool operator==(const BalanceState&, const BalanceState&) = default;
};

struct ClusterFacts {
  struct Node {
    NodeId id;
    std::uint32_t shards = 1;
    std::string zone = {};
    bool joining = false, leaving = false, drained = false, down = false;
    bool dead = false;  ///< nobody has heard it for BalanceOptions::replace_after
    bool can_write = true, may_lead = true;
    bool shunned = false;          ///< a move to it was given up lately
    std::uint64_t disk_bytes = 0;  ///< 0 = the node has not reported
    std::uint64_t used_bytes = 0, free_bytes = 0;
    std::uint64_t departing_bytes = 0;  ///< of its replicas whose rows no longer name it
    std::optional<Millis> uptime = {};

    bool stays() const { return !joining && !leaving; }
  };
  struct Group {
    std::optional<GroupRow> row;
    GroupReplicas replicas;
    NodeId leader;  ///< 0 = none
    std::uint64_t bytes = 0, load = 0;
    bool has_topics = false;    ///< of clients
    bool keeps_leader = false;  ///< its memory topics get records
    bool damaged = false;       ///< on all voters that are up
    /// The names of the partitions that have most of its bytes, and of its writes. Empty: there is no such partition.
    std::string largest, busiest;
    std::uint64_t copied_bytes = 0;  ///< of the move under way
    Millis stalled_for{0};           ///< the same

    /// The members of the row that have not taken their places yet.
    std::vector<NodeId> incoming() const;
    /// The voters that the row does not name.
    std::vector<NodeId> outgoing() const;
    bool is_moving() const { return !incoming().empty() || !outgoing().empty(); }
  };

  std::vector<Node> nodes;    ///< by ascending id. A removed node is `leaving` while a row names it, and else absent
  std::vector<Group> groups;  ///< by id, from 0
  BalanceState state;
  BalanceOptions options;
  WallTime now{0};
  bool paused = false;
  bool awaits_reports = false;  ///< the controller is new, so sizes are unknown for a moment

  /// Whether the wall time is less than `span` ago. A time far ahead comes from a wrong clock, and is not recent.
  bool is_recent(std::int64_t time_ms, Millis span) const {
    return time_ms != 0 && time_ms > (now - span).count() && time_ms < (now + span).count();
  }
};

}  // namespace sluice::broker
