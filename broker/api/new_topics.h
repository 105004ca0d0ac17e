// A node that lags does not know a topic that another node has just created. So a listener calls TableApi::catch_up()
// before it denies one. Pure.
#pragma once

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

/// Whether catching up may bring the topic, of which `known` is this node's row or nullptr. Without a controller or a sound
/// disk the wait would only delay the answer.
inline bool may_be_new(const TopicInfo* known, const ClusterView& view, NodeId self) {
  return (known == nullptr || known->phase != TopicPhase::live) && view.node_rows().size() > 1 &&
         view.leadership(kControllerGroup).ready && view.faults(self).can_write();
}

}  // namespace sluice::broker
