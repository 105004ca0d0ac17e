// A position does not move while its partition has nothing to process. This class takes that idle time out of
// TopicLag::unmoved_ms: a position counts as unmoved at most since the time of the record that waits there.
// It reads that record once. Owner: GroupService. Thread safety: its shard.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

#include "broker/api/group_lags.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class WaitingTimes {
 public:
  explicit WaitingTimes(ServiceContext& context) : context_(context) {}
  /// `done` may be called inside this call.
  void correct(GroupLags lags, UniqueFunction<void(GroupLags)> done);

 private:
  using Place = std::pair<PartitionId, Offset>;
  GroupLags corrected(GroupLags lags);

  ServiceContext& context_;
  std::map<Place, std::int64_t> times_;  ///< only of the records that waited at the last call
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace sluice::broker
