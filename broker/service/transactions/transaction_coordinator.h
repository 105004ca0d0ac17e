// The coordinator of the transactional ids in one partition of `__transaction_state`, for one term of its leader.
//
// The partition's latest records hold the rows of all ids. An id that is in use also has a TransactionalId.
// Invariants: each id with an open transaction has its object. The row of an id without an object is applied.
// Owner: TransactionService. Thread safety: the shard's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "broker/core/transactions/idle_ids.h"
#include "broker/core/transactions/transactional_id.h"
#include "broker/service/groups/row_writer.h"
#include "broker/service/requests/deadline_queue.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

class TransactionCoordinator final : private TransactionHost {
 public:
  /// Continues the open transactions.
  TransactionCoordinator(ServiceContext& context, const LocalPartition& led);

  /// Answers everybody who waits. The object must be destroyed next.
  void stop(const Error& why);
  RaftGroupId raft_group() const { return raft_group_; }

  /// Makes the id if it is new. Beyond its share of the limit, the coordinator first counts the ids of the cluster.
  /// Errors: also limit_reached.
  void init(const std::string& id, TransactionalId::Init request, TransactionalId::Identified done);
  /// Calls `work(TransactionalId&, done)`. Errors: unknown_transaction.
  template <class Done, class Work>
  void with(const std::string& id, Done done, Work&& work) {
    TransactionalId* const found = find(id);
    if (found == nullptr)
      return refuse_unknown(id, [done = std::move(done)](Error why) mutable { done(fail(std::move(why))); });
    work(*found, std::move(done));
    touch(id);
  }

  std::optional<TransactionRow> row(std::string_view id) const;
  using Visit = std::function<void(std::string_view id, const TransactionRow& row)>;
  void for_each_open(const Visit& visit) const;
  void for_each(const Visit& visit) const;
  std::size_t id_count() const { return records_->size(); }

  /// Removes some of the ids that have expired.
  void expire_some();

 private:
  struct Active {
    std::unique_ptr<TransactionalId> id;
    SteadyTime due = SteadyTime::max();  ///< of its entry in deadlines_
  };
  using Deadline = std::pair<std::string, SteadyTime>;

  // TransactionHost
  SteadyTime now() const override { return context_.clock.steady(); }
  std::int64_t wall_ms() const override { return context_.cluster_time().count(); }
  LeaderEpoch leader_epoch() const override { return leader_epoch_; }
  void write(const std::string& id, const TransactionRow& row, UniqueFunction<void(Result<void>)> done) override;
  void send_markers(const std::string& id, const TransactionRow& row, UniqueFunction<void()> done) override;
  void note_end(const std::string& id, Decision decision, EndCause cause) override;

  void init_counted(const std::string& id, bool has_room, TransactionalId::Init request,
                    TransactionalId::Identified done);
  TransactionalId* find(const std::string& id);
  TransactionalId& activate(const std::string& id, TransactionRow row);
  /// To be called after whatever may have changed the id.
  void touch(const std::string& id);
  void write_row(CoordinatorRow row, RowWriter::Done done);
  void refuse_unknown(const std::string& id, UniqueFunction<void(Error)> done);
  /// Returns whether an id had been idle for so long.
  bool remove_longest_idle(Millis idle);

  ServiceContext& context_;
  const TransactionOptions& options_;
  const RaftGroupId raft_group_;
  const LeaderEpoch leader_epoch_;
  const std::shared_ptr<const LatestRecords> records_;
  RowWriter writer_;
  std::map<std::string, Active, std::less<>> active_;
  std::set<std::string, std::less<>> removing_;  ///< their tombstones are under way
  IdleIds idle_ids_;
  DeadlineQueue<Deadline> deadlines_;
  const std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< questions under way hold it weakly
};

}  // namespace sluice::broker
