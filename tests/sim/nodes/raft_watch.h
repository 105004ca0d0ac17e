// Checks the rules of Raft on whole nodes, over all their lives and over all the replicas that a group ever has.
//
// - A term has one leader. That leader has all entries that were applied in earlier terms.
// - All replicas apply the same entry at an index.
// - A server that has left a group returns only in a later term.
// - Within a node's life, the stored term of a group never goes back, and neither does the leader epoch that clients get.
//
// Owner: ScaleCluster. Thread safety: one thread.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "tests/sim/node/node_life.h"
#include "tests/sim/stage/stage.h"

namespace sluice::broker::sim {

class RaftWatch {
 public:
  RaftWatch(EventCounts& events, std::function<void(const std::string&)> violate)
      : events_(events), violate_(std::move(violate)) {}

  /// For EntryWitness.
  void applied(NodeId node, const Replica& replica, const SharedBytes& entry);
  /// Call this often. It also sees the leaders that never apply a command.
  void look_at(NodeLife& node);
  /// A disaster has lost committed entries.
  void forget_entries() { groups_.clear(); }

 private:
  struct Reign {
    NodeId leader;
    LogIndex applied;        ///< by the leader
    LogIndex configuration;  ///< the newest that the leader has applied
    std::set<NodeId> members, left;
  };
  struct Seen {
    Term term, epoch;
  };
  struct Group {
    std::map<Term, Reign> reigns;
    std::map<LogIndex, std::pair<Term, std::size_t>> entries;  ///< with their digests
    std::map<OwnerId, Seen> lives;
    std::set<NodeId> former;  ///< servers that have left
  };
  void look_at(NodeId node, const Replica& replica);
  void follow_members(const Replica& leader, Group& group, Reign& reign);

  EventCounts& events_;
  const std::function<void(const std::string&)> violate_;
  std::map<RaftGroupId, Group> groups_;
};

}  // namespace sluice::broker::sim
