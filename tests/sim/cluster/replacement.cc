#include "tests/sim/cluster/replacement.h"

#include <fmt/format.h>

#include <algorithm>

#include "tests/sim/cluster/cluster_world.h"

namespace sluice::broker::sim {

/// A controller acts on the newest leader that it has heard of.
Replica* Replacement::find_leader() const {
  for (std::int32_t id = 1; id <= static_cast<std::int32_t>(kNodes); ++id) {
    ClusterNode& node = world_.node(NodeId(id));
    if (node.leads(group_) && node.replica(group_).leadership().term >= world_.history().newest_term(group_))
      return &node.replica(group_);
  }
  return nullptr;
}

bool Replacement::step() {
  Replica* const leader = find_leader();
  if (leader == nullptr) return false;
  switch (stage_) {
    case Stage::leaving: leave(*leader); break;
    case Stage::removing:
      if (node_.has(group_)) node_.remove(group_, left_at_);
      if (!node_.up() || node_.has(group_)) break;
      stage_ = Stage::inviting;
      left_in_ = leader->leadership().term;
      break;
    case Stage::inviting:
      // In the same term, a late answer of the removed replica would count for the empty one.
      if (leader->leadership().term <= left_in_) {
        (void)leader->hand_over(NodeId());
      } else if (node_.up()) {
        if (auto invited = node_.shard().invite(group_, left_at_); !invited)
          world_.history().violate(invited.error().message);
        stage_ = Stage::joining;
      }
      break;
    case Stage::joining: return join(*leader);
  }
  return false;
}

void Replacement::leave(Replica& leader) {
  RaftConfiguration members = leader.log().members();
  if (std::erase_if(members, [this](const RaftServer& server) { return server.id == node_.id(); }) == 0) {
    left_at_ = leader.log().snapshot().configuration_index;
    stage_ = Stage::removing;
  } else if (leader.leadership().leader == node_.id()) {
    (void)leader.hand_over(NodeId());
  } else {
    (void)leader.change_members(members);
  }
}

bool Replacement::join(Replica& leader) {
  RaftConfiguration members = leader.log().members();
  const auto own = std::ranges::find(members, node_.id(), &RaftServer::id);
  if (own == members.end()) {
    members.push_back({node_.id(), fmt::format("node-{}", node_.id().value), ServerRole::standby});
  } else if (own->role == ServerRole::voter) {
    return true;
  } else if (leader.log().acknowledged_by(node_.id()) < leader.log().configuration_index()) {
    return false;  // an empty replica does not vote
  } else {
    own->role = ServerRole::voter;
  }
  (void)leader.change_members(members);  // it is refused while the standby lags behind
  return false;
}

}  // namespace sluice::broker::sim
