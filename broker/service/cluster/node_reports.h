// Carries the reports of leaders between the shards of a node. Each shard gives its led groups to the first shard, which
// sends one report to each other node. The first shard there gives each of its shards the part for it.
//
// A node of level 1 sends and takes a report on each link instead. Owner: Leaders. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "broker/service/cluster/peers.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class NodeReports {
 public:
  static constexpr ServiceName kName = ServiceName::reports;

  /// Gets a node's claim to one of this shard's groups; nullptr: the node has stopped reporting the group.
  using Claimed = UniqueFunction<void(NodeId, RaftGroupId, const LedGroup*)>;
  NodeReports(ServiceContext& context, Claimed claimed);

  /// Tells the other nodes that this shard leads a group; nullptr: it does not any more.
  void lead(RaftGroupId group, const LedGroup* led);
  /// Returns the last news that lead() has told of a group, or nullptr.
  const LedGroup* led(RaftGroupId group) const;
  void begin_stop();
  bool is_stopping(NodeId node) const { return stopping_.contains(node); }
  const std::set<NodeId>& stopping() const { return stopping_; }

  // As in PeerService.
  NodeReport report() const;
  void take_report(NodeId node, NodeReport report);
  bool has_first_link(NodeId node) const { return whole_.contains(node) && !context_.view.is_down(node); }
  NodeId third_to(NodeId node) const;

 private:
  void take_part(NodeId node, const NodeReport& part);

  ServiceContext& context_;
  Claimed claimed_;
  std::map<RaftGroupId, LedGroup> led_;                ///< by this shard; on the first shard, by the node
  std::map<NodeId, std::set<RaftGroupId>> elsewhere_;  ///< this shard's groups that other nodes report
  std::set<NodeId> stopping_, whole_;                  ///< as their last reports say
};

}  // namespace sluice::broker
