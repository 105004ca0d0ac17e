// Brings the faults of all nodes into the views of all threads. Each shard tells its own to the first shard of its node.
// That one adds them up, and its reports take them to the first shards of the other nodes. So the news of a node has one
// way, and keeps its order. Owner: Members. Thread safety: the shard's thread.
#pragma once

#include <map>

#include "broker/service/cluster/peers.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class FaultReports {
 public:
  static constexpr ServiceName kName = ServiceName::faults;
  explicit FaultReports(ServiceContext& context) : context_(context) { context.offer(*this); }

  /// Looks at this shard's disks, clock and links, and tells a change.
  void look();
  void take_report(NodeId node, const NodeReport& report);

 private:
  void take_own(ShardId shard, const NodeFaults& faults);
  void tell_views(NodeId node, const NodeFaults& faults);

  ServiceContext& context_;
  NodeFaults told_;                          ///< of this shard
  std::map<ShardId, NodeFaults> of_shards_;  ///< on the first shard
};

}  // namespace sluice::broker
