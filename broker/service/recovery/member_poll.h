// Asks all members about their replicas, and chooses the sources of closed groups from the answers.
// Thread safety: the first shard's thread.
#pragma once

#include "broker/api/node_status.h"
#include "broker/archive/archive.pb.h"
#include "broker/core/cluster/recovery_row.pb.h"
#include "broker/service/recovery/recovery.pb.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

pb::RecoveryRow recovery_row(const ServiceContext& context);
/// Its term is 0 if the restart has no part.
pb::PartSummary part_of(const GroupRestart& restart);

struct MemberPoll {
  std::map<NodeId, pb::RecoveryAnswer> nodes;
  std::map<RaftGroupId, std::map<NodeId, pb::RecoveryAnswer::Group>> groups;
  std::vector<NodeId> silent;

  bool is_led(RaftGroupId group) const;
};

/// It leaves out the nodes that are still joining, which have no replica but the controller's. `done` is never called inside.
void poll_members(ServiceContext& context, const pb::RecoveryQuestion& question, const std::set<NodeId>& lost,
                  UniqueFunction<void(MemberPoll)> done);

/// Gives each group its newest copy, a node and a term. A part goes to the node with the most room, the largest first.
/// One that fits nowhere gets no source. Each member must have answered.
std::vector<PlannedRestart> choose_sources(const ServiceContext& context, const MemberPoll& poll,
                                           std::vector<PlannedRestart> groups);

}  // namespace sluice::broker
