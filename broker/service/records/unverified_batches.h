// Transactional batches wait here until the coordinator has confirmed their transaction (verification.h). Only the first
// batch of a transaction in a partition causes a question. Later ones wait behind it, and share its outcome.
// They ask again if it was outside of any transaction.
//
// Invariants: a writer's batches for one partition keep their order. The memory of requests bounds those that wait.
// Owner: ProduceService, on the shard of the partitions. Thread safety: the shard's thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "broker/group/partition.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class UnverifiedBatches {
 public:
  explicit UnverifiedBatches(ServiceContext& context) : context_(context) {}

  /// Passes a batch to its replica, at once or after its verification.
  void produce(const std::string& id, Replica& replica, AppendRequest append);
  /// Sends one question for all batches that produce() has got from one request.
  void ask(const std::string& id, TransactionVersion version);

 private:
  using Producer = std::pair<ProducerId, std::int16_t>;
  using Key = std::tuple<PartitionId, Producer, std::string>;
  struct Queue {
    RaftGroupId group;
    std::vector<AppendRequest> batches = {};
  };
  void release(const Key& key, const Result<Verification>& verified);

  ServiceContext& context_;
  std::map<Key, Queue, std::less<>> waiting_;
  std::map<Producer, std::vector<PartitionId>> unasked_;
};

}  // namespace sluice::broker
