// Frees a full disk by swapping segments for smaller ones. Each swap is a Repair, whose rules keep purged keys from coming back.
//
// - A trim can end within a segment. That segment is cut: the new one has only the records from the log's start on.
// - A follower that has stopped for lack of space gets neither tombstones nor newer values, so its own passes of compaction
//   find nothing. It takes the leader's compacted segments instead.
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
  using Place = std::tuple<RaftGroupId, PartitionId, Offset>;  ///< of an offset in a segment
  std::optional<Place> first_after(const std::optional<Place>& place) const;
  std::optional<Place> best_cut() const;
  void forget_failed_cuts();
  void begin_at(const Place& place);

  DamageSite& site_;
  Place last_;
  std::optional<Offset> cut_at_;  ///< the log's start, if the last swap was a cut
  std::unique_ptr<Repair> repair_;
  SteadyTime wanted_until_{0}, rests_until_{0};
  std::optional<SteadyTime> cuts_again_at_;  ///< set after a cut has failed
};

}  // namespace sluice::broker
