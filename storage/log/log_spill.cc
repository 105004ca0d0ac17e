// Spill: writes runs of batches, up to 2 MiB each, behind the valid end of the active
// segment. The next write overwrites whatever a failed one left there. A new segment counts
// only when its first run is written, so that no state ever names a file that may be missing.
//
// A large run bypasses the page cache. Copying it into new pages took a third of the broker's CPU,
// for bytes that are rarely read from there. Direct writes need whole blocks. So the bytes before
// the run in its first block are written again, and its last block is filled up with zeros:
//
//   | block          | block          | block          |
//   |again...|  the run, direct             |....zeros..|
//
// No page of the segment stays in the page cache. Single cached pages would later keep the kernel from
// reading ahead in large folios, and reading small ones costs three times the CPU. LastBlock keeps the
// bytes of the last block for the next run as long as the log keeps a tail; without it they are read back.
// Writing a block again is as safe as writing it through the page cache: its durable bytes do not change.
#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/log.h"
#include "storage/log/log_impl.h"

namespace sluice::storage {
namespace {

constexpr std::size_t kRunBytes = FilePool::kStagingBytes - kDiskBlock;

}  // namespace

struct PartitionLog::Impl::Spill {
  Spill(std::shared_ptr<Impl> log, Done callback) : busy(std::move(log)), done(std::move(callback)) {}
  Busy busy;
  Done done;
  bool hurried = false;
  bool direct = false;  ///< a run has bypassed the page cache, so a small rest does that too
  // The run that is being written.
  std::size_t count = 0;
  std::size_t bytes = 0;
  bool rolls = false;
  Offset base;  ///< of the segment that the run goes to
  std::uint64_t position = 0;
  SharedBytes single;
  std::shared_ptr<std::byte> staging;
  bool synced = false;  ///< the write synced itself
  bool writes = false;  ///< it has to call end_writing()
  SpillTurns::Turn turn;
  FilePool::Lease file;
};

void PartitionLog::Impl::spill(Done done, SpillKind kind) {
  if (removing_) return done(fail(gone()));
  if (kind != SpillKind::oldest)
    spill_until_ = end_;
  else if (!spilling_)
    spill_until_ = spilled_end_.next();
  if (spilling_) return waiting_spills_.push_back(std::move(done));
  if (!tail_.has_unspilled()) return done({});
  spilling_ = true;
  const auto op = std::make_shared<Spill>(shared_from_this(), std::move(done));
  op->hurried = kind == SpillKind::hurried;
  prepare([self = shared_from_this(), op](Result<void> result) {
    if (!result) return self->spill_end(op, std::move(result));
    self->spill_ready(op);
  });
}

/// Continues the active segment's index from the second spill after a start. If that fails,
/// only the index is lost. The first spill leaves the index alone. It writes what the journal
/// held, for all logs at the same time, and the disk would have to read more than it writes.
void PartitionLog::Impl::spill_ready(const std::shared_ptr<Spill>& op) {
  const bool first = !std::exchange(spilled_once_, true);
  if (segments_.empty() || segments_.back().closed || writer_ || writer_given_up_ || op->hurried || first)
    return spill_next(op);
  const SegmentView active = view(segments_.size() - 1);
  with_index(active, [self = shared_from_this(), op, size = active.size_bytes](std::shared_ptr<SegmentIndex> index) {
    if (index->cursor().covered_to == size) {
      self->writer_ = std::make_unique<IndexWriter>(*index);
    } else {
      self->writer_given_up_ = true;
    }
    self->spill_next(op);
  });
}

/// Both times come from brokers' clocks, never from a client. The second
/// condition closes a segment that was begun while the clock was far ahead.
bool PartitionLog::Impl::too_late_for(std::int64_t opened_ms, std::int64_t now_ms) const {
  return opened_ms >= 0 && (now_ms - opened_ms > options_.segment_ms || opened_ms - now_ms > options_.segment_ms);
}

void PartitionLog::Impl::spill_next(const std::shared_ptr<Spill>& op) {
  if (removing_) return spill_end(op, fail(gone()));
  if (auto adopted = adopt_runs(spill_until_); !adopted) return spill_end(op, std::move(adopted));
  // Later records gather for the next spill. Otherwise a busy log would write them one by one, without an end.
  if (spilled_end_ >= spill_until_) return spill_end(op, {});
  if (op->writes) return spill_choose(op);
  when_writable([self = shared_from_this(), op] {
    op->writes = true;
    self->spill_next(op);  // a run may have written the batches meanwhile
  });
}

void PartitionLog::Impl::spill_choose(const std::shared_ptr<Spill>& op) {
  const Run* const run = next_run();
  const TailBatch& first = tail_[tail_.spilled()];
  const std::uint64_t active_bytes = segments_.empty() ? 0 : segments_.back().size_bytes;
  op->rolls = segments_.empty() || must_roll_ || segments_.back().closed ||
              (active_bytes > 0 && active_bytes + first.bytes.size() > options_.segment_bytes) ||
              too_late_for(segments_.back().opened_ms, first.group_ms);
  const std::int64_t opened_ms = op->rolls ? first.group_ms : segments_.back().opened_ms;
  op->base = op->rolls ? first.base : segments_.back().base;
  op->position = op->rolls ? 0 : active_bytes;
  const std::size_t most = std::min(kRunBytes, files_->spills().bound());
  op->count = 1;
  op->bytes = first.bytes.size();
  for (std::size_t i = tail_.spilled() + 1; i < tail_.size(); ++i) {
    const std::size_t bytes = op->bytes + tail_[i].bytes.size();
    if (bytes > most || op->position + bytes > options_.segment_bytes) break;
    if (too_late_for(opened_ms, tail_[i].group_ms) || (run != nullptr && tail_[i].base >= run->place.segment)) break;
    op->bytes = bytes;
    ++op->count;
  }
  if (op->rolls) {
    if (auto made = make_directory(); !made) return spill_end(op, std::move(made));
  }
  files_->spills().take(op->bytes, alive(), [self = shared_from_this(), op](SpillTurns::Turn turn) {
    op->turn = std::move(turn);
    self->spill_run(op);
  });
}

/// Writes the chosen batches. The choice does not change while they wait for their turn.
void PartitionLog::Impl::spill_run(const std::shared_ptr<Spill>& op) {
  if (removing_) return spill_end(op, fail(gone()));
  op->direct |= op->bytes >= options_.direct_run_bytes;
  if (op->direct && op->bytes <= kRunBytes) return spill_direct(op);
  files_->acquire(spill_path(*op), op->rolls, alive(), [self = shared_from_this(), op](Result<FilePool::Lease> file) {
    if (!file) return self->spill_unopened(op, file.error());
    self->spill_write(op, std::move(*file));
  });
}

/// Somebody may have deleted the active segment, or its directory.
void PartitionLog::Impl::spill_unopened(const std::shared_ptr<Spill>& op, const Error& why) {
  if (why.code != Errc::not_found || removing_ || must_roll_ || !lose_segment(why.message))
    return spill_end(op, fail(why));
  for (Segment& segment : segments_) segment.suspect = true;
  directory_made_ = false;
  parent_unsynced_ = true;
  spill_more(op);
}

std::string PartitionLog::Impl::spill_path(const Spill& op) const {
  return op.rolls ? segment_path(directory_, op.base, spill_generation_) : path_of(segments_.back());
}

Result<void> PartitionLog::Impl::make_directory() {
  if (directory_made_) return {};
  if (auto made = disk().make_dirs(directory_); !made) return made;
  directory_made_ = true;
  return {};
}

void PartitionLog::Impl::spill_write(const std::shared_ptr<Spill>& op, FilePool::Lease file) {
  ByteSpan bytes;
  const std::size_t first = tail_.spilled();
  if (op->count == 1) {
    op->single = tail_[first].bytes;
    bytes = op->single;
  } else {
    op->staging = files_->carve_staging(op->bytes);
    const MutableByteSpan into(op->staging.get(), op->bytes);
    gather(*op, into);
    bytes = into;
  }
  op->synced = std::move(file).write(op->position, bytes, [self = shared_from_this(), op](Result<void> result) {
    if (!result) return self->spill_end(op, std::move(result));
    self->last_block_ = {};
    self->spill_written(op);
    self->spill_more(op);
  });
}

/// Copies the run's batches into one buffer.
void PartitionLog::Impl::gather(const Spill& op, MutableByteSpan into) const {
  std::byte* at = into.data();
  for (std::size_t i = tail_.spilled(); i < tail_.spilled() + op.count; ++i) {
    const ByteSpan batch = tail_[i].bytes;
    std::memcpy(at, batch.data(), batch.size());
    at += batch.size();
  }
}

void PartitionLog::Impl::spill_direct(const std::shared_ptr<Spill>& op) {
  op->staging = files_->carve_staging(op->position % kDiskBlock + op->bytes);
  files_->acquire(
      spill_path(*op), op->rolls, alive(),
      [self = shared_from_this(), op](Result<FilePool::Lease> file) {
        if (!file) return self->spill_unopened(op, file.error());
        op->file = std::move(*file);
        const std::size_t again = op->position % kDiskBlock;
        if (again == 0) return self->spill_blocks(op);
        if (!self->last_block_.is_before(op->base, op->position)) return self->spill_read_back(op);
        std::memcpy(op->staging.get(), self->last_block_.bytes.get(), again);
        self->spill_blocks(op);
      },
      FilePool::Access::direct);
}

void PartitionLog::Impl::spill_read_back(const std::shared_ptr<Spill>& op) {
  const std::size_t again = op->position % kDiskBlock;
  op->file.file().read(op->position - again, {op->staging.get(), kDiskBlock},
                       [self = shared_from_this(), op, again](Result<std::size_t> count) {
                         if (count && *count < again) {
                           count = fail(Errc::corrupt,
                                        fmt::format("segment {} ends before {}", op->file.file().path(), op->position));
                         }
                         if (count) return self->spill_blocks(op);
                         self->spill_elsewhere(op, count.error());
                       });
}

/// The block that the run shares cannot be read. Only reads of its old bytes
/// fail. The log continues in a new segment, which does not need the block.
void PartitionLog::Impl::spill_elsewhere(const std::shared_ptr<Spill>& op, const Error& why) {
  op->file.release();
  if (removing_) return spill_end(op, fail(gone()));
  log_error("{}; the log goes on in a segment of its own", why.message);
  op->rolls = true;
  op->base = tail_[tail_.spilled()].base;
  op->position = 0;
  spill_run(op);
}

/// Writes whole blocks. In the staging buffer the run follows the bytes of its first block that are written again.
void PartitionLog::Impl::spill_blocks(const std::shared_ptr<Spill>& op) {
  const std::size_t again = op->position % kDiskBlock;
  gather(*op, {op->staging.get() + again, op->bytes});
  const std::size_t used = again + op->bytes, whole = (used + kDiskBlock - 1) / kDiskBlock * kDiskBlock;
  std::memset(op->staging.get() + used, 0, whole - used);
  op->synced = std::move(op->file).write(
      op->position - again, {op->staging.get(), whole}, [self = shared_from_this(), op, used](Result<void> result) {
        if (!result) return self->spill_end(op, std::move(result));
        self->keep_last_block(op->base, op->position + op->bytes, op->staging.get() + used);
        self->spill_written(op);
        self->spill_more(op);
      });
}

/// Keeps the segment's last bytes, up to `end`. `behind` points behind them in memory.
void PartitionLog::Impl::keep_last_block(Offset segment, std::uint64_t end, const std::byte* behind) {
  const std::size_t rest = end % kDiskBlock;
  if (rest == 0) {
    last_block_ = {};
    return;
  }
  if (!last_block_.bytes) last_block_.bytes = std::make_unique_for_overwrite<std::byte[]>(kDiskBlock);
  std::memcpy(last_block_.bytes.get(), behind - rest, rest);
  last_block_.segment = segment;
  last_block_.end = end;
}

/// Begins a segment and seals the previous one: cuts its file to its length and writes its pending index entries.
void PartitionLog::Impl::begin_segment(Offset base, std::int64_t opened_ms) {
  const bool any = !segments_.empty();
  must_roll_ = false;
  if (writer_) {
    const bool cut = writer_->continues_file();
    IndexWriter::Write write = writer_->take();
    write_index(segments_.back(), write.file_position, std::move(write.bytes), cut);
  }
  segments_.push_back(make_segment({.base = base, .opened_ms = opened_ms, .generation = spill_generation_}));
  segments_.back().max_ms = kNoTime;
  if (any) trim_segment(segments_[segments_.size() - 2]);
  writer_ = std::make_unique<IndexWriter>(base, options_.index_interval_bytes);
  writer_given_up_ = false;
}

/// The active segment's index if it is loaded and covers the whole segment; otherwise nullptr.
std::shared_ptr<SegmentIndex> PartitionLog::Impl::index_to_extend() {
  const Segment& active = segments_.back();
  auto index = files_->indexes().peek(active.id);
  return index && index->cursor().covered_to == active.size_bytes ? index : nullptr;
}

/// Adds a batch that is in the active segment's file. `index` is the
/// result of index_to_extend() before the first of these batches.
void PartitionLog::Impl::grow_active(const IndexedBatch& batch, std::int64_t counted_ms, SegmentIndex* index) {
  if (writer_) writer_->add(batch);
  if (index != nullptr) index->add(batch);
  Segment& active = segments_.back();
  active.counted_ms = std::max(active.counted_ms, counted_ms);
  if (active.max_ms) active.max_ms = std::max(*active.max_ms, batch.max_timestamp_ms);
  active.size_bytes += batch.size_bytes;
  spilled_end_ = batch.next;
  if (batch.abort) {
    lower_first_aborted(active.first_aborted, *batch.abort);
    active.last_abort = batch.base;
  }
  if (roll_at_ && spilled_end_ >= *roll_at_) {
    roll_at_.reset();
    active.closed = true;
  }
}

void PartitionLog::Impl::spill_written(const std::shared_ptr<Spill>& op) {
  op->single = {};
  ++files_->counted().spill_writes;
  files_->counted().spilled_bytes += op->bytes;
  spilled_since_run_ = true;
  if (op->rolls) {
    begin_segment(op->base, tail_[tail_.spilled()].group_ms);
    directory_unsynced_ = true;
  }
  Segment& active = segments_.back();
  CHECK(active.base == op->base && active.size_bytes == op->position);
  active.unsynced |= !op->synced;
  take_spilled(op->count, op->rolls, options_.tail_bytes);
}

/// The next `count` batches of the tail are in the active segment's file now.
void PartitionLog::Impl::take_spilled(std::size_t count, bool began_segment, std::size_t keep_bytes) {
  const std::size_t first = tail_.spilled();
  const auto index = index_to_extend();
  for (std::size_t i = first; i < first + count; ++i) {
    const TailBatch& batch = tail_[i];
    IndexedBatch indexed{batch.base, batch.next, batch.bytes.size(), batch.max_ms};
    for (const AbortedTransaction& abort : unspilled_aborts_.marked_in(batch.base, batch.next)) indexed.abort = abort;
    grow_active(indexed, batch.counted_ms, index.get());
    grow_mark(batch.next, began_segment && i == first);
  }
  unspilled_aborts_.drop_below(spilled_end_);
  if (index) files_->indexes().grown(segments_.back().id);
  tail_.mark_spilled(count, keep_bytes);
  tail_.drop_below(start_);
  note_tail();
  if (writer_ && writer_->worth_writing()) write_pending_index();
}

/// Lets the waiting spills go first. They reuse this one's buffer.
void PartitionLog::Impl::spill_more(const std::shared_ptr<Spill>& op) {
  op->staging.reset();
  op->turn.end();
  op->writes = false;
  end_writing();
  spill_next(op);
}

void PartitionLog::Impl::spill_end(const std::shared_ptr<Spill>& op, Result<void> result) {
  spilling_ = false;
  let_all_go();
  op->single = {};
  op->staging.reset();
  op->turn.end();
  collect_garbage();
  if (!removing_ && !segments_.empty() && !runs_to_come()) trim_segment(segments_.back());
  auto waiting = std::exchange(waiting_spills_, {});
  if (std::exchange(op->writes, false)) end_writing();
  if (!alive_) return;
  const Result<void> same = result;
  op->done(std::move(result));
  for (Done& next : waiting) {
    if (alive_) next(same);
  }
}

}  // namespace sluice::storage
