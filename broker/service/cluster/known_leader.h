// Decides who leads one Raft group, from the own replica and from the claims in the reports of other nodes. The own
// replica may be sound, empty, stale or absent. docs/internals/links.md has the rules.
//
// Invariant: the term is the highest one that had a known leader. It goes back only if that leader proves to be an old copy
// of a data directory. Pure. Owner: Leaders.
#pragma once

#include <map>
#include <set>

#include "broker/service/cluster/peers.h"

namespace sluice::broker {

struct OwnReplica {
  GroupLeadership leadership = {};
  LogIndex configuration = {};  ///< 0 = the replica is empty, closed or absent
};

class KnownLeader {
 public:
  void claim(NodeId node, LedGroup led);
  /// The node's report lacks the group now.
  void withdraw(NodeId node);
  /// The group has begun again in this term, so its earlier configurations say nothing.
  void forget_before(Term term);
  GroupLeadership decide(NodeId self, const OwnReplica& own, const std::set<NodeId>& down);
  /// The last claim that decide() has believed. Before the first one it has no replicas.
  const LedGroup& believed() const { return believed_; }

 private:
  bool counts(NodeId node, const LedGroup& led, NodeId self, const OwnReplica& own) const;

  std::map<NodeId, LedGroup> claims_;
  LedGroup believed_;
  Term term_;
  GroupLeadership withdrawn_;  ///< a standby has no election timeout, so it may still follow this leader
  LogIndex configuration_;     ///< the latest one in any claim
};

}  // namespace sluice::broker
