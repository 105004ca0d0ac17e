// Finds batches by time. The index leads to a part of a segment, and the batch headers to the batch.
// TimeScan (batch_times.h) then searches that for the record. Both searches advance by offset and
// look up the place of each offset again, so that spills, new segments and cuts meanwhile do no harm.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "storage/log/batch_times.h"
#include "storage/log/read/reads.h"
#include "storage/log/segment_scan.h"

namespace sluice::storage {
namespace {

class TimeSearch : public std::enable_shared_from_this<TimeSearch> {
 public:
  TimeSearch(LogParts& log, std::int64_t timestamp_ms, Offset from, Offset limit, BatchCallback done)
      : log_(log), timestamp_ms_(timestamp_ms), limit_(limit), at_(from), done_(std::move(done)) {}

  void step() {
    if (log_.directory.abandoned()) return end(fail(partition_deleted()));
    while (true) {
      at_ = std::max(at_, log_.segments.start());
      if (at_ >= limit_) return end(std::nullopt);
      if (const std::size_t i = log_.tail.batches().find(at_); i < log_.tail.batches().size()) {
        const TailBatch& batch = log_.tail.batches()[i];
        if (batch.next > limit_) return end(std::nullopt);
        if (batch.max_ms >= timestamp_ms_) return end(batch.bytes);
        at_ = batch.next;
        continue;
      }
      const std::size_t number = log_.segments.number_of(at_);
      if (number == log_.segments.size()) {
        return end(
            fail(Errc::corrupt, fmt::format("log {} has no segment for offset {}", log_.directory.path(), at_.value)));
      }
      const SegmentView segment = log_.segments.view(number);
      if (log_.segments[number].max_ms && *log_.segments[number].max_ms < timestamp_ms_) {
        at_ = segment.next;
        continue;
      }
      return log_.first_use.prepare([this, self = shared_from_this(), segment](Result<void> result) {
        if (!result) return end(fail(std::move(result.error())));
        log_.indexes.with_index(
            segment, [this, self, segment](const std::shared_ptr<SegmentIndex>& index) { search_in(segment, *index); });
      });
    }
  }

 private:
  void search_in(const SegmentView& segment, const SegmentIndex& index) {
    const std::size_t entry = index.first_reaching(timestamp_ms_, index.floor(at_));
    BatchCheck start{index.cursor().covered_to, index.cursor().next, std::nullopt};
    if (entry < index.entry_count()) start = {index.entry(entry).position, index.entry(entry).offset, std::nullopt};
    const auto scan = [this, self = shared_from_this(), segment, start](Result<FilePool::Lease> file) {
      if (!file && log_.segments.find(segment.id) == nullptr) return step();  // cut off meanwhile
      if (!file) return end(fail(std::move(file.error())));
      candidate_.reset();
      SegmentScan::run(
          std::move(*file), segment, start, segment.size_bytes,
          [this, self = shared_from_this()](const BatchHeader& header, ByteSpan) {
            if (header.next_offset() > limit_) {
              at_ = limit_;  // the rest is not visible to the reader
              return false;
            }
            if (header.next_offset() <= at_ || header.max_timestamp_ms < timestamp_ms_) return true;
            candidate_ = header.base_offset;
            return false;
          },
          [this, self, segment](Result<void> result) {
            if (!result) return end(fail(std::move(result.error())));
            if (candidate_) return read_batch(*candidate_);
            at_ = std::max(at_, segment.next);
            step();
          });
    };
    log_.directory.acquire(segment.path, false, scan);
  }

  void read_batch(Offset base) {
    const Offset from = std::max(base, log_.segments.start());
    read_batches(log_, {from, 1, limit_}, [this, self = shared_from_this()](Result<LogRead> result) {
      if (!result) return end(fail(std::move(result.error())));
      if (result->batches.empty()) return end(std::nullopt);
      end(std::move(result->batches.front()));
    });
  }

  void end(Result<std::optional<SharedBytes>> result) {
    if (log_.directory.alive()) done_(std::move(result));
  }

  LogParts& log_;
  const LogDirectory::Hold hold_ = log_.directory.hold();
  const std::int64_t timestamp_ms_;
  const Offset limit_;
  Offset at_;
  BatchCallback done_;
  std::optional<Offset> candidate_;  ///< a batch whose header claims such a record
};

/// Searches from the newest segment to the oldest. `best_` is the largest time that
/// the batch headers claim. If the log's start lies within the first batch, its
/// header may describe a record that is gone. So that batch is searched as well.
class MaxTimeSearch : public std::enable_shared_from_this<MaxTimeSearch> {
 public:
  MaxTimeSearch(LogParts& log, Offset limit, BatchesCallback done) : log_(log), limit_(limit), done_(std::move(done)) {}

  void begin() {
    if (log_.segments.start() >= limit_) return end({});
    read_batches(log_, {log_.segments.start(), 1, limit_},
                 [this, self = shared_from_this(), from = log_.segments.start()](Result<LogRead> result) {
                   if (!result) return end(fail(std::move(result.error())));
                   if (result->batches.empty()) return end({});
                   const BatchHeader first = *parse_batch_header(result->batches.front());
                   if (first.base_offset < from)
                     partial_ = std::move(result->batches.front());
                   else if (!first.filler())
                     offer(first.base_offset, first.max_timestamp_ms);
                   from_ = first.next_offset();
                   before_ = limit_;
                   // Start with the batches in memory.
                   for (std::size_t i = log_.tail.batches().size(); i > 0 && log_.tail.batches()[i - 1].base >= from_;
                        --i) {
                     const TailBatch& newest = log_.tail.batches()[i - 1];
                     if (newest.next <= limit_ && !newest.filler()) offer(newest.base, newest.max_ms);
                     before_ = std::min(before_, newest.base);
                   }
                   step();
                 });
  }

 private:
  struct Best {
    Offset base;
    std::int64_t timestamp_ms = 0;
  };

  void offer(Offset base, std::int64_t timestamp_ms) {
    if (!best_ || timestamp_ms > best_->timestamp_ms || (timestamp_ms == best_->timestamp_ms && base < best_->base)) {
      best_ = Best{base, timestamp_ms};
    }
  }

  void step() {
    if (log_.directory.abandoned()) return end(fail(partition_deleted()));
    while (std::max(from_, log_.segments.start()) < before_) {
      const std::size_t number = log_.segments.number_of(Offset(before_.value - 1));
      if (number == log_.segments.size()) {
        return end(fail(Errc::corrupt,
                        fmt::format("log {} has no segment for offset {}", log_.directory.path(), before_.value - 1)));
      }
      const SegmentView segment = log_.segments.view(number);
      const auto known = log_.segments[number].max_ms;
      if (known && best_ && *known < best_->timestamp_ms) {
        before_ = segment.base;
        continue;
      }
      return log_.first_use.prepare([this, self = shared_from_this(), segment](Result<void> result) {
        if (!result) return end(fail(std::move(result.error())));
        log_.indexes.with_index(
            segment, [this, self, segment](const std::shared_ptr<SegmentIndex>& index) { search_in(segment, *index); });
      });
    }
    std::vector<SharedBytes> found;
    if (partial_) found.push_back(std::move(*partial_));
    if (!best_ || best_->base < log_.segments.start()) return end(std::move(found));
    read_batches(log_, {best_->base, 1, limit_},
                 [this, self = shared_from_this(), found = std::move(found)](Result<LogRead> result) mutable {
                   if (!result) return end(fail(std::move(result.error())));
                   if (!result->batches.empty()) found.push_back(std::move(result->batches.front()));
                   end(std::move(found));
                 });
  }

  /// The segment's largest time is first reached behind entry `reaching`. If a visible batch there
  /// has it, that batch is the segment's result. Otherwise all of the relevant part is read.
  void search_in(const SegmentView& segment, const SegmentIndex& index) {
    const std::size_t low = index.floor(std::max(from_, segment.base));
    const BatchCheck first{index.entry(low).position, index.entry(low).offset, std::nullopt};
    const std::size_t high = index.floor(Offset(before_.value - 1));
    const bool whole = index.cursor().covered_to >= segment.size_bytes;
    if (!whole) return scan(segment, first, true, kNoTime, first);
    const std::int64_t most =
        high + 1 < index.entry_count() ? index.entry(high + 1).max_before_ms : index.cursor().max_ms;
    const std::size_t reaching = index.first_reaching(most, low);
    if (reaching >= index.entry_count()) return scan(segment, first, true, kNoTime, first);
    const BatchCheck start{index.entry(reaching).position, index.entry(reaching).offset, std::nullopt};
    scan(segment, start, reaching == low, most, first);
  }

  void scan(const SegmentView& segment, BatchCheck start, bool from_start, std::int64_t most_ms, BatchCheck again) {
    struct Found {
      std::optional<Best> best;
    };
    const auto found = std::make_shared<Found>();
    log_.directory.acquire(
        segment.path, false,
        [this, self = shared_from_this(), segment, start, from_start, most_ms, again,
         found](Result<FilePool::Lease> file) {
          if (!file && log_.segments.find(segment.id) == nullptr) return step();  // cut off meanwhile
          if (!file) return end(fail(std::move(file.error())));
          SegmentScan::run(
              std::move(*file), segment, start, segment.size_bytes,
              [this, self = shared_from_this(), found, most_ms](const BatchHeader& header, ByteSpan) {
                if (header.next_offset() > before_) return false;
                if (header.base_offset < from_ || header.filler()) return true;
                if (!found->best || header.max_timestamp_ms > found->best->timestamp_ms) {
                  found->best = Best{header.base_offset, header.max_timestamp_ms};
                }
                return header.max_timestamp_ms != most_ms;
              },
              [this, self, segment, from_start, most_ms, again, found](Result<void> result) {
                if (!result) return end(fail(std::move(result.error())));
                if (!from_start && (!found->best || found->best->timestamp_ms != most_ms)) {
                  return scan(segment, again, true, kNoTime, again);
                }
                if (found->best) offer(found->best->base, found->best->timestamp_ms);
                before_ = segment.base;
                step();
              });
        });
  }

  void end(Result<std::vector<SharedBytes>> result) {
    if (!log_.directory.alive()) return;
    if (replacements_ != log_.segments.replacements()) return search_max_time(log_, limit_, std::move(done_));
    done_(std::move(result));
  }

  LogParts& log_;
  const LogDirectory::Hold hold_ = log_.directory.hold();
  const std::uint64_t replacements_ = log_.segments.replacements();
  const Offset limit_;
  BatchesCallback done_;
  Offset from_, before_;                ///< the range that is still to be searched
  std::optional<SharedBytes> partial_;  ///< the first batch, if the log's start lies within it
  std::optional<Best> best_;
};

}  // namespace

void search_time(LogParts& log, std::int64_t timestamp_ms, Offset from, Offset limit, BatchCallback done) {
  std::make_shared<TimeSearch>(log, timestamp_ms, from, std::min(limit, log.tail.end()), std::move(done))->step();
}

void search_max_time(LogParts& log, Offset limit, BatchesCallback done) {
  std::make_shared<MaxTimeSearch>(log, std::min(limit, log.tail.end()), std::move(done))->begin();
}

}  // namespace sluice::storage
