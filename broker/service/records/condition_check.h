// Says whether a batch may have a condition. Its leader checks the condition itself (broker/core/partition/key_tables.h).
#pragma once

#include "broker/core/topics/topic_settings.h"
#include "broker/service/service_context.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {

/// Errors: invalid_argument, unsupported and not_ready (the cluster's level).
Result<void> allows_condition(const ServiceContext& context, const TopicSettings& topic, const BatchHeader& batch,
                              Acks acks);

}  // namespace sluice::broker
