// The queues of a group's partitions as part of its state. The controller attaches, alters and detaches them. All other
// changes come from their leaders, through the QueueLog.
//
// This machine comes before PartitionMachine in Replica's list, so that it sees the deletion of a partition. A checkpoint may
// have a queue without its partition. The journal then has that deletion, which also removes the spool.
// Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/core/queues/queue_snapshot.h"
#include "broker/group/queue_log.h"
#include "broker/group/state_machine.h"

namespace sluice::broker {

class QueueMachine final : public StateMachine, private ChangedQueues {
 public:
  /// `partitions` makes and deletes the spools.
  QueueMachine(GroupShared& group, Appends& appends, StateMachine& partitions);
  ~QueueMachine() override;

  // StateMachine
  std::optional<Result<std::uint64_t>> apply(const Command& command, std::int64_t time_ms) override;
  void capture(Capture& into) override;
  Result<void> restore(const Checkpoint& from) override;
  void lead() override;
  void follow(const Error& why) override;

  // ---- The applied state ----
  const AttachedQueues& all() const { return queues_; }
  const QueueState* find(const PartitionId& partition, QueueId queue) const;
  std::vector<const QueueState*> in(const PartitionId& partition) const;

  // ---- The records that queues still need. Retention, compaction and trims ask here ----
  /// The lowest offset that `retention.ms` must not delete; nullopt: there is none.
  std::optional<Offset> holds_from(const PartitionId& partition) const;
  /// Lowers `end` to the first offset that compaction must not remove.
  Offset compactable_below(const PartitionId& partition, Offset end) const;
  /// Returns the first waiting or dead job that is not in its spool, or else the end of the range.
  Offset first_job_for_spool(const PartitionId& partition, OffsetRange within) const;

  // ---- The leader ----
  /// Returns the open log. The group is ready.
  const std::shared_ptr<QueueLog>& log();
  bool wants_to_submit() const { return log_ && log_->wants_to_submit(); }
  void submit() { log_->submit(); }

 private:
  // ChangedQueues
  QueueState* attached_at(LogIndex index) override;
  void spool_added(const PartitionId& spool, std::uint64_t segment_bytes) override;

  Result<std::uint64_t> attach(const AttachQueueCommand& command);
  void alter(const AlterQueueCommand& command);
  void detach(const PartitionId& partition, QueueId queue);
  void tell(const PartitionId& partition, QueueId queue) const;

  GroupShared& group_;
  Appends& appends_;
  StateMachine& partitions_;
  AttachedQueues queues_;
  std::map<std::pair<PartitionId, QueueId>, QueueState*> by_partition_;
  std::shared_ptr<QueueLog> log_;
};

}  // namespace sluice::broker
