// A node that lags does not know a topic that another node has just created. So it catches up before it denies a topic or a
// partition, and before it lists the topics. The gate does that for its calls (topic_waits.h). A handler that reads the view
// calls TableApi::catch_up(). Pure.
#pragma once

#include <utility>

#include "broker/core/cluster/cluster_view.h"

namespace sluice::broker {

/// Without a controller or a sound disk, the wait would only delay the answer.
inline bool can_catch_up(const ClusterView& view, NodeId self) {
  return view.node_rows().size() > 1 && view.leadership(kControllerGroup).ready && view.faults(self).can_write();
}

/// `known` is this node's row of the topic, or nullptr.
inline bool lacks_partition(const TopicInfo* known, PartitionIndex partition) {
  return known == nullptr || known->phase != TopicPhase::live ||
         std::cmp_greater_equal(partition.value, known->partitions.size());
}

/// Whether catching up may bring the partition.
inline bool may_be_new(const TopicInfo* known, const ClusterView& view, NodeId self,
                       PartitionIndex partition = PartitionIndex(0)) {
  return lacks_partition(known, partition) && can_catch_up(view, self);
}

}  // namespace sluice::broker
