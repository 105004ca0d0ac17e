// The controller's knowledge of disks, loads and moves, for operators. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/core/cluster/group_row.h"
#include "protocol/base/clock.h"

namespace sluice::broker {

struct BalanceReport {
  struct Node {
    std::uint64_t replica_bytes = 0, disk_bytes = 0, free_bytes = 0;
    std::uint64_t load = 0;  ///< in bytes a second, of the groups that it leads
  };
  struct Move {
    RaftGroupId group;
    NodeId from, to;  ///< 0 = none
    MoveReason reason = MoveReason::none;
    bool begun = false;  ///< false: it is planned, and waits for its turn
    std::uint64_t bytes = 0, copied_bytes = 0;
    bool stuck = false;           ///< it makes no progress, or a necessary move has no place
    std::string blocked_by = {};  ///< a whole sentence; empty: nothing
  };
  std::map<NodeId, Node> nodes;  ///< those that have reported
  std::vector<Move> moves;
  /// Whole sentences: why balancing waits, and which group or partition causes an imbalance.
  std::vector<std::string> notes;
  std::uint64_t bytes_to_go = 0;
  std::optional<Millis> time_to_go;
  bool paused = false;
  bool balanced = false;  ///< no change of replicas, groups or preferred leaders is under way or due
};

}  // namespace sluice::broker
