// Checks one segment or one checkpoint on the disk. Owner: Scrubber or Healer. Thread safety: the shard's thread.
#pragma once

#include <utility>
#include <vector>

#include "broker/shard/damage/damage_site.h"
#include "storage/log/repair/segment_walk.h"

namespace sluice::broker {

class SegmentCheck {
 public:
  /// Further holes extend the last one.
  static constexpr std::size_t kMostHoles = 256;

  explicit SegmentCheck(storage::SegmentWalk walk) : walk_(std::move(walk)) {}

  storage::Progress step(const PartitionState& state);
  const storage::SegmentWalk& walk() const { return walk_; }
  bool is_damaged() const { return !holes_.empty(); }
  /// They include the batches with a wrong leader epoch.
  const std::vector<storage::Hole>& holes() const { return holes_; }

 private:
  void add_hole(Offset from, Offset to);

  storage::SegmentWalk walk_;
  LeaderEpoch epoch_{-1};
  std::vector<storage::Hole> holes_;
};

/// Checks the frames of the file (checkpoint_file.h).
class CheckpointCheck {
 public:
  explicit CheckpointCheck(storage::BlockReader file) : file_(std::move(file)) {}

  storage::Progress step();
  /// Of a check that is done.
  bool is_damaged() const { return !has_ended_ || position_ != file_.size(); }
  std::uint64_t read_bytes() const { return file_.read_bytes(); }

 private:
  storage::BlockReader file_;
  std::uint64_t position_ = 0;
  bool has_ended_ = false;
};

}  // namespace sluice::broker
