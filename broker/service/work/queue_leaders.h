// The queues of one shard. It keeps a leader for each queue in each partition that is led here, and runs their reviews. It
// follows the applied state of the Raft groups, and never the ClusterView, which may lag.
//
// Invariant: each call first follows the changes that were reported, so it meets no leader that has ended.
// Owner: WorkService. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "broker/service/work/queue_desk.h"

namespace sluice::broker {

class QueueLeaders {
 public:
  static constexpr ServiceName kName = ServiceName::queue_leaders;

  QueueLeaders(ServiceContext& context, CallWorker call);
  ~QueueLeaders();

  /// Calls `work(QueueDesk&)`.
  template <class Work>
  void at_desk(QueueId queue, Work&& work) {
    follow_changes();
    QueueDesk& desk = desk_of(queue);
    work(desk);
    if (desk.is_unused()) desks_.erase(queue);
  }

  /// The leaders in a partition, also in one that damage has stopped. The pointers are valid for this step.
  std::vector<QueueLeader*> in(const PartitionId& partition);
  /// The number of trims that wait for a transaction (waiting_trim.h).
  std::size_t& held_trims() { return held_trims_; }

  // See WorkService.
  Result<QueueLeader*> find(RaftGroupId group, const PartitionId& partition, QueueId queue);
  Result<void> add_figures(RaftGroupId group, std::optional<QueueId> queue, pb::LedQueues& into);
  std::size_t worker_count(QueueId queue) const;
  void partition_changed(const PartitionId& partition);
  void queue_changed(RaftGroupId group, const PartitionId& partition, QueueId queue);
  void queues_changed(RaftGroupId group, const std::optional<PartitionId>& partition);

 private:
  using Key = std::pair<PartitionId, QueueId>;
  QueueDesk& desk_of(QueueId queue) { return desks_.try_emplace(queue, context_, call_).first->second; }
  void follow_changes();
  void remove_ended(const std::optional<PartitionId>& partition, std::optional<QueueId> only);
  void lead(Replica& replica, const std::shared_ptr<QueueState>& applied, bool for_retention = false);
  void step_soon();
  void step();

  ServiceContext& context_;
  const CallWorker call_;
  QueuesOfShard shard_;
  std::map<QueueId, QueueDesk> desks_;
  std::map<Key, QueueLeader*> leaders_;
  std::set<std::tuple<RaftGroupId, std::optional<PartitionId>, std::optional<QueueId>>> changed_;  ///< nullopt: all
  std::vector<Key> woken_;
  std::vector<std::shared_ptr<QueueLeader>> ended_;  ///< until the next step, because one may be calling
  std::size_t held_trims_ = 0;
  bool steps_ = false;
  Clock::TimerId timer_ = 0;
};

}  // namespace sluice::broker
