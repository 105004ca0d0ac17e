#include "broker/service/records/scan.h"

#include <algorithm>
#include <thread>

namespace sluice::broker {
namespace {

constexpr std::size_t kReadBytes = 256U << 10, kBytesATurn = 64U << 10;
constexpr std::uint64_t kMostBatchBytes = 256U << 20;
constexpr Millis kReadLimit{10'000}, kQuickRead{1};

}  // namespace

void Scan::begin(SearchThread thread, TopicId topic, std::vector<ScanRange> ranges, SteadyTime until,
                 ScanVisitor visitor, UniqueFunction<void(ScanEnd)> done) {
  std::erase_if(ranges, [](const ScanRange& range) { return range.from >= range.to; });
  std::make_shared<Scan>(std::move(thread), topic, std::move(ranges), until, std::move(visitor), std::move(done))
      ->later(Nanos(0), &Scan::work);
}

Scan::Scan(SearchThread thread, TopicId topic, std::vector<ScanRange> ranges, SteadyTime until, ScanVisitor visitor,
           UniqueFunction<void(ScanEnd)> done)
    : thread_(std::move(thread)),
      topic_(topic),
      unvisited_(ranges.begin(), ranges.end()),
      unread_(unvisited_),
      until_(until),
      visitor_(std::move(visitor)),
      done_(std::move(done)) {}

void Scan::later(Nanos delay, void (Scan::*step)()) {
  thread_.context.clock.call_after(delay, thread_.while_alive([self = shared_from_this(), step] {
    if (self->done_) (self.get()->*step)();
  }));
}

void Scan::end(std::optional<Error> error) {
  std::exchange(done_, nullptr)({std::move(error), {unvisited_.begin(), unvisited_.end()}, records_, bytes_});
}

// ---- Reading ----

void Scan::read() {
  Clock& clock = thread_.context.clock;
  if (reading_ || unread_.empty()) return;
  if (clock.steady() < next_read_) return later(next_read_ - clock.steady(), &Scan::read);
  reading_ = true;
  // A single record is likely to be in the first batch.
  const ScanRange& range = unread_.front();
  read_batches(
      thread_.context,
      {{{{}, topic_},
        PartitionIndex(range.partition),
        Offset(range.from),
        range.to - range.from == 1 ? 1 : kReadBytes}},
      kReadLimit,
      thread_.while_alive([self = shared_from_this(), &clock, began = clock.steady()](std::vector<BatchesRead> reads) {
        if (self->done_) self->take(std::move(reads.front()), clock.steady() - began);
      }));
}

void Scan::take(BatchesRead read, Nanos took) {
  reading_ = false;
  ScanRange& range = unread_.front();
  if (read.error && read.error->code != Errc::io_error && read.error->code != Errc::corrupt)
    return end(std::move(read.error));
  if (!read.error && read.batches.empty() && read.end.value < range.to)
    return end(Error{Errc::not_ready, "the partition's leader has changed; retry"});
  const std::int64_t from = range.from;
  for (std::size_t nth = 0; nth < read.batches.size(); ++nth) {
    SharedBytes& batch = read.batches[nth];
    const auto header = parse_batch_header(batch);
    if (!header || header->size_bytes != batch.size())
      return end(Error{Errc::malformed, "another node has sent a damaged batch"});
    if (header->base_offset.value >= range.to) break;
    range.from = std::max(range.from, header->next_offset().value);
    items_.push_back({std::move(batch), *header, read.visibilities[nth]});
  }
  if (range.from == from || range.from >= range.to) {
    items_.push_back({.error = std::move(read.error)});
    unread_.pop_front();
  }
  if (took > kQuickRead) next_read_ = thread_.context.clock.steady() + took;
  if (std::exchange(working_, true)) return;
  // The next read leaves this thread at the end of the turn, so the work begins after that.
  this->read();
  later(Nanos(0), &Scan::work);
}

// ---- Visiting ----

void Scan::work() {
  for (turn_ends_at_bytes_ = bytes_ + kBytesATurn; bytes_ < turn_ends_at_bytes_;) {
    if (unvisited_.empty()) return end();
    if (!stream_ && items_.empty()) {
      working_ = false;
      return read();
    }
    if (stream_ ? !visit_some(*stream_) : !begin_item()) return end();
  }
  // Despite its low priority, this thread would keep its core for a whole time slice while a shard waits for it.
  std::this_thread::yield();
  later(Nanos(0), &Scan::work);
}

bool Scan::begin_item() {
  Item item = std::move(items_.front());
  items_.pop_front();
  if (item.batch.empty()) {
    const ScanRange range = unvisited_.front();
    unvisited_.pop_front();
    moved_ = true;
    return !item.error || visitor_.unreadable(range, -1, *item.error);
  }
  if (moved_ && thread_.context.clock.steady() >= until_) return false;
  stream_.emplace(std::move(item.batch), item.header);
  visibility_ = item.visibility;
  return true;
}

bool Scan::visit_some(RecordStream& stream) {
  ScanRange& range = unvisited_.front();
  const std::uint64_t bytes_before = bytes_ - stream.unpacked_bytes();
  RecordView record;
  Result<bool> got = true;
  while (bytes_ < turn_ends_at_bytes_) {
    got = stream.unpacked_bytes() < kMostBatchBytes ? stream.next(record)
                                                    : fail(Errc::too_large, "the batch unpacks to more than 256 MiB");
    bytes_ = bytes_before + stream.unpacked_bytes();
    if (!got || !*got || record.offset.value >= range.to) break;
    if (record.offset.value < range.from) continue;
    ++records_;
    range.from = record.offset.value + 1;
    if (!visitor_.record(range.partition, record, visibility_)) return false;
  }
  if (got && *got && record.offset.value < range.to) return true;
  const ScanRange left{range.partition, std::max(range.from, stream.header().base_offset.value),
                       std::min(range.to, stream.header().next_offset().value)};
  const std::int64_t time_ms = stream.header().max_timestamp_ms;
  range.from = std::max(range.from, left.to);
  stream_.reset();
  moved_ = true;
  return got || left.from >= left.to || visitor_.unreadable(left, time_ms, got.error());
}

}  // namespace sluice::broker
