// Describes the controller's Raft group. Only its leader knows the followers, so other nodes ask that one.
#pragma once

#include "broker/api/node_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// On the controller's shard. `done` is called once, perhaps inside this call.
void ask_for_quorum(ServiceContext& context, UniqueFunction<void(Quorum)> done);
/// Makes this shard answer the question of other nodes.
void add_quorum_handler(ServiceContext& context);

}  // namespace sluice::broker
