// The write of a run (log_run.cc). It takes whole blocks past the page cache, as a large spill does, but it is durable
// when it ends:
//
//   choose -> open -> lead: the old bytes of the first block -> blocks -> sync of what earlier spills left, and of names
#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "protocol/base/check.h"
#include "storage/log/log_impl.h"

namespace sluice::storage {
namespace {

constexpr std::uint64_t kMostAllocatedAhead = 32U << 20;

std::uint64_t whole_blocks(std::uint64_t bytes) { return (bytes + kDiskBlock - 1) / kDiskBlock * kDiskBlock; }

/// An error before the write, which has changed nothing.
tl::unexpected<Error> not_begun(Error why) {
  return fail(why.code == Errc::no_space ? why.code : Errc::not_ready, std::move(why.message));
}

}  // namespace

struct PartitionLog::Impl::RunWrite {
  RunWrite(std::shared_ptr<Impl> log, Done callback) : busy(std::move(log)), done(std::move(callback)) {}
  std::size_t lead() const { return place.position % kDiskBlock; }
  MutableByteSpan blocks() const { return {staging.get(), whole_blocks(lead() + bytes)}; }
  Busy busy;
  Done done;
  Offset upto;
  std::size_t most_bytes = 0;
  RunPlace place;
  std::size_t bytes = 0;
  std::vector<SharedBytes> batches;
  std::vector<Run> runs;  ///< one for all appended batches, and one for each announced batch
  std::shared_ptr<std::byte> staging;
  FilePool::Lease file;
  bool made_file = false;
  bool file_unsynced = false, name_unsynced = false;
};

void PartitionLog::Impl::write_run(Offset upto, std::size_t most_bytes, Done done) {
  CHECK(runs_ && upto > runs_end());
  const auto op = std::make_shared<RunWrite>(shared_from_this(), std::move(done));
  op->upto = upto;
  op->most_bytes = most_bytes;
  prepare([self = shared_from_this(), op](Result<void> prepared) {
    if (!prepared) return op->done(not_begun(std::move(prepared.error())));
    self->when_writable([self, op] { self->run_choose(op); });
  });
}

/// The first offset of the next run. It leaves a long backlog to the spill, because the journal waits for the run.
Offset PartitionLog::Impl::run_start() const {
  std::uint64_t bytes = 0;
  for (std::size_t i = tail_.find(runs_end()); i < tail_.size() && bytes <= options_.run_backlog_bytes; ++i)
    bytes += tail_[i].bytes.size();
  return bytes > options_.run_backlog_bytes ? end_ : runs_end();
}

/// The end of the segment that has the batches before `next`, if it may still grow.
std::optional<RunPlace> PartitionLog::Impl::place_behind(Offset next) const {
  if (next != runs_end()) return std::nullopt;
  const Segment* const active = segments_.empty() ? nullptr : &segments_.back();
  const Run* const last = next_run() != nullptr ? &runs_->written.back() : nullptr;
  if (last != nullptr && (active == nullptr || last->place.segment != active->base))
    return RunPlace{last->place.segment, last->end_position(), last->place.opened_ms};
  if (active == nullptr || active->closed || active->generation > 0 || must_roll_) return std::nullopt;
  return RunPlace{active->base, last != nullptr ? last->end_position() : active->size_bytes, active->opened_ms};
}

void PartitionLog::Impl::run_choose(const std::shared_ptr<RunWrite>& op) {
  if (removing_) return run_end(op, fail(gone()));
  const Offset first = run_start();
  const std::optional<RunPlace> behind = place_behind(first);
  const auto fits = [this](const RunPlace& place, std::size_t bytes, std::int64_t group_ms) {
    return place.position + bytes <= options_.segment_bytes && !too_late_for(place.opened_ms, group_ms);
  };
  const auto take = [&](const SharedBytes& batch, Offset next, LogIndex entry, std::int64_t group_ms) {
    const std::size_t bytes = op->bytes + batch.size();
    if (op->bytes == 0)
      op->place = behind && fits(*behind, bytes, group_ms) ? *behind : RunPlace{first, 0, group_ms};
    else if (next > op->upto || bytes > op->most_bytes || !fits(op->place, bytes, group_ms))
      return false;
    if (op->runs.empty() || entry != LogIndex())
      op->runs.push_back({entry, {op->place.segment, op->place.position + op->bytes, op->place.opened_ms}, 0, next});
    op->runs.back().size_bytes += batch.size();
    op->runs.back().next = next;
    op->batches.push_back(batch);
    op->bytes = bytes;
    return true;
  };
  bool more = true;
  for (std::size_t i = tail_.find(first); more && i < tail_.size(); ++i)
    more = take(tail_[i].bytes, tail_[i].next, LogIndex(), tail_[i].group_ms);
  for (auto batch = std::ranges::lower_bound(runs_->announced, first, {}, &Runs::Announced::base);
       more && batch != runs_->announced.end(); ++batch)
    more = take(batch->bytes, batch->next, batch->entry, batch->group_ms);
  CHECK(op->bytes > 0, "only announced batches are asked for");
  const bool continues_spill = spilled_since_run_ && !segments_.empty() && segments_.back().base == op->place.segment;
  op->file_unsynced = continues_spill;
  op->name_unsynced = continues_spill || op->place.position == 0;
  if (runs_->allocated_bytes == 0) {
    ++files_->logs_with_runs();
    runs_->allocated_bytes = 1;
  }
  run_open(op);
}

void PartitionLog::Impl::run_open(const std::shared_ptr<RunWrite>& op) {
  if (auto made = make_directory(); !made) return run_end(op, not_begun(std::move(made.error())));
  files_->acquire(
      segment_path(directory_, op->place.segment), op->place.position == 0, alive(),
      [self = shared_from_this(), op](Result<FilePool::Lease> file) {
        if (!file) return self->run_end(op, not_begun(std::move(file.error())));
        op->file = std::move(*file);
        op->made_file = op->place.position == 0;
        self->allocate_for(*op);
        self->run_lead(op);
      },
      FilePool::Access::direct);
}

/// Writes that make a file longer take twice the time. The space ahead grows with the bytes that runs have written.
/// If there is none, the write reports it.
void PartitionLog::Impl::allocate_for(const RunWrite& op) {
  constexpr std::uint64_t kGrowth = 4;
  const std::uint64_t end = whole_blocks(op.place.position + op.bytes);
  runs_->written_bytes += op.bytes;
  if (runs_->allocated_segment == op.place.segment && runs_->allocated_bytes >= end) return;
  const std::uint64_t ahead = std::min(
      {kMostAllocatedAhead, kGrowth * runs_->written_bytes, options_.run_space_bytes / files_->logs_with_runs()});
  const std::uint64_t wanted = std::max(end, whole_blocks(std::min(options_.segment_bytes, end + ahead)));
  if (!op.file.file().allocate(wanted)) return;
  runs_->allocated_segment = op.place.segment;
  runs_->allocated_bytes = wanted;
}

void PartitionLog::Impl::run_lead(const std::shared_ptr<RunWrite>& op) {
  op->staging = files_->carve_staging(op->blocks().size());
  if (op->lead() == 0) return run_blocks(op);
  if (last_block_.is_before(op->place.segment, op->place.position)) {
    std::memcpy(op->staging.get(), last_block_.bytes.get(), op->lead());
    return run_blocks(op);
  }
  op->file.file().read(op->place.position - op->lead(), op->blocks().first(kDiskBlock),
                       [self = shared_from_this(), op](Result<std::size_t> count) {
                         if (count && *count >= op->lead()) return self->run_blocks(op);
                         self->run_end(op, fail(Errc::not_ready, fmt::format("the last block of {} can't be read",
                                                                             op->file.file().path())));
                       });
}

void PartitionLog::Impl::run_blocks(const std::shared_ptr<RunWrite>& op) {
  std::byte* at = op->staging.get() + op->lead();
  for (const SharedBytes& batch : std::exchange(op->batches, {})) {
    std::memcpy(at, batch.data(), batch.size());
    at += batch.size();
  }
  std::ranges::fill(op->blocks().subspan(op->lead() + op->bytes), std::byte{0});
  const auto written = [self = shared_from_this(), op](Result<void> result) {
    op->file.release();
    result ? self->run_sync(op) : self->run_end(op, std::move(result));
  };
  const std::uint64_t position = op->place.position - op->lead();
  if (op->file.file().direct()) return op->file.file().write(position, op->blocks(), WriteSync::dsync, written);
  // Above a page cache, a write that syncs can't tell a lack of space from a failed sync.
  op->file.file().write(position, op->blocks(), WriteSync::none, [op, written](Result<void> result) {
    if (!result) return written(std::move(result));
    std::move(op->file).sync(written);
  });
}

/// Syncs one thing after the other, until nothing is left.
void PartitionLog::Impl::run_sync(const std::shared_ptr<RunWrite>& op) {
  const auto synced = [self = shared_from_this(), op](Result<void> result) {
    result ? self->run_sync(op) : self->run_end(op, fail(failed_sync(std::move(result.error()))));
  };
  if (std::exchange(op->file_unsynced, false))
    return files_->acquire(segment_path(directory_, op->place.segment), false, alive(),
                           [self = shared_from_this(), op, synced](Result<FilePool::Lease> file) {
                             if (!file) return self->run_end(op, not_begun(std::move(file.error())));
                             std::move(*file).sync(synced);
                           });
  if (std::exchange(op->name_unsynced, false)) return disk().sync_dir(directory_, synced);
  if (!parent_unsynced_) return run_end(op, {});
  disk().sync_dir(parent_directory(), [self = shared_from_this(), synced](Result<void> result) {
    if (result) self->parent_unsynced_ = false;
    synced(std::move(result));
  });
}

void PartitionLog::Impl::run_end(const std::shared_ptr<RunWrite>& op, Result<void> result) {
  op->file.release();
  if (!result && std::exchange(op->made_file, false)) {
    runs_->allocated_segment = Offset(-1);
    return remove_files({segment_path(directory_, op->place.segment)},
                        [self = shared_from_this(), op, result](const Result<void>&) { self->run_end(op, result); });
  }
  if (result && !removing_) {
    ++files_->counted().run_writes;
    files_->counted().run_bytes += op->bytes;
    spilled_since_run_ = false;
    runs_->written.insert(runs_->written.end(), op->runs.begin(), op->runs.end());
    keep_last_block(op->place.segment, op->place.position + op->bytes, op->staging.get() + op->lead() + op->bytes);
    note_tail();
  }
  op->staging.reset();
  end_writing();
  if (alive_) op->done(std::move(result));
}

}  // namespace sluice::storage
