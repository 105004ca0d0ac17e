// The implementation of PartitionLog. These files share it:
//
//   partition_log.cc   state, append, garbage      log_read.cc    reading batches
//   log_prepare.cc     first use of the files      log_index.cc   loading, rebuilding and writing indexes
//   log_spill.cc       memory -> segments          log_time.cc    finding times
//   log_sync.cc        marks, sync                 log_run.cc     runs: to segments before the log
//   log_aborts.cc      aborts of committed reads   log_replace.cc rolls and generations
//   log_run_write.cc   the write of a run          log_damage.cc  suspect segments
//
// Operations in flight share the Impl, so that they end safely after the PartitionLog is gone. `alive_` is false
// then, and no callback is called any more. Each operation belongs to its own callbacks, and the Impl has only weak
// pointers to it. So a disk that drops its callbacks frees the operation. The steps of an operation get it as `op`.
//
// Invariants: segments_ is ordered and contiguous, and ends at spilled_end_. The tail holds all of
// [spilled_end_, end_). Only the active segment grows. The spill and a run take turns to write.
#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/log/file_pool.h"
#include "storage/log/offset_index.h"
#include "storage/log/partition_log.h"
#include "storage/log/segment.h"
#include "storage/log/segment_scan.h"
#include "storage/log/tail_cache.h"

namespace sluice::storage {

class PartitionLog::Impl final : public TailHolder, public std::enable_shared_from_this<PartitionLog::Impl> {
 public:
  using Done = UniqueFunction<void(Result<void>)>;
  using ReadCallback = UniqueFunction<void(Result<LogRead>)>;
  using BatchCallback = UniqueFunction<void(Result<std::optional<SharedBytes>>)>;
  using BatchesCallback = UniqueFunction<void(Result<std::vector<SharedBytes>>)>;
  using SyncCallback = UniqueFunction<void(Result<LogState>)>;

  Impl(std::shared_ptr<FilePool> files, std::string directory, LogOptions options);
  ~Impl();

  void close();
  void open(const LogState& state);
  void append(SharedBytes batch, std::int64_t group_time_ms);
  enum class Extent : std::uint8_t { whole, heads };
  void read(Offset offset, std::size_t max_bytes, Offset limit, ReadCallback done, Extent extent = Extent::whole);
  void read_committed(Offset offset, std::size_t max_bytes, Offset limit, ReadCallback done, Extent extent);
  void find_time(std::int64_t timestamp_ms, Offset from, Offset limit, BatchCallback done);
  void find_max_time(Offset limit, BatchesCallback done);
  enum class SpillKind : std::uint8_t { all, hurried, oldest };
  void spill(Done done, SpillKind kind = SpillKind::all);
  bool spilled_once() const { return spilled_once_; }
  void mark();
  void sync(SyncCallback done);
  bool announce(const SharedBytes& batch, LogIndex entry, std::int64_t group_time_ms);
  Offset announced_end() const { return runs_ && !runs_->announced.empty() ? runs_->announced.back().next : end_; }
  Offset runs_end() const;
  void write_run(Offset upto, std::size_t most_bytes, Done done);
  RunPlace place_of(Offset base) const;
  void cancel_runs(LogIndex from);
  void expect_run(const Run& run);
  Result<void> append_run(const RunPlace& place, std::span<const BatchHeader> headers, std::int64_t group_time_ms);
  std::vector<Run> runs() const;
  void leave_runs();
  bool end_runs();
  void set_segment_limits(std::uint64_t bytes, std::int64_t ms) {
    options_.segment_bytes = bytes;
    options_.segment_ms = ms;
  }
  bool needs_sync() const;
  LogState spilled_state() const;
  void advance_start(Offset start);
  void skip_to(Offset offset);
  bool busy() const { return busy_ > 0; }
  void remove_garbage(Done done);
  void remove_deleted(Done done);
  void abandon();
  void remove_all(Done done);
  std::vector<SegmentInfo> segments() const;
  void drop_tail();
  void let_tail_go() override;
  void roll();
  Offset sealed_end() const;
  std::optional<std::int64_t> unsealed_since_ms() const;
  void remove_leftovers() {
    prepare([](const Result<void>&) {});  // the next use of the files reports an error
  }
  void new_generation(UniqueFunction<void(Result<std::uint32_t>)> done);
  void replace(const SegmentState& state, Offset next);
  void discard(Offset base, std::uint32_t generation);
  void begin_anew();
  std::optional<StoredSegment> segment_at(Offset offset) const;
  void suspect(Offset offset);
  bool has_suspects() const;
  std::vector<Offset> take_suspects();
  void renew_index(Offset offset);
  void flush_index();
  Result<void> restore_directory();

  CompactionState& compaction() { return compaction_; }
  const std::string& directory() const { return directory_; }
  const LogOptions& options() const { return options_; }
  Offset start() const { return start_; }
  Offset end() const { return end_; }
  std::uint64_t size_bytes() const;
  const TailCache& tail() const { return tail_; }
  std::size_t memory_charge() const { return tail_.charge() + last_block_.memory(); }
  bool spilling() const { return spilling_; }
  bool has_garbage() const { return !garbage_.empty(); }
  std::uint64_t garbage_bytes() const;
  Files files() const;

 private:
  struct Prepare;
  struct Spill;
  struct RunWrite;
  struct Sync;
  struct IndexLoad;
  struct Read;
  struct CommittedRead;
  struct FindTime;
  struct FindMax;
  /// An operation that changes files holds this. remove_all() waits until there is none.
  class Busy {
   public:
    explicit Busy(std::shared_ptr<Impl> log) : log_(std::move(log)) { ++log_->busy_; }
    Busy(Busy&&) noexcept = default;
    Busy& operator=(Busy&&) = delete;
    ~Busy() {
      if (log_ && --log_->busy_ == 0) log_->became_idle();
    }

   private:
    std::shared_ptr<Impl> log_;
  };
  using WithIndex = UniqueFunction<void(std::shared_ptr<SegmentIndex>)>;

  std::shared_ptr<const bool> alive() { return {shared_from_this(), &alive_}; }
  Disk& disk() { return files_->disk(); }
  std::size_t segment_of(Offset offset) const;  ///< index into segments_, or segments_.size()
  Segment* find_segment(std::uint64_t id);      ///< searches the live ones and the garbage
  SegmentView view(std::size_t number) const;
  std::string path_of(const Segment& segment) const {
    return segment_path(directory_, segment.base, segment.generation);
  }
  Segment make_segment(const SegmentState& state);
  void retire(std::size_t first, std::size_t count);
  void forget_active();
  static SegmentState state_of(const Segment& segment);
  void note_tail() { files_->tails().note(*this, tail_.spilled_charge() + last_block_.memory()); }
  void collect_garbage();
  /// Calls `then` as soon as nobody else writes to the segments. It has to call end_writing().
  void when_writable(UniqueFunction<void()> then);
  void end_writing();
  bool may_begin_anew() const;
  void became_idle();
  void let_all_go();
  Error gone() const;

  // log_prepare.cc
  void prepare(Done then);
  Result<std::vector<std::string>> check_files();
  std::vector<std::string> leftovers_among(const std::vector<DirEntry>& entries) const;
  Result<void> lose_segment(std::string what);
  void cut_active(const std::shared_ptr<Prepare>& op);
  void remove_leftovers(const std::shared_ptr<Prepare>& op);
  void prepared(const std::shared_ptr<Prepare>& op, Result<void> result);
  void remove_files(const std::vector<std::string>& paths, Done done);
  void remove_directory(Done done);

  // log_spill.cc
  void spill_ready(const std::shared_ptr<Spill>& op);
  bool too_late_for(std::int64_t opened_ms, std::int64_t now_ms) const;
  void spill_next(const std::shared_ptr<Spill>& op);
  void spill_choose(const std::shared_ptr<Spill>& op);
  void spill_run(const std::shared_ptr<Spill>& op);
  void spill_more(const std::shared_ptr<Spill>& op);
  std::string spill_path(const Spill& op) const;
  Result<void> make_directory();
  void gather(const Spill& op, MutableByteSpan into) const;
  void spill_write(const std::shared_ptr<Spill>& op, FilePool::Lease file);
  void spill_direct(const std::shared_ptr<Spill>& op);
  void spill_read_back(const std::shared_ptr<Spill>& op);
  void spill_elsewhere(const std::shared_ptr<Spill>& op, const Error& why);
  void spill_unopened(const std::shared_ptr<Spill>& op, const Error& why);
  void spill_blocks(const std::shared_ptr<Spill>& op);
  void keep_last_block(Offset segment, std::uint64_t end, const std::byte* behind);
  void begin_segment(Offset base, std::int64_t opened_ms);
  std::shared_ptr<SegmentIndex> index_to_extend();
  void grow_active(const IndexedBatch& batch, std::int64_t counted_ms, SegmentIndex* index);
  void spill_written(const std::shared_ptr<Spill>& op);
  void take_spilled(std::size_t count, bool began_segment, std::size_t keep_bytes);
  void spill_end(const std::shared_ptr<Spill>& op, Result<void> result);

  // log_run.cc
  struct Runs;
  Runs& begin_runs();
  bool runs_to_come() const;
  /// The next run that the spill will reach, or nullptr.
  const Run* next_run() const;
  /// The end of the last run in the segment; 0: it has none.
  std::uint64_t runs_end_in(Offset segment) const;
  /// It ends with the first run that reaches `until`.
  Result<void> adopt_runs(Offset until);
  void trim_segment(Segment& segment);
  void trim_file(std::uint64_t id, File& file);

  // log_run_write.cc
  Offset run_start() const;
  std::optional<RunPlace> place_behind(Offset next) const;
  void run_choose(const std::shared_ptr<RunWrite>& op);
  void run_open(const std::shared_ptr<RunWrite>& op);
  void allocate_for(const RunWrite& op);
  void run_lead(const std::shared_ptr<RunWrite>& op);
  void run_blocks(const std::shared_ptr<RunWrite>& op);
  void run_sync(const std::shared_ptr<RunWrite>& op);
  void run_end(const std::shared_ptr<RunWrite>& op, Result<void> result);

  // log_sync.cc
  std::string parent_directory() const;
  void grow_mark(Offset next, bool new_segment);
  void sync_start(SyncCallback done);
  void sync_segment(const std::shared_ptr<Sync>& op, std::uint64_t id, std::string path);
  void sync_directory(const std::shared_ptr<Sync>& op);
  void sync_end(const std::shared_ptr<Sync>& op);

  // log_index.cc
  /// Passes on the segment's index: the loaded one, or one read from
  /// its file, or one rebuilt as far as the segment can be read.
  void with_index(const SegmentView& segment, WithIndex then);
  void load_index(const std::shared_ptr<IndexLoad>& op);
  void read_index(const std::shared_ptr<IndexLoad>& op);
  bool take_index_blocks(const std::shared_ptr<IndexLoad>& op, std::size_t count);
  void complete_index(const std::shared_ptr<IndexLoad>& op);
  void index_loaded(const std::shared_ptr<IndexLoad>& op, Result<void> result);
  bool has_writer(const SegmentView& segment) const { return writer_ && segments_.back().id == segment.id; }
  void catch_up_with_writer(SegmentIndex& index);
  void persist_index(const Segment& segment, SegmentIndex& index, std::uint64_t from);
  void write_pending_index();
  void write_index(const Segment& segment, std::uint64_t position, std::vector<std::byte> bytes, bool cut);
  void distrust_index(std::uint64_t id);

  // log_read.cc
  LogRead read_tail(std::size_t first, Offset offset, std::size_t max_bytes, Offset limit) const;
  void read_locate(const std::shared_ptr<Read>& op);
  void read_chunk(const std::shared_ptr<Read>& op, std::uint64_t at_least);
  void read_take(const std::shared_ptr<Read>& op, std::size_t count);
  void read_large(const std::shared_ptr<Read>& op, const BatchHeader& header, ByteSpan head);
  void read_failed(const std::shared_ptr<Read>& op, Error error);
  void read_end(const std::shared_ptr<Read>& op, Result<LogRead> result);

  // log_aborts.cc
  void list_aborts(const std::shared_ptr<CommittedRead>& op);
  void list_indexed_aborts(const std::shared_ptr<CommittedRead>& op);

  // log_time.cc
  void find_time_step(const std::shared_ptr<FindTime>& op);
  void find_time_in(const std::shared_ptr<FindTime>& op, const SegmentView& segment, const SegmentIndex& index);
  void find_time_in_batch(const std::shared_ptr<FindTime>& op, Offset base);
  void find_time_end(const std::shared_ptr<FindTime>& op, Result<std::optional<SharedBytes>> result);
  void find_max_step(const std::shared_ptr<FindMax>& op);
  void find_max_in(const std::shared_ptr<FindMax>& op, const SegmentView& segment, const SegmentIndex& index);
  void find_max_scan(const std::shared_ptr<FindMax>& op, const SegmentView& segment, BatchCheck start, bool from_start,
                     std::int64_t most_ms, BatchCheck again);
  void find_max_end(const std::shared_ptr<FindMax>& op, Result<std::vector<SharedBytes>> result);

  /// The spilled bytes of the active segment's last block. The next write of whole blocks begins there.
  struct LastBlock {
    Offset segment;
    std::uint64_t end = 0;  ///< of the segment, when these bytes were its last
    std::unique_ptr<std::byte[]> bytes;
    bool is_before(Offset base, std::uint64_t position) const { return bytes && segment == base && end == position; }
    std::size_t memory() const { return bytes ? kDiskBlock : 0; }
  };

  std::shared_ptr<FilePool> files_;
  std::string directory_;
  LogOptions options_;
  Offset start_, spilled_end_, end_;
  Offset spill_until_;             ///< the spill ends at or behind it
  std::vector<Segment> segments_;  ///< oldest first; the last one is the active segment
  std::vector<Segment> garbage_;
  Files unlinking_;  ///< by remove_garbage()
  TailCache tail_;
  AbortList unspilled_aborts_;
  Offset aborts_end_{0};  ///< no abort marker lies at or behind it
  CompactionState compaction_;
  std::optional<Offset> roll_at_;   ///< the segment that reaches this offset is closed
  std::uint64_t replacements_ = 0;  ///< a read begins again if this changes meanwhile
  std::uint32_t last_generation_ = 0;
  std::uint32_t spill_generation_ = 0;   ///< of new segments; 0 except after begin_anew()
  LastBlock last_block_;                 ///< kept and dropped together with the tail
  std::unique_ptr<IndexWriter> writer_;  ///< of the active segment; nullptr: not known yet, or given up
  std::weak_ptr<Prepare> preparing_;
  std::vector<std::weak_ptr<IndexLoad>> loads_;
  std::vector<SyncCallback> waiting_syncs_;
  std::vector<Done> waiting_spills_;
  /// The state that a checkpoint asked for. It grows with the spill until all of it is in segments.
  struct Mark {
    LogState state;
    bool complete = false;
  };
  std::optional<Mark> mark_;
  struct Runs {
    struct Announced {
      SharedBytes bytes;
      Offset base, next;
      LogIndex entry;
      std::int64_t group_ms = 0;
    };
    std::deque<Announced> announced;  ///< contiguous, from end_ on
    std::deque<Run> written;          ///< ascending, behind spilled_end_
    Offset allocated_segment;
    std::uint64_t allocated_bytes = 0;  ///< the length of that segment's file; 0: no run was begun
    std::uint64_t written_bytes = 0;
    bool left = false;  ///< see leave_runs()
  };
  std::unique_ptr<Runs> runs_;  ///< until end_runs()
  std::list<UniqueFunction<void()>> waiting_writers_;
  std::size_t removable_garbage_ = 0;  ///< this many of the first in garbage_ were garbage at the mark
  Done removed_;                       ///< the callback of remove_all(), until no operation is in flight
  std::size_t busy_ = 0;
  bool alive_ = true;
  bool prepared_ = false;
  bool must_roll_ = false;  ///< after lose_segment(), until the next segment begins
  bool removing_ = false;
  bool spilling_ = false;
  bool writing_ = false;            ///< see when_writable()
  bool spilled_since_run_ = false;  ///< so the next run has to sync the active segment and its name
  bool syncing_ = false;
  bool writer_given_up_ = false;
  bool spilled_once_ = false;
  bool directory_made_ = false;
  bool directory_unsynced_ = false;  ///< files were made in it since its last sync
  bool parent_unsynced_ = true;      ///< the directory's own name may not be durable
};

}  // namespace sluice::storage
