// The topics that a Kafka client gets when it asks for all of them. Pure.
#pragma once

#include "broker/core/cluster_view.h"
#include "broker/core/coordinator_topics.h"

namespace sluice::broker {

/// Kafka's clients know `__consumer_offsets`. The feeds of tables are left out, because some clients' patterns ignore
/// the mark 'internal', and would read them.
inline bool is_listed_for_kafka(const TopicInfo& topic) {
  return topic.phase != TopicPhase::deleting && (!topic.internal || topic.name == kGroupsTopic);
}

}  // namespace sluice::broker
