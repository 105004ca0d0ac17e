#include "storage/log/write/spiller.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "protocol/base/log.h"

namespace sluice::storage {
namespace {

constexpr std::size_t kRunBytes = FilePool::kStagingBytes - kDiskBlock;

}  // namespace

class Spiller::Spill : public std::enable_shared_from_this<Spill> {
 public:
  Spill(Spiller& spiller, IoDone done) : spiller_(spiller), done_(std::move(done)) {}

  /// The first spill after a start leaves the active segment's index alone. It writes what the journal
  /// held, for all logs at the same time, and the disk would have to read more than it writes.
  void begin(bool hurried) {
    log_.first_use.prepare([this, self = shared_from_this(), hurried](Result<void> result) {
      if (!result) return end(std::move(result));
      if (!std::exchange(spiller_.spilled_once_, true) || hurried) return step();
      log_.indexes.continue_active([this, self] { step(); });
    });
  }

 private:
  void step() {
    if (log_.directory.abandoned()) return end(fail(partition_deleted()));
    if (auto adopted = writer_.adopt_runs(spiller_.until_); !adopted) return end(std::move(adopted));
    // Later records gather for the next spill. Otherwise a busy log would write them one by one, without an end.
    if (log_.segments.end() >= spiller_.until_) return end({});
    if (writes_) return choose();
    writer_.when_writable([this, self = shared_from_this()] {
      writes_ = true;
      step();  // a run may have written the batches meanwhile
    });
  }

  void choose() {
    const Run* const run = log_.runs.next();
    const TailBatch& first = log_.tail.unspilled(0);
    const std::uint64_t active_bytes = log_.segments.empty() ? 0 : log_.segments.active().size_bytes;
    rolls_ = log_.segments.empty() || log_.segments.must_roll() || log_.segments.active().closed ||
             (active_bytes > 0 && active_bytes + first.bytes.size() > log_.options.segment_bytes) ||
             writer_.too_late_for(log_.segments.active().opened_ms, first.group_ms);
    const std::int64_t opened_ms = rolls_ ? first.group_ms : log_.segments.active().opened_ms;
    base_ = rolls_ ? first.base : log_.segments.active().base;
    position_ = rolls_ ? 0 : active_bytes;
    const std::size_t most = std::min(kRunBytes, log_.directory.pool().spills().bound());
    count_ = 1;
    bytes_ = first.bytes.size();
    for (std::size_t i = 1; i < log_.tail.unspilled_count(); ++i) {
      const std::size_t bytes = bytes_ + log_.tail.unspilled(i).bytes.size();
      if (bytes > most || position_ + bytes > log_.options.segment_bytes) break;
      if (writer_.too_late_for(opened_ms, log_.tail.unspilled(i).group_ms) ||
          (run != nullptr && log_.tail.unspilled(i).base >= run->place.segment))
        break;
      bytes_ = bytes;
      ++count_;
    }
    if (rolls_) {
      if (auto made = log_.directory.make(); !made) return end(std::move(made));
    }
    log_.directory.pool().spills().take(bytes_, log_.directory.hold(),
                                        [this, self = shared_from_this()](SpillTurns::Turn turn) {
                                          turn_ = std::move(turn);
                                          write();
                                        });
  }

  /// Writes the chosen batches. The choice does not change while they wait for their turn.
  void write() {
    if (log_.directory.abandoned()) return end(fail(partition_deleted()));
    direct_ |= bytes_ >= log_.options.direct_run_bytes;
    if (direct_ && bytes_ <= kRunBytes) return write_direct();
    log_.directory.acquire(path(), rolls_, [this, self = shared_from_this()](Result<FilePool::Lease> file) {
      if (!file) return unopened(file.error());
      write_buffered(std::move(*file));
    });
  }

  /// Somebody may have deleted the active segment, or its directory.
  void unopened(const Error& why) {
    if (why.code != Errc::not_found || log_.directory.abandoned() || log_.segments.must_roll() ||
        !log_.segments.lose_segment(why.message, log_.options))
      return end(fail(why));
    for (Segment& segment : log_.segments.live()) segment.suspect = true;
    log_.directory.note_lost();
    go_on();
  }

  std::string path() const {
    return rolls_ ? segment_path(log_.directory.path(), base_, log_.segments.spill_generation())
                  : log_.directory.path_of(log_.segments.active());
  }

  void write_buffered(FilePool::Lease file) {
    ByteSpan bytes;
    if (count_ == 1) {
      single_ = log_.tail.unspilled(0).bytes;
      bytes = single_;
    } else {
      staging_ = log_.directory.pool().carve_staging(bytes_);
      const MutableByteSpan into(staging_.get(), bytes_);
      gather(into);
      bytes = into;
    }
    synced_ = std::move(file).write(position_, bytes, [this, self = shared_from_this()](Result<void> result) {
      if (!result) return end(std::move(result));
      log_.tail.forget_last_block();
      written();
    });
  }

  /// Copies the run's batches into one buffer.
  void gather(MutableByteSpan into) const {
    std::byte* at = into.data();
    for (std::size_t i = 0; i < count_; ++i) {
      const ByteSpan batch = log_.tail.unspilled(i).bytes;
      std::memcpy(at, batch.data(), batch.size());
      at += batch.size();
    }
  }

  void write_direct() {
    staging_ = log_.directory.pool().carve_staging(position_ % kDiskBlock + bytes_);
    log_.directory.acquire(
        path(), rolls_,
        [this, self = shared_from_this()](Result<FilePool::Lease> file) {
          if (!file) return unopened(file.error());
          file_ = std::move(*file);
          log_.tail.copy_last_block(base_, position_, staging_.get()) ? write_blocks() : read_back();
        },
        FilePool::Access::direct);
  }

  void read_back() {
    const std::size_t again = position_ % kDiskBlock;
    file_.file().read(position_ - again, {staging_.get(), kDiskBlock},
                      [this, self = shared_from_this(), again](Result<std::size_t> count) {
                        if (count && *count < again) {
                          count = fail(Errc::corrupt,
                                       fmt::format("segment {} ends before {}", file_.file().path(), position_));
                        }
                        if (count) return write_blocks();
                        write_elsewhere(count.error());
                      });
  }

  /// The block that the run shares cannot be read. Only reads of its old bytes
  /// fail. The log continues in a new segment, which does not need the block.
  void write_elsewhere(const Error& why) {
    file_.release();
    if (log_.directory.abandoned()) return end(fail(partition_deleted()));
    log_error("{}; the log goes on in a segment of its own", why.message);
    rolls_ = true;
    base_ = log_.tail.unspilled(0).base;
    position_ = 0;
    write();
  }

  /// Writes whole blocks. In the staging buffer the run follows the bytes of its first block that are written again.
  void write_blocks() {
    const std::size_t again = position_ % kDiskBlock;
    gather({staging_.get() + again, bytes_});
    const std::size_t used = again + bytes_, whole = whole_blocks(used);
    std::memset(staging_.get() + used, 0, whole - used);
    synced_ = std::move(file_).write(position_ - again, {staging_.get(), whole},
                                     [this, self = shared_from_this(), used](Result<void> result) {
                                       if (!result) return end(std::move(result));
                                       log_.tail.keep_last_block(base_, position_ + bytes_, staging_.get() + used);
                                       written();
                                     });
  }

  void written() {
    single_ = {};
    ++log_.directory.pool().counted().spill_writes;
    log_.directory.pool().counted().spilled_bytes += bytes_;
    writer_.take_written({base_, position_, count_, rolls_, synced_});
    go_on();
  }

  /// Lets the waiting spills go first. They reuse this one's buffer.
  void go_on() {
    staging_.reset();
    turn_.end();
    writes_ = false;
    writer_.end_writing();
    step();
  }

  void end(Result<void> result) {
    writer_.set_spilling(false);
    single_ = {};
    staging_.reset();
    turn_.end();
    writer_.settle();
    auto waiting = std::exchange(spiller_.waiting_, {});
    if (std::exchange(writes_, false)) writer_.end_writing();
    if (!log_.directory.alive()) return;
    const Result<void> same = result;
    done_(std::move(result));
    for (IoDone& next : waiting) {
      if (log_.directory.alive()) next(same);
    }
  }

  Spiller& spiller_;
  LogParts& log_ = spiller_.log_;
  LogWriter& writer_ = spiller_.writer_;
  const LogDirectory::Busy busy_{log_.directory};
  IoDone done_;
  bool direct_ = false;  ///< a run has bypassed the page cache, so a small rest does that too
  // The run that is being written.
  std::size_t count_ = 0, bytes_ = 0;
  bool rolls_ = false;
  Offset base_;  ///< of the segment that the run goes to
  std::uint64_t position_ = 0;
  SharedBytes single_;
  std::shared_ptr<std::byte> staging_;
  bool synced_ = false;  ///< the write synced itself
  bool writes_ = false;  ///< it has to call end_writing()
  SpillTurns::Turn turn_;
  FilePool::Lease file_;
};

void Spiller::spill(Kind kind, IoDone done) {
  if (log_.directory.abandoned()) return done(fail(partition_deleted()));
  if (kind != Kind::oldest)
    until_ = log_.tail.end();
  else if (!writer_.spilling())
    until_ = log_.segments.end().next();
  if (writer_.spilling()) return waiting_.push_back(std::move(done));
  if (!log_.tail.batches().has_unspilled()) return done({});
  writer_.set_spilling(true);
  std::make_shared<Spill>(*this, std::move(done))->begin(kind == Kind::hurried);
}

}  // namespace sluice::storage
