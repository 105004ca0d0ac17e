// DeleteRecords. A command of the partition's group moves the start of the log. So every replica,
// and every start after a crash, has the start that was acknowledged. The queues are asked first.
#pragma once

#include <vector>

#include "broker/api/topic_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

void trim_partitions(ServiceContext& context, std::vector<DeleteRecordsPart> parts, Millis limit,
                     UniqueFunction<void(std::vector<DeleteRecordsResult>)> done);

}  // namespace sluice::broker
