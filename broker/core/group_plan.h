// Chooses the next change of a group's servers or leader. The group's leader calls this again and again. Pure.
//
// Every member of the cluster has a replica of every group. With three members or more a group has three voters, and
// otherwise one. The other replicas are standbys.
//
// The leader's rows may be old. That does no harm, because ids are never reused and a node's state only moves forward.
// A missing row never removes a server.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "broker/core/cluster_view.h"

namespace sluice::broker {

struct PlannedServer {
  NodeId id;
  bool voter = false;
  bool in_sync = false;
  bool settled = false;   ///< it has been in sync for long enough to get its groups back
  bool stopping = false;  ///< its process is about to end
  bool can_write = true;  ///< its disk is neither full nor slow
  bool damaged = false;   ///< it can't read all records of the group
  bool wrong_clock = false;
};

struct RaftGroupFacts {
  RaftGroupId group;
  NodeId leader;
  std::vector<PlannedServer> servers;  ///< by id
  std::vector<NodeId> reachable = {};  ///< the other nodes to which the leader has a connection
  std::vector<NodeId> voting = {};     ///< the leaving nodes that still vote in some group
  bool keeps_leader = false;           ///< only a drain, a stop or a removal moves the leader
};

struct RaftGroupChange {
  enum class What : std::uint8_t { add, promote, demote, remove, hand_over };
  What what = What::add;
  NodeId node;
  friend bool operator==(const RaftGroupChange&, const RaftGroupChange&) = default;
};

std::optional<RaftGroupChange> plan_group(const std::map<NodeId, NodeInfo>& rows, const RaftGroupFacts& facts);

}  // namespace sluice::broker
