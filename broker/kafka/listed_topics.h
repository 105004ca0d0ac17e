// The topics that a Kafka client gets when it asks for all of them.
#pragma once

#include "broker/api/node_api.h"
#include "broker/core/cluster/spread.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/kafka/call.h"

namespace sluice::broker {

/// Kafka's clients know `__consumer_offsets`. The feeds of tables are left out, because some clients' patterns ignore
/// the mark 'internal', and would read them.
/// A consumer without a group looks for a coordinator, too, and so makes the topic. It is listed from its first record
/// on, so that the lists stay the same where nobody uses groups. A node that may lack its replicas always lists it.
inline bool is_listed_for_kafka(const KafkaCall& call, const TopicInfo& topic) {
  if (topic.phase == TopicPhase::deleting) return false;
  if (!topic.internal) return true;
  return topic.name == kGroupsTopic &&
         (call.broker().nodes().has_stored_groups() || has_spread_groups(call.broker().cluster(call.caller())));
}

}  // namespace sluice::broker
