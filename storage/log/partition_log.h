// The log of a partition: segment files, their sparse index, and the tail cache of batches in
// memory. apply() appends batches in offset order, and they are readable at once. `spill()`
// writes them to the active segment in large writes. `sync()` makes the segments durable for
// a checkpoint. The log knows bytes and files, but decides neither offsets nor retention.
//
// DIR/BASE.log has record batches exactly as on the wire, with nothing between them. BASE has 20 digits. The
// file is written in whole blocks. Zeros fill the last one, and the log's state tells where the batches end.
//
// DIR/BASE.index is sparse, with (offset -> position) and (time ->
// offset). It is rebuilt when it is missing or invalid (index_format.h).
//
// Compaction replaces sealed segments by DIR/BASE.G.log and its index, where G is their generation. The replaced
// segments become garbage. So a crash before the next checkpoint goes back to them.
//
// Invariants: append() asserts that the base offset is end_offset(). Records that are not spilled yet are never
// evicted. Only what sync() returned is sure to survive a crash in the log's files; the journal has the rest. Files
// are opened on demand through a FilePool that the shard's logs share, so that an idle partition has no open file.
//
// Callbacks: each `done` is called once. The disk's poll calls it, or the function that takes
// it if no disk access is needed (data in memory, nothing to do, an error known at once). When
// the log is destroyed, the `done`s of operations in flight are destroyed without a call, and
// the operations end by themselves. Let a spill end first if the directory will be used again.
// Thread safety: one shard's thread. Owner: Replica (broker/group).
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/error.h"
#include "protocol/base/ids.h"
#include "protocol/base/marker.h"
#include "protocol/base/record_batch.h"
#include "storage/io/disk.h"

namespace sluice::storage {

/// The state that a shard's logs share. It has the open files, of which the least recently used are closed
/// beyond a limit. It also limits the spilled batches that the logs keep in memory for tail readers.
class FilePool;
std::shared_ptr<FilePool> make_file_pool(Disk& disk, std::size_t max_open_files,
                                         std::size_t max_tail_bytes = std::size_t{32} << 20);
/// Drops all spilled batches from memory, because others need it.
void drop_tails(FilePool& pool);
/// Limits the bytes that the spills of all logs write at one
/// time. A single write is no larger either, unless one batch is.
void bound_spills(FilePool& pool, std::size_t bytes);
/// For an idle shard: frees memory that is kept for reuse, and closes files that nobody uses.
void let_go(FilePool& pool);
/// The memory that a batch in memory needs besides its bytes, until it is spilled.
inline constexpr std::size_t kTailBatchBytes = 88;
/// A read of a segment brings no more than this, unless one batch is larger.
inline constexpr std::size_t kMostReadBytes = 1U << 20;

/// Statistics of a shard's logs: counters since their pool was made, and current sizes.
struct LogStats {
  std::uint64_t spill_writes = 0, spilled_bytes = 0;   ///< to segments, from memory
  std::uint64_t run_writes = 0, run_bytes = 0;         ///< to segments, before the runs were appended
  std::uint64_t segment_reads = 0, segment_bytes = 0;  ///< to serve data that is not in memory
  std::size_t open_files = 0;
  std::size_t tail_bytes = 0;  ///< memory of spilled batches that is kept for readers; whole buffers count
  std::size_t spilling_bytes = 0, spilling_bound_bytes = 0;  ///< spills that are being written; see bound_spills()
};
LogStats log_stats(const FilePool& pool);

struct LogOptions {
  std::uint64_t segment_bytes = 1U << 30;  ///< a new segment begins when the next batch would exceed this
  std::int64_t segment_ms = std::numeric_limits<std::int64_t>::max();  ///< or is this much later than the first
  std::uint64_t index_interval_bytes = 4096;
  std::size_t direct_run_bytes = 32U << 10;  ///< a spill's write of at least this size bypasses the page cache
  std::size_t tail_bytes = 1U << 20;         ///< at most this much of spilled batches is kept for tail readers
  /// A run also writes the earlier batches that are only in memory. If these are more, it begins a segment instead.
  std::uint64_t run_backlog_bytes = 8U << 20;
  /// The disk space that all logs of a shard together may allocate ahead of their runs.
  std::uint64_t run_space_bytes = 256U << 20;
  /// Gets the news that a segment is missing or too short. If it returns true, the log goes on in a new segment, and only
  /// reads of the lost bytes fail. Otherwise each use of the log's files fails.
  std::function<bool(const Error&)> outlives_loss = {};
};

struct SegmentState {
  Offset base;
  std::uint64_t size_bytes = 0;
  std::int64_t max_timestamp_ms = -1;  ///< largest time of its records, as retention counts it (counted_time())
  std::int64_t opened_ms = -1;         ///< group time of its first batch; -1: not known
  std::uint32_t generation = 0;
  std::optional<Offset> first_aborted = {};  ///< the lowest first offset of the aborts whose markers it has
  friend bool operator==(const SegmentState&, const SegmentState&) = default;
};

struct StoredSegment {
  SegmentState state;
  Offset next;  ///< the offset behind its spilled batches
};

/// At `time_ms`, a pass had removed all records that the tombstones and abort markers below `end` stand for.
struct PassNote {
  Offset end;
  std::int64_t time_ms = 0;
  bool provisional = false;  ///< the clock may have been wrong, so the note waits for a trusted time
  friend bool operator==(const PassNote&, const PassNote&) = default;
};

/// How far compaction has come. Each replica has its own.
struct CompactionState {
  Offset clean_end{0};               ///< no key has two records below it
  Offset purged_below{0};            ///< the offset behind the last purged tombstone or abort marker
  std::vector<PassNote> notes = {};  ///< oldest first; of the passes that have left something to purge
  Offset filled_below{0};            ///< repairs and copies may have left gaps below it. Only figures use it
  Offset requested_below{0};         ///< the offset behind the last request for a pass
  friend bool operator==(const CompactionState&, const CompactionState&) = default;
};

/// The state of a log in a checkpoint. It is enough to cut the log's files back
/// to a state from which the journal continues, without reading any of them.
struct LogState {
  Offset start_offset;                 ///< the first offset that may be read
  Offset end_offset;                   ///< the next offset
  std::vector<SegmentState> segments;  ///< oldest first; the last is the active one. Empty: nothing was spilled yet
  CompactionState compaction = {};
  friend bool operator==(const LogState&, const LogState&) = default;
};

/// The place of a run's first byte.
struct RunPlace {
  Offset segment;              ///< base of its segment
  std::uint64_t position = 0;  ///< 0: the run begins the segment
  std::int64_t opened_ms = 0;  ///< the group time at which the segment was begun
  friend bool operator==(const RunPlace&, const RunPlace&) = default;
};

/// Consecutive batches that are durable in a segment. All bytes before them in that segment are durable, too.
struct Run {
  LogIndex entry;  ///< the Raft entry that has them; 0: they are appended already
  RunPlace place;
  std::uint64_t size_bytes = 0;
  Offset next;  ///< the offset behind them
  std::uint64_t end_position() const { return place.position + size_bytes; }
};

struct LogRead {
  std::vector<SharedBytes> batches;  ///< whole batches; the first one contains the requested offset
  std::size_t bytes = 0;
  std::vector<AbortedTransaction> aborted = {};  ///< of a committed read: those among the batches, by first offset
};

class PartitionLog {
 public:
  PartitionLog(std::shared_ptr<FilePool> files, std::string directory, LogOptions options);
  ~PartitionLog();

  /// Makes a new, empty log that starts at `start`. It creates nothing on disk before the first spill.
  void create(Offset start);
  /// Continues from a checkpoint. It touches no file, so that a start with ten thousand logs is cheap. The
  /// first use of the files cuts the active segment to its length. It also removes files that a crash left:
  /// those that the state does not mention and that lie beyond the active segment's base or below the first
  /// segment's. If a segment is missing or shorter than the state says, that use fails with Errc::corrupt,
  /// unless LogOptions::outlives_loss allows the loss.
  void open(const LogState& state);

  /// Adds one batch, whose base offset must be end_offset(). `batch` stays in memory until it is spilled, and
  /// then for as long as the tail cache keeps it. `group_time_ms` is the time of the entry that carried it.
  void append(SharedBytes batch, std::int64_t group_time_ms);

  // ---- Runs: batches that are durable in their segment before they are appended, so that they are written once ----
  // Call announce(), write_run() and later append(). The spill then finds the batches written. The journal keeps only
  // their places. After a crash, expect_run() and append_run() restore the same segments.

  /// Tells the log of a batch that append() will get, unless Raft replaces its entry. The log ignores a batch that is
  /// not the next one, and returns false.
  bool announce(const SharedBytes& batch, LogIndex entry, std::int64_t group_time_ms);
  Offset announced_end() const;
  /// The offset behind the last run.
  Offset runs_end() const;
  /// Makes the next batches behind runs_end() durable, in one write. They end at `upto` at the latest, and have up to
  /// `most_bytes`, unless one batch has more. Only one call may be under way.
  /// Errors: after io_error the process has to exit. After any other error, the journal has to take the batches.
  void write_run(Offset upto, std::size_t most_bytes, UniqueFunction<void(Result<void>)> done);
  /// The place of an announced batch below runs_end().
  RunPlace place_of(Offset base) const;
  /// Drops the batches and runs of this entry and of all later ones, so other batches may overwrite them. Their
  /// replacement must be durable in the journal. No run may be being written.
  void cancel_runs(LogIndex from);
  /// Call this for each run that the journal names, in their order, before the first use of the files.
  void expect_run(const Run& run);
  /// Appends an expected run, whose batches have these headers. Everything that was appended before must be spilled.
  /// Errors: corrupt, if the run does not continue the log.
  Result<void> append_run(const RunPlace& place, std::span<const BatchHeader> headers, std::int64_t group_time_ms);
  /// The runs that no spill has reached yet.
  std::vector<Run> runs() const;
  /// For a copy, which appends other batches than the announced ones. These go to a new generation, so the runs stay
  /// for the case that the copy fails. Reads then fail as after begin_anew().
  void leave_runs();
  /// Frees the disk space that was allocated for further runs. Returns false if runs or batches are still under way.
  bool end_runs();

  Offset start_offset() const;
  Offset end_offset() const;
  /// The size of all readable batches in bytes, in segments and in memory.
  std::uint64_t size_bytes() const;
  std::size_t unspilled_bytes() const;
  /// The number of these batches. Each needs kTailBatchBytes besides its bytes.
  std::size_t unspilled_batches() const;
  /// The `group_time_ms` of the first of them. There must be one.
  std::int64_t unspilled_since_ms() const;
  /// Whether the log has spilled since the start, or had no files at the start.
  bool spilled_once() const;
  /// The memory that this log keeps alive for batches, spilled or not. Whole buffers count.
  std::size_t memory_charge() const;

  /// Reads whole batches, from the one that contains `offset`, up to `max_bytes`, but at
  /// least one. Returns nothing at or beyond `limit` (the high watermark or last stable
  /// offset). `offset` has to be in [start_offset(), end_offset()]; at the end the result is
  /// empty. Errors: offset_out_of_range, corrupt, io_error. They concern only this partition.
  ///
  /// Fillers are cut to [offset, limit). The batches are of the generation that the log has when `done` is called.
  void read(Offset offset, std::size_t max_bytes, Offset limit, UniqueFunction<void(Result<LogRead>)> done);
  /// The same, with LogRead::aborted. Behind the last stable offset, more transactions may still abort.
  void read_committed(Offset offset, std::size_t max_bytes, Offset limit, UniqueFunction<void(Result<LogRead>)> done);
  /// Finds the first batch with offsets in [from, limit) whose header claims a record
  /// at or after `timestamp_ms`; nullopt if there is none. If TimeScan (batch_times.h)
  /// finds no such record in it, search again behind it. Errors: corrupt, io_error.
  void find_time(std::int64_t timestamp_ms, Offset from, Offset limit,
                 UniqueFunction<void(Result<std::optional<SharedBytes>>)> done);
  /// Finds the batches of which one has the record with the largest
  /// time. There are at most two, in order; none if the log is empty.
  void find_max_time(Offset limit, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done);

  /// Writes the batches that are in memory now to segments, and begins new segments
  /// as needed. A spill that is requested during another one ends with that one. Errors:
  /// no_space (nothing is lost: call again later), io_error (the process has to exit).
  void spill(UniqueFunction<void(Result<void>)> done);
  /// The same for a start, which is in a hurry. Loading the active segment's index
  /// may need a read of a part of the segment, so that is left to a later spill.
  void spill_hurriedly(UniqueFunction<void(Result<void>)> done);
  /// The same for as many of the oldest batches as one write takes; see bound_spills().
  void spill_oldest(UniqueFunction<void(Result<void>)> done);
  bool spilling() const;
  /// Whether an operation that changes files is under way. Without one, another log may take over the directory.
  bool busy() const;
  /// Marks the current state of the log, memory included, for a checkpoint. The next sync()
  /// makes exactly this state durable and returns it, whatever is appended or cut meanwhile.
  /// Segments that are garbage at the mark may be removed once that checkpoint is durable.
  void mark();
  /// Makes the last mark() durable: spills up to it, and syncs every segment written since the last sync. Where
  /// files were made, it also syncs the directory and its parent, which must itself be durable. Without a mark it
  /// syncs the spilled state at its beginning. A sync that is requested during another one begins when that ends.
  /// Each mark is for one sync. Errors: as spill(), except that a lack of space during a sync is an io_error.
  void sync(UniqueFunction<void(Result<LogState>)> done);
  bool needs_sync() const;
  /// The state of the batches that are spilled so far.
  LogState spilled_state() const;

  /// Moves the start, but never back. Whole segments below it become garbage. remove_garbage()
  /// unlinks them, but only after a durable checkpoint contains the new start. If the start is
  /// behind everything that the active segment holds, that one becomes garbage too, and the next
  /// record begins a new segment. Records in memory below the start are then dropped, not spilled.
  /// During a spill this waits for the spill's end: check garbage_bytes() again after it.
  void advance_start(Offset start);
  /// Moves the start and the end to `offset`, which is beyond the end. All segments become
  /// garbage. Call it only if everything is spilled, and no spill or sync is under way.
  void skip_to(Offset offset);
  bool has_garbage() const;
  /// The size of the segments that remove_garbage() will unlink sooner or later.
  std::uint64_t garbage_bytes() const;
  /// The segments that have files. The dead ones are garbage, or are being unlinked.
  struct Files {
    std::uint64_t bytes = 0;
    std::size_t segments = 0, dead_segments = 0;
  };
  Files files() const;
  /// Unlinks the segments that were garbage at the last mark().
  void remove_garbage(UniqueFunction<void(Result<void>)> done);
  /// For a disk without room for a checkpoint: unlinks the segments that the start has passed. A process that opens the
  /// last checkpoint misses them until it has moved the start again. No checkpoint may be under way.
  void remove_deleted(UniqueFunction<void(Result<void>)> done);
  /// Says that the partition was deleted. Its memory is freed, at the latest when the
  /// write in flight ends. All later calls fail with unknown_topic. The files stay.
  void abandon();
  /// Unlinks all files and the directory of an abandoned log, after its operations in flight have ended.
  void remove_all(UniqueFunction<void(Result<void>)> done);

  /// For retention: the sealed segments, oldest first, and then the
  /// active one, which includes the records that are not spilled yet.
  struct SegmentInfo {
    Offset base;
    Offset next;  ///< base of the next segment, or end_offset()
    std::uint64_t size_bytes = 0;
    std::int64_t max_timestamp_ms = -1;  ///< as in SegmentState
  };
  std::vector<SegmentInfo> segments() const;

  // ---- Compaction (compaction/pass.h) ----

  const CompactionState& compaction() const;
  void set_compaction(CompactionState state);
  /// A reader that comes from an offset below this one may have missed a tombstone or an abort marker.
  Offset purged_below() const { return compaction().purged_below; }
  /// Seals the active segment as soon as it has all present records. The next record then begins a new one.
  void roll();
  /// The segments below this offset do not grow any more.
  Offset sealed_end() const;
  /// The group time of the first batch behind sealed_end(); nullopt: there is none.
  std::optional<std::int64_t> unsealed_since_ms() const;
  /// As read_committed(). But if the first batch is larger than `max_bytes`, uncompressed and has one record, the
  /// result may be only its beginning. Its CRC is not checked then.
  void read_heads(Offset offset, std::size_t max_bytes, Offset limit, UniqueFunction<void(Result<LogRead>)> done);
  const std::string& directory() const;
  const LogOptions& options() const;
  /// Removes the bytes that a crash or an unfinished copy has left, as the first use of the files would.
  void remove_leftovers();
  /// Returns a generation that no file of the log has. Errors: as spill().
  void new_generation(UniqueFunction<void(Result<std::uint32_t>)> done);
  /// Puts a synced file in place of the sealed segments that have the offsets [segment.base, next).
  void replace(const SegmentState& segment, Offset next);
  /// Removes the files of a segment that replace() will not get.
  void discard(Offset base, std::uint32_t generation);
  /// Empties the log for a copy, whose segments get a new generation. The old ones become garbage. Reads fail with
  /// not_ready from now on. Call it only when skip_to() is allowed.
  void begin_anew();

  // ---- Damage ----

  /// The segment whose file has this offset.
  std::optional<StoredSegment> segment_at(Offset offset) const;
  /// Whether the log still uses the file of this base and generation.
  bool has_segment(const SegmentState& segment) const;
  /// Notes that the segment with this offset may be damaged. The log does so itself when it can't read one.
  void suspect(Offset offset);
  bool has_suspects() const;
  /// Returns their bases, and forgets the notes.
  std::vector<Offset> take_suspects();
  /// Loads the index of the segment with this offset again, and completes its file.
  void renew_index(Offset offset);
  /// Writes the active segment's index up to its last spilled batch.
  void flush_index();
  /// Makes the log's directory if it is missing. The next sync of a new file makes it durable.
  Result<void> restore_directory();

  /// Sets the size and age at which new segments begin.
  void set_segment_limits(std::uint64_t segment_bytes, std::int64_t segment_ms);

  /// Drops spilled batches from memory, and writes the pending index entries. An idle shard calls this.
  void drop_tail();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace sluice::storage
