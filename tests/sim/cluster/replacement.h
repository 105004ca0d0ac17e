// Wipes one replica and lets its node join the group again, in the steps of a controller:
//
//   the node leaves the configuration -> it removes its replica -> the group gets a later term
//   -> the node makes an empty replica -> it becomes a standby, and copies -> it becomes a voter
//
// Each step looks at the present state and may be repeated, so nodes may die at any point. Owner: ClusterWorld.
#pragma once

#include "tests/sim/cluster/cluster_node.h"

namespace sluice::broker::sim {

class Replacement {
 public:
  /// A node that `is_new` to the group begins with the empty replica.
  Replacement(ClusterWorld& world, RaftGroupId group, ClusterNode& node, bool is_new)
      : world_(world), group_(group), node_(node), stage_(is_new ? Stage::inviting : Stage::leaving) {}
  /// Takes the next step if that is possible. Returns true when the node votes again.
  bool step();

 private:
  enum class Stage : std::uint8_t { leaving, removing, inviting, joining };
  Replica* find_leader() const;
  void leave(Replica& leader);
  bool join(Replica& leader);

  ClusterWorld& world_;
  const RaftGroupId group_;
  ClusterNode& node_;
  Stage stage_;
  LogIndex left_at_;
  Term left_in_;
};

}  // namespace sluice::broker::sim
