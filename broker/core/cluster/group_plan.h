// Chooses the next change of a group's servers or leader. The group's leader calls this again and again. Pure.
//
// The group's row names the wanted servers (group_row.h). The controller's group also has all other members as standbys.
// Below level 2 there are no such rows. Then every member is a server, and three of them vote if there are so many.
//
// The leader's rows may be old. That can waste a copy, but loses no data. A missing row never removes a server.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "broker/core/cluster/cluster_view.h"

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
  bool down = false;
  bool empty = false;  ///< it answers, and has acknowledged nothing
  bool lost = false;   ///< it says that it has no replica
};

struct RaftGroupFacts {
  RaftGroupId group;
  NodeId leader;
  std::vector<PlannedServer> servers;  ///< by id
  const GroupRow* row = nullptr;
  std::vector<NodeId> available = {};  ///< the other nodes that have a replica, and could be added now
  /// The leaving nodes that other groups still count on. They stay standbys. Without the controller's entries they would
  /// go on leading. And below level 2, the last entries of a group that they have left would keep their journals full.
  std::vector<NodeId> needed = {};
  /// A node that knows a later term, or that has left in this one and is to come back. Late answers of its earlier
  /// replica would count for the new one. 0 = none.
  NodeId needs_later_term = {};
  bool keeps_members = false;  ///< the group's row is about to be written
  bool keeps_leader = false;   ///< only a drain, a stop or a removal moves the leader
};

struct RaftGroupChange {
  /// `end_term` is the hand-over of an only voter, which then elects itself again.
  enum class What : std::uint8_t { add, promote, demote, remove, hand_over, end_term };
  What what = What::add;
  NodeId node;
  friend bool operator==(const RaftGroupChange&, const RaftGroupChange&) = default;
};

std::optional<RaftGroupChange> plan_group(const std::map<NodeId, NodeInfo>& rows, const RaftGroupFacts& facts);

}  // namespace sluice::broker
