// The topics that a Kafka client gets when it asks for all of them.
#pragma once

#include "broker/api/node_api.h"
#include "broker/core/coordinator_topics.h"
#include "broker/kafka/call.h"

namespace sluice::broker {

/// Kafka's clients know `__consumer_offsets`. The feeds of tables are left out, because some clients' patterns ignore
/// the mark 'internal', and would read them.
/// A consumer without a group looks for a coordinator, too, and so makes the topic. It is listed from its first record
/// on, so that the lists stay the same where nobody uses groups.
inline bool is_listed_for_kafka(const KafkaCall& call, const TopicInfo& topic) {
  return topic.phase != TopicPhase::deleting &&
         (!topic.internal || (topic.name == kGroupsTopic && call.broker().nodes().has_stored_groups()));
}

}  // namespace sluice::broker
