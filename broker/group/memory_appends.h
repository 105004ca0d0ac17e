// Appends to the partitions of memory topics. The leader takes the batches by itself, past its barrier and without an
// entry in Raft. Raft only knows which offsets may have been issued, in blocks of kOffsetBlock. A leader issues only
// offsets that an entry of its own term reserved (the first block comes with the creation). It begins its life above
// all that was reserved before. So no offset is issued twice. Owner: Replica. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <vector>

#include "broker/group/appends.h"

namespace sluice::broker {

class MemoryAppends {
 public:
  MemoryAppends(GroupShared& group, Appends& appends) : group_(group), appends_(appends) {}

  void add(Partition& partition, AppendRequest request);
  /// The leader begins with the partition empty, above all offsets that were issued. `made_now`: by this very leader.
  void begin_life(Partition& partition, bool made_now);
  /// Of all partitions in memory.
  void begin_lives();
  void end_life(Partition& partition, const Error& why);
  /// Retention by age: cheap, for more often than that of other topics.
  void expire();
  /// The number of batches that have come.
  std::uint64_t count() const { return count_; }

 private:
  bool take(Partition& partition, AppendRequest& request);
  void take_waiting(Partition& partition);
  void refuse_waiting(Partition& partition, const Error& why);
  void reserve_offsets(Partition& partition, Offset needed);
  std::int64_t age_clock_ms() const;

  GroupShared& group_;
  Appends& appends_;
  std::uint64_t count_ = 0;
  std::vector<PartitionId> ageing_;                        ///< partitions with records
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);  ///< callbacks hold it weakly
};

}  // namespace sluice::broker
