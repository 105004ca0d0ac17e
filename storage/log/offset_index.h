// A segment's index in memory: the position at which to start a search for an offset or a time. IndexCursor
// decides which batches get an entry. SegmentIndex is the list of entries. IndexWriter collects the entries
// of the active segment that are not in the index file yet. index_format.h has the file's format.
//
// Invariant: the entries cover the segment from position 0 to cursor().covered_to
// without a gap. Beyond that, batch headers are read one by one.
// Thread safety: one shard's thread. Owner: IndexCache (SegmentIndex), the log (IndexWriter).
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "protocol/base/ids.h"
#include "protocol/base/record_batch.h"
#include "storage/log/abort_list.h"
#include "storage/log/index_format.h"

namespace sluice::storage {

/// The data of a batch that an index needs.
struct IndexedBatch {
  Offset base, next;
  std::size_t size_bytes = 0;
  std::int64_t max_timestamp_ms = 0;
  std::optional<AbortedTransaction> abort = {};
};

/// Steps through a segment's batches from its start.
struct IndexCursor {
  std::uint64_t interval_bytes = 4096;
  std::uint64_t covered_to = 0;  ///< position behind the last batch
  Offset next;                   ///< the offset behind the last batch
  std::int64_t max_ms = kNoTime;
  std::uint64_t last_entry = 0;  ///< the position of the last entry

  /// Steps over the batch at `covered_to`. Returns the batch's entry if it gets one.
  std::optional<IndexEntry> step(const IndexedBatch& batch);
};

class IndexWriter;

class SegmentIndex {
 public:
  SegmentIndex(Offset base, std::uint64_t interval_bytes);

  void add(const IndexedBatch& batch);
  /// Adds a block of the index file. Returns false if the block does
  /// not continue this index, or covers more than (`size`, `end`).
  bool add_block(const IndexBlock& block, std::uint64_t size, Offset end);
  /// Adds the entries that a writer has not written yet.
  void add_pending(const IndexWriter& writer);

  /// Entry 0 is the segment's first batch.
  std::size_t entry_count() const { return entries_.size(); }
  const IndexEntry& entry(std::size_t number) const { return entries_[number]; }
  /// The last entry at or below `offset`.
  std::size_t floor(Offset offset) const;
  /// Returns the first entry in [from, entry_count()) behind which a time of at least
  /// `timestamp_ms` is reached. A batch between it and the next entry has such a time,
  /// and no batch before it has. Returns entry_count() if there is none up to covered_to.
  std::size_t first_reaching(std::int64_t timestamp_ms, std::size_t from) const;
  const IndexCursor& cursor() const { return cursor_; }
  Offset base() const { return entries_.front().offset; }
  const AbortList& aborts() const { return aborts_; }
  std::size_t memory_bytes() const;

  /// Appends blocks for the part behind `from`, about `max_bytes` of them. The file has to
  /// cover the segment up to `from`. Returns the position up to which the blocks cover it.
  std::uint64_t encode_from(std::uint64_t from, std::size_t max_bytes, ByteWriter& out) const;

  std::uint64_t file_bytes = 0;  ///< of the valid part of the index file, with a write in flight

 private:
  std::deque<IndexEntry> entries_;
  AbortList aborts_;
  IndexCursor cursor_;
};

/// Collects new entries of the active segment until there are enough for a write.
class IndexWriter {
 public:
  static constexpr std::size_t kWorthWriting = kIndexBlockEntries;

  /// For a new segment.
  IndexWriter(Offset base, std::uint64_t interval_bytes);
  /// Continues at the end of the index file. `index` has to cover the whole segment.
  explicit IndexWriter(const SegmentIndex& index);

  void add(const IndexedBatch& batch);
  bool worth_writing() const { return pending_.size() >= kWorthWriting; }
  bool has_pending() const { return !pending_.empty(); }
  const std::vector<IndexEntry>& pending() const { return pending_; }
  const AbortList& pending_aborts() const { return pending_aborts_; }
  /// The position from which the pending entries cover the segment.
  std::uint64_t written_to() const { return written_to_; }
  const IndexCursor& cursor() const { return cursor_; }
  Offset base() const { return base_; }

  struct Write {
    std::uint64_t file_position = 0;
    std::vector<std::byte> bytes;
  };
  /// Returns the pending entries as blocks, and counts them as written.
  Write take();
  /// Whether take() was not called yet. The file may then hold more than this writer knows of.
  bool continues_file() const { return !taken_; }

 private:
  Offset base_;
  IndexCursor cursor_;
  std::uint64_t written_to_ = 0;
  std::uint64_t file_bytes_ = 0;
  bool taken_ = false;
  std::vector<IndexEntry> pending_;
  AbortList pending_aborts_;
};

}  // namespace sluice::storage
