// Measures the replicas of one shard when the controller asks. It has no timer, so a single node pays nothing.
//
// A group's load is the sum of the averages of all nodes. So it outlives a change of its leader or of the controller.
// Owner: BalanceService. Thread safety: the shard's thread.
#pragma once

#include <map>

#include "broker/service/balance/balance.pb.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class UsageMeter {
 public:
  explicit UsageMeter(ServiceContext& context) : context_(context) {}

  /// Returns this shard's groups and load. The controller's shard adds the figures of the whole node.
  pb::NodeUsage measure();

 private:
  struct Metered {
    std::uint64_t load_bytes = 0, memory_appends = 0;  ///< the replica's counters at the last look
    double load = 0;
    SteadyTime keeps_leader_until{0};
  };
  void count_loads();
  void describe(const Replica& replica, pb::NodeUsage::Group& group) const;
  void describe_node(pb::NodeUsage& usage) const;

  ServiceContext& context_;
  const SteadyTime started_at_ = context_.clock.steady();
  SteadyTime counted_at_ = started_at_;
  std::map<RaftGroupId, Metered> groups_;  ///< also those that have left, until their load has faded
  double present_load_ = 0;
};

}  // namespace sluice::broker
