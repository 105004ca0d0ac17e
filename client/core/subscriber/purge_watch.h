// Notices that compaction has removed tombstones between two deliveries of a partition.
//
// A tombstone goes only after the older records of its key. So a reader is safe if it has passed the purged offsets, or if
// all its records come from a log with the same purges. Pure. Owner: Inbox::Part or TopicFollower.
#pragma once

#include <cstdint>
#include <optional>

namespace sluice {

class PurgeWatch {
 public:
  /// The next delivery begins at `from`.
  void delivered(std::int64_t from, std::int64_t purged_below) {
    missed_deletes_ |= from < purged_below && purged_below != purged_below_.value_or(purged_below);
    purged_below_ = purged_below;
  }
  bool missed_deletes() const { return missed_deletes_; }

 private:
  std::optional<std::int64_t> purged_below_;  ///< of the last delivery
  bool missed_deletes_ = false;
};

}  // namespace sluice
