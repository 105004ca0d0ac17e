// Tells the faults of a cluster that last from those that every hand-over, restart or join has for a moment. Only the
// former are problems. `cluster status` shows both, because it says whether a node may stop now.
// Invariant: a fault that is there from the start counts at once. Pure. Owner: Members.
#pragma once

#include <map>
#include <set>

#include "protocol/base/clock.h"
#include "protocol/base/ids.h"

namespace sluice::broker {

struct ClusterHealth;

class LastingFaults {
 public:
  static constexpr Millis kLookEvery{500};
  /// A node that has stopped in order raises no alert for so long. Prometheus' rule SluiceNodeIsDown has the same time.
  static constexpr Millis kRestartWithin{120'000};

  /// `stopping`: the nodes whose last report has announced a stop.
  void look(const ClusterHealth& health, const std::set<NodeId>& stopping);
  /// The node has announced a stop. It may be down before the next look.
  void begin_restart(NodeId node) { restarts_.try_emplace(node, Restart{kRestartWithin, kLooksOfHandOver}); }
  /// Removes the faults that are too young, and marks the members that restart.
  void filter(ClusterHealth& health) const;
  /// Whether this node is still making its links. Its picture of the cluster says nothing to other nodes then.
  bool is_starting() const { return starting_ > 0; }

 private:
  /// A node dials again within a second, and a new one starts a second time.
  static constexpr int kLooksOfHandOver = 2, kLooksOfStart = 6;
  struct Restart {
    Millis left;
    int crashed;  ///< counts as the faults below do
  };

  // Each fault counts after so many further looks that find it.
  int leaderless_ = 0, behind_ = 0, unlinked_ = 0, joining_ = 0;
  int starting_ = kLooksOfStart;
  /// A restart ends when the node is in sync, so a node that keeps stopping gets no new one.
  std::map<NodeId, Restart> restarts_;
};

}  // namespace sluice::broker
