// Runs: batches that are durable in their segment before they are appended. write/run_write.h writes them.
//
//   offsets   ... spilled | in the tail           | announced            |
//                         segments.end()          tail.end()
//   segments  ... spilled | runs                            |
//                                                           runs_end()
//
// A run changes nothing that readers or checkpoints see. The spill *adopts* the batches of the tail that runs have
// written, without another write. So they stay in memory for readers as long as any other batches do.
//
// A run continues the last one or the active segment, or it begins a segment. Only in that case may batches before
// it be missing from the files, and the spill writes these to the earlier segments. So a run proves the place of
// every batch from its segment's base on, and a replay puts these batches where they were.
// Thread safety: one shard's thread. Owner: LogParts.
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <vector>

#include "storage/log/file_pool.h"

namespace sluice::storage {

class RunBook {
 public:
  struct Announced {
    SharedBytes bytes;
    Offset base, next;
    LogIndex entry;
    std::int64_t group_ms = 0;
  };

  explicit RunBook(FilePool& pool) : pool_(pool) {}
  ~RunBook() { close(); }
  RunBook(const RunBook&) = delete;
  RunBook& operator=(const RunBook&) = delete;

  /// The first batch or run opens the book. A closed one takes no memory.
  bool is_open() const { return runs_ != nullptr; }
  void close();
  /// See PartitionLog::leave_runs(). Returns whether this call has left written runs.
  bool leave();
  bool is_left() const { return runs_ && runs_->left; }
  /// Whether the active segment may still grow by runs.
  bool more_to_come() const;

  void announce(Announced batch) { opened().announced.push_back(std::move(batch)); }
  bool has_announced() const { return runs_ && !runs_->announced.empty(); }
  /// They are contiguous, and follow the tail. The book must be open.
  const std::deque<Announced>& announced() const { return runs_->announced; }
  /// The tail has got the next batch.
  void appended() {
    if (has_announced()) runs_->announced.pop_front();
  }
  void drop_announced() {
    if (runs_) runs_->announced.clear();
  }

  void add(const Run& run) { opened().written.push_back(run); }
  /// The next run that the spill will reach, or nullptr.
  const Run* next() const {
    return runs_ && !runs_->left && !runs_->written.empty() ? &runs_->written.front() : nullptr;
  }
  const Run* last() const { return next() != nullptr ? &runs_->written.back() : nullptr; }
  void pop_next() { runs_->written.pop_front(); }
  /// The end of the last run in the segment; 0: it has none.
  std::uint64_t end_in(Offset segment) const;
  RunPlace place_of(Offset base) const;
  std::vector<Run> all() const;
  /// Drops the batches and runs of this entry and of all later ones. Returns the bases of these runs' segments.
  std::set<Offset> cancel(LogIndex from);

  /// From now on the log has a share of LogOptions::run_space_bytes.
  void begin_writing();
  /// Allocates the disk space for a run of `bytes`, and for those behind it.
  void allocate(File& file, const RunPlace& place, std::size_t bytes, const LogOptions& options);
  /// The file with that space may be gone.
  void forget_allocation() { runs_->allocated_segment = Offset(-1); }

 private:
  struct Runs {
    std::deque<Announced> announced;
    std::deque<Run> written;  ///< ascending, behind the spilled batches
    Offset allocated_segment;
    std::uint64_t allocated_bytes = 0;  ///< the length of that segment's file; 0: no run was begun
    std::uint64_t written_bytes = 0;
    bool left = false;
  };
  Runs& opened();

  FilePool& pool_;
  std::unique_ptr<Runs> runs_;
};

}  // namespace sluice::storage
