// Transactions: brings each request to the coordinator of its transactional id, and the answer back.
//
// An id belongs to a partition of `__transaction_state`, and its coordinator is where that partition is led. The first
// client makes the topic. Every thread has this service; a shard that leads such partitions also has their coordinators.
// Owner: ShardServices. Thread safety: the thread of the context.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/api/transaction_api.h"
#include "broker/core/cluster/clock_watch.h"
#include "broker/service/service_context.h"
#include "broker/service/topics/coordinator_lookup.h"
#include "broker/service/transactions/orphan_watch.h"

namespace sluice::broker {

class TransactionCoordinator;

class TransactionService final : public TransactionApi {
 public:
  static constexpr ServiceName kName = ServiceName::transactions;

  explicit TransactionService(ServiceContext& context);
  ~TransactionService() override;

  /// A Raft group of this shard has got or lost its leader here.
  void leadership_changed(RaftGroupId group, bool ready);
  /// Expires ids, looks for orphans, and renews the figures. Called about once a second.
  void sweep();
  /// Answers everybody who waits. Their clients look for the coordinator again.
  void drain();

  // TransactionApi
  void find_coordinators(const CallerPtr&, std::vector<std::string> ids, Millis timeout,
                         UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void init(const CallerPtr& caller, InitTransactions request,
            UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void add_partitions(const CallerPtr& caller, TransactionWriter writer, std::vector<TransactionPart> parts,
                      UniqueFunction<void(std::vector<Result<void>>)> done) override;
  void add_positions(const CallerPtr& caller, TransactionWriter writer, std::string group,
                     UniqueFunction<void(Result<void>)> done) override;
  void end(const CallerPtr& caller, TransactionWriter writer, Decision decision,
           UniqueFunction<void(Result<ProducerIdentity>)> done) override;
  void attach(const CallerPtr& caller, TransactionWriter writer, UniqueFunction<void(Result<void>)> done) override;
  void abort(const CallerPtr&, std::string id, UniqueFunction<void(Result<void>)> done) override;
  void describe(const CallerPtr&, std::vector<std::string> ids,
                UniqueFunction<void(std::vector<TransactionDescription>)> done) override;
  void list(const CallerPtr&, TransactionFilter filter, UniqueFunction<void(TransactionList)> done) override;

 private:
  /// Calls `work(coordinator, id, answer)` on the coordinator's shard, and `done` with the answer here.
  template <class Outcome, class Work>
  void ask_coordinator(std::string id, UniqueFunction<void(Outcome)> done, Work work);
  /// The same with `work(TransactionalId&, answer)`.
  template <class Outcome, class Work>
  void ask_id(std::string id, UniqueFunction<void(Outcome)> done, Work work);
  /// Calls `work(producer id, done)` with an id that nobody has had.
  template <class Work>
  void with_unused_id(UniqueFunction<void(Result<ProducerIdentity>)> done, Work work);
  void add(const CallerPtr& caller, TransactionWriter writer, std::vector<PartitionId> partitions,
           UniqueFunction<void(Result<void>)> done);
  using Descriptions = std::vector<TransactionDescription>;
  void describe_rest(std::vector<std::string> ids, Descriptions described, UniqueFunction<void(Descriptions)> done);

  Result<PartitionRoute> route(const std::string& id) const;
  /// The coordinator of a partition that is led here. Errors: not_leader, not_ready.
  Result<TransactionCoordinator*> coordinator(RaftGroupId group, PartitionIndex partition);
  void load(RaftGroupId group, PartitionIndex from);
  void expire(PartitionIndex from);

  ServiceContext& context_;
  CoordinatorLookup lookup_;
  ClockWatch clocks_;
  OrphanWatch orphans_{context_};
  std::map<PartitionIndex, std::unique_ptr<TransactionCoordinator>> coordinators_;
};

}  // namespace sluice::broker
