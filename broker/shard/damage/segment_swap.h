// Lets compaction free the disk of a follower that has stopped for lack of space. Such a follower gets neither tombstones
// nor newer values, so its own passes find nothing. It swaps its segments for the leader's compacted ones instead. Each
// swap is a Repair, whose rules keep purged keys from coming back.
//
// Invariants: one swap is under way at most, and none in a damaged partition. Owner: Healer. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <optional>
#include <tuple>

#include "broker/shard/damage/damage_site.h"

namespace sluice::broker {

class Repair;

class SegmentSwap {
 public:
  explicit SegmentSwap(DamageSite& site);
  ~SegmentSwap();

  /// Once a second.
  void look();
  bool has_work() const { return repair_ != nullptr; }
  storage::Progress step();
  /// Ends a swap in this group, and removes its unfinished files.
  void cancel(RaftGroupId group);

 private:
  using Place = std::tuple<RaftGroupId, PartitionId, Offset>;  ///< of a segment's last offset
  std::optional<Place> first_after(const std::optional<Place>& place) const;
  void begin_at(const Place& place);

  DamageSite& site_;
  Place last_;
  std::unique_ptr<Repair> repair_;
  SteadyTime wanted_until_{0}, rests_until_{0};
};

}  // namespace sluice::broker
