// Counts the places that each user's idempotent producers take in this shard's partitions. On a guarded node one user may
// take three quarters of the places that other producers leave of `log.max_producers`, so others still find room.
//
// Invariants: a place is counted once, from its first batch until a sweep finds that the partition has forgotten the
// producer. The counts are in memory only, so places from before a start or from another leader count as those of others.
// Owner: ProduceService. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>

#include "broker/group/partition.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class ProducerShares {
 public:
  explicit ProducerShares(ServiceContext& context) : context_(context) {}

  /// Errors: busy.
  Result<void> admit(const Login& login, Replica& replica, const AppendRequest& append);
  /// Looks at some of the places. Called about once a second.
  void sweep();

 private:
  using Key = std::pair<PartitionId, ProducerId>;
  struct Place {
    RaftGroupId group;
    std::shared_ptr<UserBudget> budget;
    SteadyTime since;
  };

  ServiceContext& context_;
  std::map<Key, Place> places_;
  Key swept_up_to_ = {};
};

}  // namespace sluice::broker
