#include "client/cli/telemetry/range_reader.h"

#include <algorithm>

namespace sluice::cli {

Result<const Record*> RangeReader::next() {
  while (unread_.empty() && rest_.start < rest_.end)
    if (const auto read = read_batch(); !read) return read.error();
  const Record* record = nullptr;
  if (unread_.empty() || unread_.front().offset >= rest_.end) return record;
  record = unread_.data();
  unread_ = unread_.subspan(1);
  if (stretch_.oldest_ms < 0 || record->timestamp_ms < stretch_.oldest_ms) stretch_.oldest_ms = record->timestamp_ms;
  stretch_.newest_ms = std::max(stretch_.newest_ms, record->timestamp_ms);
  return record;
}

Result<void> RangeReader::read_batch() {
  batch_.release();
  if (!subscriber_) {
    // A delivery is unpacked as a whole, and logs shrink to a tenth or less.
    SubscribeOptions options{
        .partitions = {{stretch_.partition, Position::offset(rest_.start)}},
        .credit_records = static_cast<std::uint64_t>(std::min<std::int64_t>(rest_.end - rest_.start, 200'000)),
        .credit_bytes = 1U << 20,
        .max_deliver_bytes = 128U << 10,
        .on_notice = [](const SubscriptionNotice&) {},
        .uncommitted = stretch_.uncommitted,
        .empty_batches = true};
    auto subscribed = lookup_.client.subscribe(std::move(options), lookup_.timeout).get();
    if (!subscribed) return subscribed.error();
    subscriber_ = std::move(*subscribed);
  }
  for (const auto end = std::chrono::steady_clock::now() + lookup_.timeout; std::chrono::steady_clock::now() < end;) {
    auto polled = subscriber_->poll(std::chrono::milliseconds(100));
    if (!polled) return polled.error();
    batch_ = std::move(*polled);
    if (const auto extent = batch_.extent()) {
      stretch_.is_cut |= extent->from > rest_.start;
      stretch_.is_damaged |= extent->damaged;
      rest_.start = extent->to;
      unread_ = {batch_.records().data(), batch_.size()};
      return {};
    }
    // Retention may have removed the rest, or somebody the topic.
    if (const auto at = subscriber_->positions(); at.empty() || at.front().position >= rest_.end) {
      stretch_.is_cut = true;
      rest_.start = rest_.end;
      return {};
    }
  }
  return Error{ErrorCode::timed_out, "the broker has not sent the records of " + stretch_.partition.topic + " in time",
               true, 0};
}

Result<void> read_range(const Lookup& lookup, Stretch& stretch, Range window, const TakeRecord& take) {
  for (RangeReader reader(lookup, stretch, window);;) {
    const auto record = reader.next();
    if (!record) return record.error();
    if (*record == nullptr) return {};
    take(**record);
  }
}

Result<bool> read_backwards(const Lookup& lookup, Stretch& stretch, const TakeRecord& take,
                            const std::function<bool(std::int64_t)>& wants_older) {
  for (std::int64_t end = stretch.range.end; end > stretch.range.start;) {
    if (stretch.oldest_ms >= 0 && !wants_older(stretch.oldest_ms)) return false;
    const std::int64_t length = 4 + (3 * std::min<std::int64_t>(stretch.range.end - end, INT64_MAX / 4));
    const Range window{std::max(stretch.range.start, end - length), end};
    if (const auto read = read_range(lookup, stretch, window, take); !read) return read.error();
    end = window.start;
  }
  return true;
}

}  // namespace sluice::cli
