#include "storage/log/write/run_write.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "protocol/base/check.h"

namespace sluice::storage {
namespace {

/// An error before the write, which has changed nothing.
tl::unexpected<Error> not_begun(Error why) {
  return fail(why.code == Errc::no_space ? why.code : Errc::not_ready, std::move(why.message));
}

class RunWrite : public std::enable_shared_from_this<RunWrite> {
 public:
  RunWrite(LogParts& log, LogWriter& writer, Offset upto, std::size_t most_bytes, IoDone done)
      : log_(log), writer_(writer), upto_(upto), most_bytes_(most_bytes), done_(std::move(done)) {}

  void begin() {
    log_.first_use.prepare([this, self = shared_from_this()](Result<void> prepared) {
      if (!prepared) return done_(not_begun(std::move(prepared.error())));
      writer_.when_writable([this, self] { choose(); });
    });
  }

 private:
  std::size_t lead() const { return place_.position % kDiskBlock; }
  MutableByteSpan blocks() const { return {staging_.get(), whole_blocks(lead() + bytes_)}; }

  /// The first offset of the next run. It leaves a long backlog to the spill, because the journal waits for the run.
  Offset first_offset() const {
    std::uint64_t bytes = 0;
    for (std::size_t i = log_.tail.batches().find(log_.runs_end());
         i < log_.tail.batches().size() && bytes <= log_.options.run_backlog_bytes; ++i)
      bytes += log_.tail.batches()[i].bytes.size();
    return bytes > log_.options.run_backlog_bytes ? log_.tail.end() : log_.runs_end();
  }

  /// The end of the segment that has the batches before `next`, if it may still grow.
  std::optional<RunPlace> place_behind(Offset next) const {
    if (next != log_.runs_end()) return std::nullopt;
    const Segment* const active = log_.segments.empty() ? nullptr : &log_.segments.active();
    const Run* const last = log_.runs.last();
    if (last != nullptr && (active == nullptr || last->place.segment != active->base))
      return RunPlace{last->place.segment, last->end_position(), last->place.opened_ms};
    if (active == nullptr || active->closed || active->generation > 0 || log_.segments.must_roll()) return std::nullopt;
    return RunPlace{active->base, last != nullptr ? last->end_position() : active->size_bytes, active->opened_ms};
  }

  void choose() {
    if (log_.directory.abandoned()) return end(fail(partition_deleted()));
    const Offset first = first_offset();
    const std::optional<RunPlace> behind = place_behind(first);
    const auto fits = [this](const RunPlace& place, std::size_t bytes, std::int64_t group_ms) {
      return place.position + bytes <= log_.options.segment_bytes && !writer_.too_late_for(place.opened_ms, group_ms);
    };
    const auto take = [&](const SharedBytes& batch, Offset next, LogIndex entry, std::int64_t group_ms) {
      const std::size_t bytes = bytes_ + batch.size();
      if (bytes_ == 0)
        place_ = behind && fits(*behind, bytes, group_ms) ? *behind : RunPlace{first, 0, group_ms};
      else if (next > upto_ || bytes > most_bytes_ || !fits(place_, bytes, group_ms))
        return false;
      if (runs_.empty() || entry != LogIndex())
        runs_.push_back({entry, {place_.segment, place_.position + bytes_, place_.opened_ms}, 0, next});
      runs_.back().size_bytes += batch.size();
      runs_.back().next = next;
      batches_.push_back(batch);
      bytes_ = bytes;
      return true;
    };
    bool more = true;
    for (std::size_t i = log_.tail.batches().find(first); more && i < log_.tail.batches().size(); ++i)
      more =
          take(log_.tail.batches()[i].bytes, log_.tail.batches()[i].next, LogIndex(), log_.tail.batches()[i].group_ms);
    for (auto batch = std::ranges::lower_bound(log_.runs.announced(), first, {}, &RunBook::Announced::base);
         more && batch != log_.runs.announced().end(); ++batch)
      more = take(batch->bytes, batch->next, batch->entry, batch->group_ms);
    CHECK(bytes_ > 0, "only announced batches are asked for");
    const bool continues_spill =
        writer_.spilled_since_run() && !log_.segments.empty() && log_.segments.active().base == place_.segment;
    file_unsynced_ = continues_spill;
    name_unsynced_ = continues_spill || place_.position == 0;
    log_.runs.begin_writing();
    open();
  }

  void open() {
    if (auto made = log_.directory.make(); !made) return end(not_begun(std::move(made.error())));
    log_.directory.acquire(
        segment_path(log_.directory.path(), place_.segment), place_.position == 0,
        [this, self = shared_from_this()](Result<FilePool::Lease> file) {
          if (!file) return end(not_begun(std::move(file.error())));
          file_ = std::move(*file);
          made_file_ = place_.position == 0;
          log_.runs.allocate(file_.file(), place_, bytes_, log_.options);
          take_lead();
        },
        FilePool::Access::direct);
  }

  void take_lead() {
    staging_ = log_.directory.pool().carve_staging(blocks().size());
    if (log_.tail.copy_last_block(place_.segment, place_.position, staging_.get())) return write_blocks();
    file_.file().read(
        place_.position - lead(), blocks().first(kDiskBlock),
        [this, self = shared_from_this()](Result<std::size_t> count) {
          if (count && *count >= lead()) return write_blocks();
          end(fail(Errc::not_ready, fmt::format("the last block of {} can't be read", file_.file().path())));
        });
  }

  void write_blocks() {
    std::byte* at = staging_.get() + lead();
    for (const SharedBytes& batch : std::exchange(batches_, {})) {
      std::memcpy(at, batch.data(), batch.size());
      at += batch.size();
    }
    std::ranges::fill(blocks().subspan(lead() + bytes_), std::byte{0});
    const auto written = [this, self = shared_from_this()](Result<void> result) {
      file_.release();
      result ? sync() : end(std::move(result));
    };
    const std::uint64_t position = place_.position - lead();
    if (file_.file().direct()) return file_.file().write(position, blocks(), WriteSync::dsync, written);
    // Above a page cache, a write that syncs can't tell a lack of space from a failed sync.
    file_.file().write(position, blocks(), WriteSync::none,
                       [this, self = shared_from_this(), written](Result<void> result) {
                         if (!result) return written(std::move(result));
                         std::move(file_).sync(written);
                       });
  }

  /// Syncs one thing after the other, until nothing is left.
  void sync() {
    const auto synced = [this, self = shared_from_this()](Result<void> result) {
      result ? sync() : end(fail(failed_sync(std::move(result.error()))));
    };
    if (std::exchange(file_unsynced_, false))
      return log_.directory.acquire(segment_path(log_.directory.path(), place_.segment), false,
                                    [this, self = shared_from_this(), synced](Result<FilePool::Lease> file) {
                                      if (!file) return end(not_begun(std::move(file.error())));
                                      std::move(*file).sync(synced);
                                    });
    if (std::exchange(name_unsynced_, false)) return log_.directory.disk().sync_dir(log_.directory.path(), synced);
    log_.directory.sync_own_name([this, self = shared_from_this()](Result<void> result) { end(std::move(result)); });
  }

  void end(Result<void> result) {
    file_.release();
    if (!result && std::exchange(made_file_, false)) {
      log_.runs.forget_allocation();
      return log_.directory.remove_files(
          {segment_path(log_.directory.path(), place_.segment)},
          [this, self = shared_from_this(), result](const Result<void>&) { end(result); });
    }
    if (result && !log_.directory.abandoned()) {
      ++log_.directory.pool().counted().run_writes;
      log_.directory.pool().counted().run_bytes += bytes_;
      writer_.take_runs(runs_);
      log_.tail.keep_last_block(place_.segment, place_.position + bytes_, staging_.get() + lead() + bytes_);
      log_.tail.note_size();
    }
    staging_.reset();
    writer_.end_writing();
    if (log_.directory.alive()) done_(std::move(result));
  }

  LogParts& log_;
  LogWriter& writer_;
  const LogDirectory::Busy busy_{log_.directory};
  const Offset upto_;
  const std::size_t most_bytes_;
  IoDone done_;
  RunPlace place_;
  std::size_t bytes_ = 0;
  std::vector<SharedBytes> batches_;
  std::vector<Run> runs_;  ///< one for all appended batches, and one for each announced batch
  std::shared_ptr<std::byte> staging_;
  FilePool::Lease file_;
  bool made_file_ = false;
  bool file_unsynced_ = false, name_unsynced_ = false;
};

}  // namespace

void write_next_run(LogParts& log, LogWriter& writer, Offset upto, std::size_t most_bytes, IoDone done) {
  CHECK(log.runs.is_open() && upto > log.runs_end());
  std::make_shared<RunWrite>(log, writer, upto, most_bytes, std::move(done))->begin();
}

}  // namespace sluice::storage
