// Moves records of a group from memory to their segments, a few logs at a time. Committed records are in the journal's
// flush buffers first; they have to leave before those run out. It also counts what the logs' files hold below their
// starts, since only a checkpoint lets go of that.
// Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "broker/group/replica_context.h"

namespace sluice::broker {

/// Bytes of deleted records that stay on the disk until a checkpoint covers the deletion.
struct Garbage {
  std::uint64_t bytes = 0;
  std::optional<SteadyTime> since;  ///< none: there is nothing
  bool urgent = false;              ///< it takes room from the budget for telemetry, or is damaged
};

class Spill {
 public:
  explicit Spill(GroupShared& group) : group_(group) {}

  /// Takes note of what the partition's log holds in memory, and of the files that it does not need any more.
  void count(Partition& partition);
  /// The partition is deleted.
  void forget(const Partition& partition);
  /// Starts to write what is only in memory, a few logs at a time, unless that is under way. A log's first spill in
  /// this life looks at its files, which blocks: unless it is urgent those go one after the other, a turn each.
  void start(bool urgent = true);
  /// The time of the oldest batch that start_oldest() would write. nullopt: it can write none now.
  std::optional<std::int64_t> oldest_ms();
  /// Starts one write of the log that has this batch. Returns the bytes that the log had to spill before it.
  std::size_t start_oldest();
  /// An entry with runs is applied when their logs have spilled everything. Returns whether it has to wait for that.
  bool comes_first(const SharedBytes& payload);
  /// Starts to spill this one log, unless that is under way or the disk is full.
  void settle(Partition& partition, bool hurried = true);
  bool under_way() const { return under_way_ > 0; }
  std::size_t unspilled_bytes() const { return unspilled_bytes_; }
  /// The disk had no space a moment ago.
  bool refused() const { return group_.context.clock.steady() < again_; }
  void drop_tails();

  const Garbage& garbage() const { return garbage_; }
  void add_garbage(std::uint64_t bytes, bool urgent = false);
  /// A checkpoint that covers the garbage begins; it ended, and is durable or not.
  void checkpoint_begins() { captured_garbage_ = std::exchange(garbage_, {}); }
  void checkpoint_failed() {
    if (captured_garbage_.since)
      garbage_ = {garbage_.bytes + captured_garbage_.bytes, captured_garbage_.since,
                  garbage_.urgent || captured_garbage_.urgent};
  }

 private:
  Partition* next(bool urgent);
  UniqueFunction<void(Result<void>)> take_next();
  void ended(const PartitionId& id, const Result<void>& result);

  GroupShared& group_;
  /// The partitions with something to spill, by the time of their oldest batch. next() corrects outdated entries.
  std::multimap<std::int64_t, PartitionId> dirty_;
  std::size_t unspilled_bytes_ = 0;
  int under_way_ = 0;
  SteadyTime again_{0};                 ///< not before, after the disk was full
  Garbage garbage_, captured_garbage_;  ///< since the last checkpoint began; before that, while it is taken
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
