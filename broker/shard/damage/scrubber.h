// Reads the checkpoints and segments of a shard once in a period, so that damage shows before somebody needs the data.
// It tells the replica of a damaged segment, and asks for a new checkpoint or index in place of a damaged one.
//
// A round goes through groups, partitions and offsets in ascending order, and takes half the period at most.
// Invariants: one read is under way at most. Between two rounds it has no timer, buffer or file. Each step looks for its
// partition again. Owner: Healer. Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/shard/damage/file_checks.h"
#include "broker/shard/damage/scrub_place.h"

namespace sluice::broker {

class Scrubber {
 public:
  /// `path` keeps the place. A period of 0 turns it off.
  Scrubber(DamageSite& site, std::string path, Millis period);
  ~Scrubber();
  Scrubber(const Scrubber&) = delete;
  Scrubber& operator=(const Scrubber&) = delete;

  /// Once a second: begins a round if one is due, and saves the place.
  void look();
  bool has_work() const { return bytes_per_s_ > 0 && timer_ == 0; }
  /// Only if has_work().
  storage::Progress step();
  /// The replica is destroyed.
  void forget(RaftGroupId group);

 private:
  bool load_place();
  void save_place();
  void choose_pace();
  void charge(std::uint64_t bytes);
  storage::Progress begin_group();
  void end_group();
  storage::Progress check_checkpoint(Replica& replica, CheckpointCheck& check);
  void begin_segment(Partition* partition);
  storage::Progress check_segment(Replica& replica, Partition& partition, SegmentCheck& check);

  DamageSite& site_;
  const std::string path_;
  const Millis period_;
  const SteadyTime first_look_;
  std::optional<storage::BlockReader> place_file_;
  bool has_place_ = false;
  ScrubPlace place_;
  SteadyTime saved_at_{0};
  std::weak_ptr<storage::File> saving_;
  bool is_saved_ = true;

  double bytes_per_s_ = 0;  ///< 0: no round is under way
  SteadyTime next_read_{0};
  Clock::TimerId timer_ = 0;

  bool in_group_ = false;
  std::vector<PartitionId> unread_;  ///< of the group; the last one is being read
  std::optional<Offset> until_;      ///< that partition's end when its turn came
  std::optional<CheckpointCheck> checkpoint_;
  std::optional<SegmentCheck> segment_;
};

}  // namespace sluice::broker
