#include "storage/log/compaction/key_scan.h"

#include <algorithm>
#include <utility>

#include "storage/log/abort_list.h"
#include "storage/log/batch_times.h"

namespace sluice::storage {

KeyScan::KeyScan(const PassContext& context, KeyHash hash, const ScanBounds& bounds)
    : bounds_(bounds),
      segments_(context.log.segments()),
      cursor_(context, bounds.from, bounds.stable_end),
      table_(std::move(hash), bounds.from, bounds.sealed_end, context.options.table_bytes),
      outcome_{bounds.from, std::min(bounds.sealed_end, bounds.stable_end)} {}

Result<Progress> KeyScan::step() {
  if (!cursor_.has_batch()) return cursor_.read();
  return waiting_.empty() ? take_batch() : enter_keys();
}

Progress KeyScan::take_batch() {
  const BatchHeader& header = cursor_.header();
  const Offset position = cursor_.position();
  if (header.filler()) {
    cursor_.next();
    return Progress::worked;
  }
  if (position >= bounds_.sealed_end) return stop_at(bounds_.sealed_end);
  if (bounds_.young_after_ms && time_of_batch() > *bounds_.young_after_ms) {
    outcome_.young_ms = time_of_batch();
    return stop_at(position);
  }
  outcome_.end = position;
  if (abort_of(header, cursor_.bytes())) {
    if (!outcome_.first_purgeable) outcome_.first_purgeable = position;
  } else if (header.control() || cursor_.is_aborted()) {
    table_.drop(position, header.next_offset());
  } else if ((bounds_.trusts_heads || cursor_.is_whole()) && records_.load(header, cursor_.bytes())) {
    waiting_ = records_.all();
    return enter_keys();
  }
  cursor_.is_whole() ? cursor_.next() : cursor_.ask_for_whole();
  return Progress::worked;
}

Progress KeyScan::enter_keys() {
  const std::size_t count = std::min(waiting_.size(), kKeysAStep);
  for (const KeyedRecord& record : waiting_.first(count)) {
    if (!record.key || record.offset < bounds_.from) continue;
    outcome_.table_full = !table_.put(*record.key, record.offset, !cursor_.is_whole());
    if (outcome_.table_full) return stop_at(record.offset);
    if (record.tombstone && !outcome_.first_purgeable) outcome_.first_purgeable = record.offset;
  }
  waiting_ = waiting_.subspan(count);
  if (waiting_.empty()) cursor_.next();
  return Progress::worked;
}

Progress KeyScan::stop_at(Offset offset) {
  outcome_.end = outcome_.scanned_to = offset;
  return Progress::done;
}

/// A batch is no younger than its segment's last append, whatever its producer claims.
std::int64_t KeyScan::time_of_batch() const {
  const auto segment = std::ranges::upper_bound(segments_, cursor_.position(), {}, &PartitionLog::SegmentInfo::next);
  return counted_time(cursor_.header().max_timestamp_ms, segment->max_timestamp_ms);
}

}  // namespace sluice::storage
