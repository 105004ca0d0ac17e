// A shard has links only to the nodes with which it shares groups. These functions say which links those are, and let the
// shard use the first shard's links for all other nodes. Thread safety: the shard's thread.
#pragma once

#include "broker/service/cluster/peers.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// Calls Peers::need() for each link that a row or a configuration needs.
void name_needed_links(const ServiceContext& context);

// As in PeerService.
void ask_over_first_link(ServiceContext& context, NodeId node, RaftGroupId group, const SharedBytes& question,
                         UniqueFunction<void(Result<SharedBytes>)> done);
void answer_on_shard_of(ServiceContext& context, RaftGroupId group, const SharedBytes& question,
                        UniqueFunction<void(SharedBytes)> done);

}  // namespace sluice::broker
