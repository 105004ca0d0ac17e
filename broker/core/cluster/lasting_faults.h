// Tells the faults of a cluster that last from those that every hand-over, restart or join has for a moment. Only the
// former are problems. `cluster status` shows both, because it says whether a node may stop now.
// Invariant: a fault that is there from the start counts at once. Pure. Owner: Members.
#pragma once

#include "protocol/base/clock.h"

namespace sluice::broker {

struct ClusterHealth;

class LastingFaults {
 public:
  static constexpr Millis kLookEvery{500};

  void look(const ClusterHealth& health);
  /// Removes the faults that are too young.
  void filter(ClusterHealth& health) const;
  /// Whether this node is still making its links. Its picture of the cluster says nothing to other nodes then.
  bool is_starting() const { return starting_ > 0; }

 private:
  /// A node dials again within a second, and a new one starts a second time.
  static constexpr int kLooksOfHandOver = 2, kLooksOfStart = 6;

  // Each fault counts after so many further looks that find it.
  int leaderless_ = 0, behind_ = 0, unlinked_ = 0, joining_ = 0;
  int starting_ = kLooksOfStart;
};

}  // namespace sluice::broker
