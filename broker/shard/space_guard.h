// Watches the free space of one disk for a shard. The disk must have room for the records that are only in memory, and
// for checkpoints. While it has less, producing is refused. Deletes, start-offset advances and votes stay possible
// through the Reserve, even if another program takes the rest. Service resumes by itself.
//
// The log gets one line when the disk becomes full, and one when it has room again.
// Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "protocol/base/clock.h"
#include "storage/io/disk.h"

namespace sluice::broker {

class Reserve;

/// The bytes that all shards of a node still have to write. Their disk must have room for the sum. Thread safety: any
/// thread.
class UnspilledTotal {
 public:
  void replace(std::uint64_t before, std::uint64_t now) { bytes_.fetch_add(now - before, std::memory_order_relaxed); }
  std::uint64_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> bytes_{0};
};

struct SpaceLimits {
  std::uint64_t min_free_bytes = 0;  ///< beside what the shards have in memory only, and their checkpoints
  std::uint64_t reserve_bytes = 0;   ///< of the Reserve; 0: none
  std::uint64_t journal_bytes = 0;   ///< that the journals of all shards take there, if they may
};

class SpaceGuard {
 public:
  /// Who wrote in vain tries again after this time.
  static constexpr Nanos kRetryAfter = std::chrono::seconds(1);

  /// `directory` is one of the shard's own, on the disk that is watched. `unspilled` is shared by the shards.
  SpaceGuard(storage::Disk& disk, const Clock& clock, std::string directory, SpaceLimits limits,
             std::shared_ptr<UnspilledTotal> unspilled);
  ~SpaceGuard();
  SpaceGuard(const SpaceGuard&) = delete;
  SpaceGuard& operator=(const SpaceGuard&) = delete;

  /// Makes the reserve, or releases some of it for the start. Blocking. A disk without room for it starts as full.
  Result<void> start();
  /// Looks at the disk, which must have room for what the shards have in memory only, for two checkpoints of each (one
  /// stays until the next is whole, and that may be larger) and for the minimum beside it. `unspilled_bytes` is what
  /// this shard has in memory, `checkpoint_bytes` its largest checkpoint.
  void check(std::uint64_t unspilled_bytes, std::uint64_t checkpoint_bytes);
  /// A write was refused for lack of space. The disk counts as full until the next attempt had its time.
  void write_refused(const std::string& why);
  /// The purposes of the reserve. Each may use more of it than the one before, so that a deletion always finds some.
  enum class Use : std::uint8_t { upkeep, following, freeing, journal };
  /// Releases so much of the reserve, for a write that follows at once. If less is left for this use, it releases nothing,
  /// and returns false.
  bool release(std::uint64_t bytes, Use use);
  /// Releases a piece for a small file, if the disk needs that.
  void make_room();
  bool full() const { return full_; }
  /// Half of the minimum is gone, too. Followers take no more records then.
  bool exhausted() const { return exhausted_; }
  /// The disk has no room, and the rest of the reserve is kept for commands.
  bool spent() const { return spent_; }
  /// Less than a quarter of the reserve is left, too. That rest is kept for deletions.
  bool nearly_gone() const;
  /// The disk has little room left: files that nobody needs are to be deleted now.
  bool scarce() const { return full_ || scarce_; }
  /// Whether compaction may let a new file grow to this size. A large file must not make the disk full. A small one may
  /// be written on a full disk, because that may be the only way to free it.
  bool has_room_to_compact(std::uint64_t file_bytes) const;
  /// The same for a follower that has stopped, and so has less than that.
  bool has_room_to_swap() const;
  Result<storage::DiskSpace> space() const { return disk_.space(directory_); }

 private:
  void set_full(bool full, const std::string& why);
  bool has_room_for(std::uint64_t bytes) const;

  storage::Disk& disk_;
  const Clock& clock_;
  const std::string directory_;
  const SpaceLimits limits_;
  const std::shared_ptr<UnspilledTotal> unspilled_;
  std::uint64_t counted_bytes_ = 0;  ///< in it, of this shard
  bool full_ = false;
  bool scarce_ = false;
  SteadyTime refused_until_{0};
  const std::unique_ptr<Reserve> reserve_;
  bool exhausted_ = false, spent_ = false;
  bool free_space_misleads_ = false;  ///< the reserve was needed beside free space, as under a quota
};

}  // namespace sluice::broker
