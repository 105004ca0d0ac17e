// The open files of a shard's logs. A lease pins one file while an operation uses it. Opening a file is cheap, so the
// first kBriefOpens files of each second close with their last lease. A busier shard keeps the further ones until they
// have been unused for a second, or the limit is reached; then the least recently used one is closed.
//
// Invariants: at most `max_open_files` files are open, and a leased file is never closed. If all are leased, the
// next caller waits its turn. So an operation holds at most one lease at a time, and never waits while it holds one.
//
// A file that was written through the page cache stays open until it is synced. If the write to the disk
// fails later, the kernel reports that only to descriptors that are open at the time, and forgets it with
// the inode. At most three quarters of the files may be in this state. Beyond that, writes sync themselves.
//
// The pool also keeps objects that have the same lifetime: the shard's loaded indexes
// (IndexCache), the limits on its tails (TailPool) and spills (SpillTurns), and staging buffers.
// Thread safety: one shard's thread. Owner: the shard; logs and operations in flight share it. The Disk outlives it.
#pragma once

#include <cstddef>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/base/error.h"
#include "protocol/base/unique_function.h"
#include "storage/io/memory_warmer.h"
#include "storage/log/index_cache.h"
#include "storage/log/partition_log.h"
#include "storage/log/spill_turns.h"
#include "storage/log/tail_pool.h"

namespace sluice::storage {

class FilePool : public std::enable_shared_from_this<FilePool> {
  struct Entry;

 public:
  /// Pins an open file; move-only. An operation ends with release(), which admits the next waiter.
  /// A lease that is only destroyed belongs to a disk that drops its callbacks, and admits nobody.
  class Lease {
   public:
    Lease() = default;
    Lease(Lease&& other) noexcept = default;
    Lease& operator=(Lease&& other) noexcept;
    ~Lease() { drop(); }
    File& file() const;
    /// Writes, and ends the lease before it calls `done`. Returns
    /// whether the write syncs itself. Otherwise a sync() has to follow.
    bool write(std::uint64_t offset, ByteSpan from, IoDone done) &&;
    /// Syncs everything that was written before, and ends the lease before it calls `done`. Errors: failed_sync().
    void sync(IoDone done) &&;
    void release();

   private:
    friend class FilePool;
    Lease(std::shared_ptr<FilePool> pool, std::list<Entry>::iterator entry) : pool_(std::move(pool)), entry_(entry) {}
    void drop();
    std::shared_ptr<FilePool> pool_;
    std::list<Entry>::iterator entry_;
  };
  using Acquired = UniqueFunction<void(Result<Lease>)>;
  /// How a file is opened. One path may be open in both ways.
  enum class Access : std::uint8_t {
    buffered,
    direct,  ///< O_DIRECT, or buffered if the file system refuses that
  };

  FilePool(Disk& disk, std::size_t max_open_files, std::size_t max_tail_bytes);

  Disk& disk() { return disk_; }
  IndexCache& indexes() { return indexes_; }
  TailPool& tails() { return tails_; }
  const TailPool& tails() const { return tails_; }
  SpillTurns& spills() { return *spills_; }
  const SpillTurns& spills() const { return *spills_; }
  /// The counters that the logs increment; see log_stats().
  LogStats& counted() { return counted_; }
  const LogStats& counted() const { return counted_; }

  /// Opens `path` for reading and writing, unless it is open. `acquired` is called at once if possible, and otherwise
  /// when another lease ends. It is dropped without a call if `*alive` has become false by then. Errors: as Disk::open.
  void acquire(std::string path, bool create, std::shared_ptr<const bool> alive, Acquired acquired,
               Access access = Access::buffered);
  /// Closes `path` at once, or when its last lease ends. The next acquire() opens the name again.
  void forget(const std::string& path);
  /// The same for all files in `directory`.
  void forget_directory(std::string_view directory);

  /// Drops the callbacks of waiters that are no longer alive.
  void drop_dead_waiters();

  std::size_t open_files() const { return open_.size(); }
  bool is_open(std::string_view path, Access access) const { return by_path_.contains({path, access}); }
  std::size_t max_open_files() const { return max_open_files_; }
  /// The number of files that stay open until they are synced.
  std::size_t unsynced_files() const { return unsynced_; }

  static constexpr std::size_t kStagingBytes = std::size_t{2} << 20;
  /// Returns memory that joins batches into one write, for as long as the pointer lives. It has whole blocks.
  /// Small writes share a buffer of kStagingBytes, because a device takes a huge page faster than many small ones.
  /// Some buffers are kept for reuse, since memory that is new to a process is expensive.
  std::shared_ptr<std::byte> carve_staging(std::size_t bytes);
  /// The logs count here whether they have disk space allocated ahead.
  std::size_t& logs_with_runs() { return logs_with_runs_; }
  /// For an idle shard: frees the memory kept for reuse, and
  /// closes files that can be opened again, synced ones included.
  void let_go();
  /// Call this once a second. It closes the files that had no lease since the last call, and renews kBriefOpens.
  void close_unused();
  static constexpr std::size_t kBriefOpens = 100;

 private:
  static constexpr std::size_t kIdleStaging = 8;
  using Key = std::pair<std::string_view, Access>;
  struct Entry {
    std::string path;
    Access access = Access::buffered;
    std::unique_ptr<File> file;
    std::size_t leases = 0;
    bool forgotten = false;
    bool brief = false;        ///< it closes with its last lease, once it is synced
    bool used = true;          ///< since the last round of close_unused()
    std::uint64_t writes = 0;  ///< through the page cache: incremented when one begins and when one ends
    bool unsynced = false;     ///< some of these writes may not be covered by a sync
  };
  struct Waiter {
    std::string path;
    bool create = false;
    std::shared_ptr<const bool> alive;
    Acquired acquired;
    Access access = Access::buffered;
  };

  /// Returns false if all files are leased.
  bool make_room();
  void close(std::list<Entry>::iterator entry);
  void forget(std::list<Entry>::iterator entry);
  void unpin(std::list<Entry>::iterator entry);
  void set_unsynced(Entry& entry, bool unsynced);
  void serve_waiters();
  bool try_acquire(Waiter& waiter);
  AlignedBuffer take_staging();
  void return_staging(AlignedBuffer buffer);

  Disk& disk_;
  LogStats counted_;  ///< without the values that the pool itself knows
  std::size_t max_open_files_;
  std::size_t unsynced_ = 0;
  std::size_t brief_opens_left_ = 0;
  bool direct_refused_ = false;
  std::list<Entry> open_;                              ///< most recently used first
  std::map<Key, std::list<Entry>::iterator> by_path_;  ///< without the forgotten ones
  std::deque<Waiter> waiters_;
  std::vector<AlignedBuffer> staging_;
  BufferStock staging_ahead_;
  std::size_t staging_taken_ = 0;
  std::weak_ptr<AlignedBuffer> carving_;
  std::size_t carved_bytes_ = 0;
  std::size_t logs_with_runs_ = 0;
  IndexCache indexes_;
  TailPool tails_;
  const std::shared_ptr<SpillTurns> spills_ = std::make_shared<SpillTurns>();
};

}  // namespace sluice::storage
