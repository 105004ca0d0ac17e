// DeleteRecords. A command of the partition's group moves the start of the log. So every replica,
// and every start after a crash, has the start that was acknowledged. Owner: ShardServices.
#pragma once

#include <vector>

#include "broker/api/topic_api.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class DeleteRecordsService {
 public:
  explicit DeleteRecordsService(ServiceContext& context) : context_(context) {}

  void remove(std::vector<DeleteRecordsPart> parts, Millis limit,
              UniqueFunction<void(std::vector<DeleteRecordsResult>)> done);

 private:
  ServiceContext& context_;
};

}  // namespace sluice::broker
