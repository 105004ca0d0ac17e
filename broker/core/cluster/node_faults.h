// The faults of a node that is alive. Each node finds its own, and tells them to the others. A plain value.
#pragma once

#include <algorithm>
#include <chrono>
#include <set>

#include "protocol/base/ids.h"

namespace sluice::broker {

struct NodeFaults {
  bool disk_full = false;
  bool disk_slow = false;                         ///< a disk has owed a sync for a second
  std::set<RaftGroupId> damaged = {};             ///< the groups of which it can't read all records
  std::chrono::minutes clock_ahead{0};            ///< of the cluster's time; negative: behind
  std::set<NodeId> unlinked = {};                 ///< the nodes to which it has no direct link; they may be down
  std::set<NodeId> cloned = {};                   ///< the nodes of which it has lately refused a second process
  std::chrono::milliseconds election_timeout{0};  ///< that would outlast its frequent stalls; 0: it has none
  bool causes_elections = false;  ///< these stalls have lately deposed it. Only the node itself knows this

  bool can_write() const { return !disk_full && !disk_slow; }
  /// Whether its replica of the group could take over. Only such a replica counts as in sync.
  bool can_serve(RaftGroupId group) const { return can_write() && !damaged.contains(group); }
  void add(const NodeFaults& more) {
    disk_full |= more.disk_full;
    disk_slow |= more.disk_slow;
    election_timeout = std::max(election_timeout, more.election_timeout);
    causes_elections |= more.causes_elections;
    if (clock_ahead.count() == 0) clock_ahead = more.clock_ahead;
    unlinked.insert(more.unlinked.begin(), more.unlinked.end());
    cloned.insert(more.cloned.begin(), more.cloned.end());
    damaged.insert(more.damaged.begin(), more.damaged.end());
  }
  friend bool operator==(const NodeFaults&, const NodeFaults&) = default;
};

}  // namespace sluice::broker
