// Logs and counts the elections and the pauses of one shard, and adapts its election timeout.
//
// A shard with frequent stalls asks for a longer timeout in its node's faults. Every shard uses the longest one that any
// node asks for. Invariant: the timeout is never shorter than the setting, and no guarantee depends on it.
// Owner: Leaders. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <optional>

#include "broker/core/cluster/stalls.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class Elections {
 public:
  explicit Elections(ServiceContext& context) : context_(context), stalls_(context.options.election_timeout) {}

  /// The own replica has another role, term or leader.
  void changed(RaftGroupId group, const GroupLeadership& before, const GroupLeadership& own);
  /// Call this every 100 ms. A late call shows a pause.
  void look();
  void add_faults(NodeFaults& faults) const;

 private:
  void note_stall(Millis length);
  void apply_timeout();

  ServiceContext& context_;
  Stalls stalls_;
  Millis timeout_ = context_.options.election_timeout;
  std::optional<SteadyTime> looked_at_, deposed_at_;
  SteadyTime stall_ended_{0};
  std::map<RaftGroupId, SteadyTime>
      lost_;  ///< the groups that deposed this shard, until it hears of their next leaders
};

}  // namespace sluice::broker
