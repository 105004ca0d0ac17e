// Aborts a transaction that is open in a partition although no coordinator knows it. That takes lost data, such as a
// damaged row. But such a transaction would hold back the partition's readers for ever.
//
// The leader asks all coordinators when it has seen a transaction for more than the longest timeout. Its marker names the
// first offset, so it can't end a later transaction. Owner: TransactionService. Thread safety: the shard's thread.
#pragma once

#include <map>

#include "broker/service/service_context.h"

namespace sluice::broker {

class OrphanWatch {
 public:
  explicit OrphanWatch(ServiceContext& context) : context_(context) {}

  /// Called about once a second. It looks at the partitions less often.
  void sweep();

 private:
  struct Seen {
    RaftGroupId group;
    OpenTransaction transaction;
    SteadyTime since{0};
  };
  using Sightings = std::map<PartitionId, Seen>;
  void ask_about(Sightings overdue);
  void abort(const PartitionId& partition, const Seen& orphan);

  ServiceContext& context_;
  Sightings seen_;  ///< the oldest transaction of each partition that is led here
  SteadyTime next_look_{0};
};

}  // namespace sluice::broker
