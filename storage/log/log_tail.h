// The end of one log, as far as it is in memory: its newest batches, their aborts, and the active segment's last block.
//
// Invariant: it has all batches from the end of the segments to end().
// Thread safety: one shard's thread. Owner: LogParts.
#pragma once

#include <memory>

#include "storage/log/abort_list.h"
#include "storage/log/offset_index.h"
#include "storage/log/tail_cache.h"
#include "storage/log/tail_pool.h"

namespace sluice::storage {

class LogTail final : public TailHolder {
 public:
  explicit LogTail(TailPool& pool) : pool_(pool) {}
  ~LogTail() { pool_.note(*this, 0); }
  LogTail(const LogTail&) = delete;
  LogTail& operator=(const LogTail&) = delete;

  void open(const LogState& state);
  void append(SharedBytes batch, std::int64_t group_time_ms);
  Offset end() const { return end_; }
  /// All batches must be spilled.
  void set_end(Offset end) { end_ = end; }
  /// The segments have got the batches up to `end` without this tail.
  void continue_at(Offset end);

  const TailCache& batches() const { return batches_; }
  const TailBatch& unspilled(std::size_t nth) const { return batches_[batches_.spilled() + nth]; }
  std::size_t unspilled_count() const { return batches_.size() - batches_.spilled(); }
  /// An unspilled batch, as an index needs it.
  IndexedBatch indexed(const TailBatch& batch) const;
  const AbortList& unspilled_aborts() const { return unspilled_aborts_; }
  /// No abort marker of the log lies at or behind it.
  Offset aborts_end() const { return aborts_end_; }
  std::size_t memory_charge() const { return batches_.charge() + last_block_.memory(); }

  /// The next `count` batches are spilled. At most `keep_bytes` of those behind `start` stay.
  void mark_spilled(std::size_t count, std::size_t keep_bytes, Offset start);
  /// Drops the spilled batches below `start`.
  void drop_below(Offset start);
  void let_tail_go() override;
  void clear();

  /// The next write of whole blocks begins with the segment's bytes before `position`. Returns false if they are not kept.
  bool copy_last_block(Offset segment, std::uint64_t position, std::byte* into) const;

  // note_size() has to follow these three, directly or through one of the calls above.
  /// Drops the batches below `start`, even unspilled ones. Returns the first offset that is left.
  Offset drop_all_below(Offset start);
  /// Keeps the segment's last bytes, up to `end`. `behind` points behind them in memory.
  void keep_last_block(Offset segment, std::uint64_t end, const std::byte* behind);
  void forget_last_block() { last_block_ = {}; }
  /// Tells the pool, which may then drop the spilled batches of any log.
  void note_size() { pool_.note(*this, batches_.spilled_charge() + last_block_.memory()); }

 private:
  struct LastBlock {
    Offset segment;
    std::uint64_t end = 0;  ///< of the segment, when these bytes were its last
    std::unique_ptr<std::byte[]> bytes;
    std::size_t memory() const { return bytes ? kDiskBlock : 0; }
  };

  TailPool& pool_;
  TailCache batches_;
  AbortList unspilled_aborts_;
  Offset end_, aborts_end_{0};
  LastBlock last_block_;
};

}  // namespace sluice::storage
