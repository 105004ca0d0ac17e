// The state of a group at one index, for a checkpoint. The capture takes a few partitions at a time, while the group
// goes on. It takes a partition early that is about to change. So the checkpoint is consistent, and no turn takes long.
// A partition is taken as a PartitionSnapshot, which reads the producers later, a few at a time.
//
// Invariants: each partition that was there at the index is taken once, or named as deleting if it was deleted before
// its turn came; one that came later is not taken. Partitions and tables outlive the capture or are told of by
// before_delete(). Owner: Replica, for its Checkpointer.
#pragma once

#include <tsl/robin_map.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/core/partition/latest_records.h"
#include "broker/core/partition/partition_snapshot.h"
#include "broker/core/tables/table_snapshot.h"
#include "broker/group/checkpoint_file.h"
#include "broker/group/partition.h"

namespace sluice::broker {

class QueueSnapshot;
struct QueueState;

class Capture {
 public:
  using Partitions = tsl::robin_map<PartitionId, std::unique_ptr<Partition>>;

  /// `number`: greater than that of any capture before.
  Capture(std::uint64_t number, CheckpointHeader header) : number_(number), header_(std::move(header)) {}
  /// `partitions` as they are now, and those whose files are not removed yet.
  void add_partitions(Partitions& partitions, std::vector<PartitionId> deleting, const ProducerExpiry& expiry);
  void add_table(const TableState& table) { tables_.push_back(std::make_unique<TableSnapshot>(table)); }
  void add_queue(std::shared_ptr<QueueState> queue);

  const CheckpointHeader& header() const { return header_; }
  std::uint64_t number() const { return number_; }

  // ---- Called by who applies, before it changes something ----
  void before_change(Partition& partition) {
    if (partition.captured != number_) take_early(partition);
  }
  void before_delete(Partition& partition);
  void before_write(const WriteTableCommand& write);
  /// What is held since it changed. Applying waits for the checkpoint when it becomes much.
  std::size_t early_bytes() const;

  // ---- Called by the Checkpointer ----
  /// A partition's state, and its log on disk is marked there. To be let go of before the capture is.
  struct Taken {
    PartitionId id;
    std::unique_ptr<PartitionSnapshot> state;
    std::optional<storage::LogState> log;  ///< of a memory topic, that has none to be synced
  };
  /// The next one; nullopt: that was all.
  std::optional<Taken> next();
  /// The latest records of partitions whose chunks are not all taken. The caller takes them before the partitions: what
  /// changes meanwhile is kept, and the partitions wait for their logs.
  struct Latest {
    PartitionId id;
    std::unique_ptr<LatestSnapshot> records;
  };
  std::deque<Latest>& latest() { return latest_; }
  /// The same for queues.
  std::deque<std::shared_ptr<QueueSnapshot>>& queues() { return queues_; }
  /// Tables whose chunks are not all taken; the caller takes them.
  std::vector<std::unique_ptr<TableSnapshot>>& tables() { return tables_; }
  /// Deleted before they were in the checkpoint: their logs can't be vouched for, and the journal confirms it.
  std::vector<PartitionId>& deleting() { return deleting_; }
  /// Partitions that had garbage when they were taken.
  const std::vector<PartitionId>& with_garbage() const { return with_garbage_; }

 private:
  Taken take(Partition& partition);
  void take_early(Partition& partition);

  const std::uint64_t number_;
  const CheckpointHeader header_;
  Partitions* partitions_ = nullptr;
  std::vector<PartitionId> ids_;  ///< of partitions_ at the index
  std::size_t next_ = 0;
  ProducerExpiry expiry_;
  std::size_t kept_bytes_ = 0;  ///< of all snapshots of partitions and queues; before those
  std::deque<Taken> early_;
  std::size_t early_bytes_ = 0;  ///< what they take themselves
  std::deque<Latest> latest_;
  std::deque<std::shared_ptr<QueueSnapshot>> queues_;
  std::vector<std::unique_ptr<TableSnapshot>> tables_;
  std::vector<PartitionId> deleting_;
  std::vector<PartitionId> with_garbage_;
};

}  // namespace sluice::broker
