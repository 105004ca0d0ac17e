// Runs: batches that are written durably to their segment before they are appended to the log.
//
//   place_run -> write_run: directory, file, lead, one direct write and its sync, the file's name -> append_run
//
// Runs begin a segment of their own, so that their place depends only on runs. Records that
// were appended before are in other files, wherever a spill after a restart puts them. A
// run that is never appended lies behind the log's end, and the next write overwrites it.
//
// Two runs may be written at a time if the first one fills its last block with the beginning
// of the second. The second then does not write that block. They complete in order.
//
//   | block          | block          | block          | block          |
//   |      the first run, written ...                  |
//                               |the second run ...    |written ...
//
#include <fmt/core.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "protocol/base/check.h"
#include "protocol/base/log.h"
#include "storage/log/batch_times.h"
#include "storage/log/log_impl.h"

namespace sluice::storage {
namespace {

constexpr std::uint64_t kAllocatedAhead = 32U << 20;

}  // namespace

struct PartitionLog::Impl::Run {
  Run(std::shared_ptr<Impl> log, Done callback) : busy(std::move(log)), done(std::move(callback)) {}
  std::size_t used() const { return place.lead() + bytes; }
  std::size_t whole() const { return (used() + kDiskBlock - 1) / kDiskBlock * kDiskBlock; }
  Busy busy;
  Done done;
  RunPlace place;
  MutableByteSpan buffer;
  std::size_t bytes = 0;
  SharedBytes keep;
  FilePool::Lease file;
  bool turn = false;     ///< the run before this one has ended
  bool follows = false;  ///< the previous run wrote this one's first block
  bool written = false;
  Result<void> result;
  std::shared_ptr<Run> next;
};

bool PartitionLog::Impl::takes_runs() const {
  std::uint64_t bytes = 0;
  for (const Segment& segment : segments_) bytes += segment.size_bytes;
  return runs_ || segments_.size() * options_.run_segment_bytes <= bytes + 2 * options_.run_segment_bytes;
}

void PartitionLog::Impl::settle_for_run(Done done) {
  prepare([self = shared_from_this(), done = std::move(done)](Result<void> prepared) mutable {
    if (!prepared) return done(std::move(prepared));
    self->spill(std::move(done));
  });
}

bool PartitionLog::Impl::ready_for_run() const {
  return prepared_ && !removing_ && !spilling_ && !tail_.has_unspilled() &&
         (runs_under_way_ == 0 || (runs_under_way_ < 2 && runs_ && runs_->filled));
}

std::optional<RunPlace> PartitionLog::Impl::place_run(Offset first, std::size_t bytes, std::int64_t group_time_ms) {
  CHECK(ready_for_run());
  if (!takes_runs() || bytes > options_.segment_bytes) return std::nullopt;
  runs_placed_ = true;
  const bool closed = runs_ && !segments_.empty() && segments_.back().base == runs_->segment && segments_.back().closed;
  if (runs_ && !closed && runs_->end + bytes <= options_.segment_bytes &&
      !too_late_for(runs_->opened_ms, group_time_ms))
    return RunPlace{runs_->segment, runs_->end, runs_->opened_ms};
  return RunPlace{first, 0, group_time_ms};
}

void PartitionLog::Impl::write_run(const RunPlace& place, MutableByteSpan buffer, std::size_t bytes, ByteSpan following,
                                   SharedBytes keep, Done done) {
  CHECK(ready_for_run() && bytes > 0 && place.lead() + bytes <= buffer.size() && buffer.size() % kDiskBlock == 0);
  const auto op = std::make_shared<Run>(shared_from_this(), std::move(done));
  op->place = place;
  op->buffer = buffer;
  op->bytes = bytes;
  op->keep = std::move(keep);
  const auto before = last_run_.lock();
  op->turn = before == nullptr;
  if (before) before->next = op;
  last_run_ = op;
  ++runs_under_way_;
  if (!runs_ || runs_->segment != place.segment) runs_ = RunsEnd{place.segment, 0, place.opened_ms, 0, false};
  op->follows = runs_->filled && runs_->end == place.position;
  runs_->end = place.position + bytes;
  const MutableByteSpan rest = buffer.subspan(op->used(), op->whole() - op->used());
  runs_->filled = !following.empty() && following.size() >= rest.size();
  std::ranges::fill(rest, std::byte{0});
  std::ranges::copy(following.first(std::min(following.size(), rest.size())), rest.begin());
  if (auto made = make_directory(); !made) return run_written(op, std::move(made));
  // The file may be missing even if this run does not begin the segment: the previous run may be about to make it.
  files_->acquire(
      segment_path(directory_, place.segment), place.begins_segment() || before != nullptr, alive(),
      [self = shared_from_this(), op](Result<FilePool::Lease> file) {
        if (!file) return self->run_written(op, fail(std::move(file.error())));
        op->file = std::move(*file);
        self->run_begin(op);
      },
      FilePool::Access::direct);
}

/// Writes the run, together with the bytes before it in its first block. Those come from memory or from the file.
void PartitionLog::Impl::run_begin(const std::shared_ptr<Run>& op) {
  if (!op->result) return run_written(op, {});
  allocate_for(*op);
  const std::size_t lead = op->place.lead();
  if (op->follows || lead == 0) return run_write(op);
  if (last_block_.is_before(op->place.segment, op->place.position)) {
    std::memcpy(op->buffer.data(), last_block_.bytes.get(), lead);
    return run_write(op);
  }
  const auto block = std::make_shared<AlignedBuffer>(kDiskBlock);  // the run already lies in `buffer`
  op->file.file().read(op->place.position - lead, block->span(),
                       [self = shared_from_this(), op, lead, block](Result<std::size_t> count) {
                         if (count && *count < lead) {
                           count = fail(Errc::corrupt, fmt::format("segment {} ends before {}", op->file.file().path(),
                                                                   op->place.position));
                         }
                         if (!count) return self->run_written(op, fail(std::move(count.error())));
                         std::memcpy(op->buffer.data(), block->data(), lead);
                         self->run_write(op);
                       });
}

void PartitionLog::Impl::run_write(const std::shared_ptr<Run>& op) {
  const std::size_t from = op->follows && op->place.lead() > 0 ? kDiskBlock : 0;
  if (op->whole() <= from) return run_written(op, {});
  File& file = op->file.file();
  const bool dsync = file.direct();  // otherwise a lack of space could not be told from a failed sync
  file.write(op->place.position - op->place.lead() + from, op->buffer.subspan(from, op->whole() - from),
             dsync ? WriteSync::dsync : WriteSync::none, [self = shared_from_this(), op, dsync](Result<void> written) {
               if (!written || dsync) return self->run_written(op, std::move(written));
               op->file.file().sync([self, op](Result<void> synced) {
                 if (!synced) synced = fail(failed_sync(std::move(synced.error())));
                 self->run_written(op, std::move(synced));
               });
             });
}

void PartitionLog::Impl::run_written(const std::shared_ptr<Run>& op, Result<void> result) {
  op->file.release();
  if (!result && op->result) op->result = std::move(result);
  op->written = true;
  if (op->turn) run_whole(op);
}

/// The previous run has ended. Its last block is the first block of this one.
void PartitionLog::Impl::run_turn(const std::shared_ptr<Run>& op, const Result<void>& before) {
  op->turn = true;
  if (!before && op->result) op->result = before;
  if (op->written) run_whole(op);
}

void PartitionLog::Impl::run_whole(const std::shared_ptr<Run>& op) {
  if (!op->result) return run_end(op, op->result);
  ++files_->counted().run_writes;
  files_->counted().run_bytes += op->bytes;
  keep_last_block(op->place.segment, op->place.position + op->bytes, op->buffer.data() + op->used());
  note_tail();
  if (!op->place.begins_segment()) return run_end(op, {});
  disk().sync_dir(directory_, [self = shared_from_this(), op](Result<void> synced) {
    if (!synced) return self->run_end(op, fail(failed_sync(std::move(synced.error()))));
    self->run_name(op);
  });
}

/// Allocates disk space ahead of the runs. If there is none, the write reports it.
void PartitionLog::Impl::allocate_for(const Run& op) {
  const std::uint64_t end = op.place.position - op.place.lead() + op.whole();
  if (!runs_ || runs_->segment != op.place.segment || runs_->allocated >= end) return;
  const std::uint64_t wanted = std::max(end, std::min(options_.segment_bytes + kDiskBlock, end + kAllocatedAhead));
  if (op.file.file().allocate(wanted)) runs_->allocated = wanted;
}

/// Returns the space that was allocated behind a segment's last run, unless more runs will come.
void PartitionLog::Impl::trim_segment(Segment& segment) {
  if (!std::exchange(segment.allocated_ahead, false)) return;
  files_->acquire(path_of(segment), false, alive(),
                  [busy = Busy(shared_from_this()), self = this, id = segment.id](Result<FilePool::Lease> file) {
                    if (!file) return;
                    self->trim_file(id, file->file());
                    file->release();
                  });
}

void PartitionLog::Impl::trim_file(std::uint64_t id, File& file) {
  Segment* const segment = find_segment(id);
  if (segment == nullptr) return;
  const bool active = !segments_.empty() && segments_.back().id == id;
  if (active && (spilling_ || runs_to_come())) {
    segment->allocated_ahead = true;
    return;
  }
  if (auto cut = file.truncate(segment->size_bytes); !cut) log_warn("{}", cut.error().message);
}

void PartitionLog::Impl::end_runs() {
  runs_placed_ = false;
  collect_garbage();
  if (segments_.empty() || spilling_ || runs_to_come()) return;
  if (runs_) runs_->allocated = 0;
  trim_segment(segments_.back());
}

/// Syncs the parent directory, which holds the name of the log's directory.
void PartitionLog::Impl::run_name(const std::shared_ptr<Run>& op) {
  if (!parent_unsynced_) return run_end(op, {});
  disk().sync_dir(parent_directory(), [self = shared_from_this(), op](Result<void> synced) {
    if (!synced) return self->run_end(op, fail(failed_sync(std::move(synced.error()))));
    self->parent_unsynced_ = false;
    self->run_end(op, {});
  });
}

void PartitionLog::Impl::run_end(const std::shared_ptr<Run>& op, Result<void> result) {
  --runs_under_way_;
  op->keep = {};
  const auto next = std::move(op->next);
  if (!next) last_run_.reset();
  const Result<void> same = result;
  if (alive_) op->done(std::move(result));
  if (next) run_turn(next, same);
  if (runs_under_way_ > 0) return;
  for (Done& spill_now : std::exchange(waiting_spills_, {})) {
    if (alive_) spill(std::move(spill_now));
  }
}

/// Whether runs of the active segment are still to be appended.
bool PartitionLog::Impl::runs_to_come() const {
  if (segments_.empty()) return runs_placed_ || runs_under_way_ > 0 || runs_ || !expected_runs_.empty();
  const Segment& active = segments_.back();
  if (runs_placed_ || runs_under_way_ > 0 ||
      (runs_ && (runs_->segment != active.base || runs_->end != active.size_bytes)))
    return true;
  const auto expected = expected_runs_.find(active.base);
  return expected != expected_runs_.end() && expected->second > active.size_bytes;
}

Result<void> PartitionLog::Impl::append_run(const RunPlace& place, std::span<const BatchHeader> headers,
                                            const SharedBytes& run, std::int64_t group_time_ms) {
  CHECK(!headers.empty() && !tail_.has_unspilled() && !spilling_);
  const bool begins = place.begins_segment();
  const bool continues = begins ? place.segment == end_ && (segments_.empty() || segments_.back().base < end_)
                                : !segments_.empty() && segments_.back().base == place.segment &&
                                      segments_.back().size_bytes == place.position;
  Offset next = end_;
  std::size_t bytes = 0;
  for (const BatchHeader& header : headers) {
    if (header.base_offset == next) next = header.next_offset();
    bytes += header.size_bytes;
  }
  if (!continues || next != headers.back().next_offset() || (!run.empty() && run.size() != bytes)) {
    return fail(Errc::corrupt,
                fmt::format("a run of {} batches at {} of segment {} does not continue the log, which "
                            "ends at offset {}",
                            headers.size(), place.position, segment_path(directory_, place.segment), end_.value));
  }
  if (begins) begin_segment(place.segment, place.opened_ms);
  segments_.back().allocated_ahead = run.empty() || (runs_ && runs_->segment == place.segment);
  if (run.empty()) tail_.drop_spilled();
  const auto index = index_to_extend();
  std::size_t at = 0;
  for (const BatchHeader& header : headers) {
    const std::int64_t counted_ms = counted_time(header.max_timestamp_ms, group_time_ms);
    grow_active({header.base_offset, header.next_offset(), header.size_bytes, header.max_timestamp_ms}, counted_ms,
                index.get());
    if (!run.empty()) {
      tail_.push({.bytes = run.slice(at, header.size_bytes),
                  .base = header.base_offset,
                  .next = header.next_offset(),
                  .max_ms = header.max_timestamp_ms,
                  .counted_ms = counted_ms,
                  .group_ms = group_time_ms});
    }
    at += header.size_bytes;
  }
  end_ = next;
  if (index) files_->indexes().grown(segments_.back().id);
  // Readers at the tail are woken for the run that was just appended.
  // Keep the last two runs for them, whatever the buffers' sizes.
  if (!run.empty()) tail_.mark_spilled(headers.size(), std::max(options_.tail_bytes, 2 * run.charge()));
  tail_.drop_below(start_);
  note_tail();
  if (writer_ && writer_->worth_writing()) write_pending_index();
  if (const auto expected = expected_runs_.find(place.segment);
      expected != expected_runs_.end() && expected->second <= segments_.back().size_bytes && prepared_)
    expected_runs_.erase(expected);
  collect_garbage();
  return {};
}

void PartitionLog::Impl::expect_run(Offset segment, std::uint64_t end) {
  std::uint64_t& expected = expected_runs_[segment];
  expected = std::max(expected, end);
}

}  // namespace sluice::storage
