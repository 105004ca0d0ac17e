// Turns the acknowledgements of a share group's member into the outcomes of jobs. Pure. Owner: broker/kafka.
#pragma once

#include <span>
#include <vector>

#include "broker/api/work_api.h"
#include "protocol/kafka/share_fetch.h"

namespace sluice::broker {

/// Appends the outcomes in one partition. Equal neighbours become one. Errors: malformed; nothing is appended then.
Result<void> append_acknowledgements(const PartitionId& partition, std::span<const kafka::AcknowledgementBatch> batches,
                                     bool may_renew, std::vector<Settlement>& settlements);

}  // namespace sluice::broker
