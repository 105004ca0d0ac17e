#include "storage/log/compaction/rewrite.h"

#include <algorithm>
#include <utility>

#include "storage/log/abort_list.h"

namespace sluice::storage {

Rewrite::Rewrite(const PassContext& context, Removal& removal, const SegmentRange& range, std::uint32_t generation)
    : context_(context),
      removal_(removal),
      range_(range),
      generation_(generation),
      from_(std::max(range.sum.base, context.log.start_offset())),
      cursor_(context, from_, range.next),
      writes_(range.count > 1) {}

Result<Progress> Rewrite::step() {
  if (writer_) {
    if (auto drained = writer_->drain(); drained != Progress::done) return drained;
    if (writer_->next() == range_.next) return writer_->finish();
  }
  if (!writes_ && cursor_.position() >= removal_.end) return Progress::done;
  if (!cursor_.has_batch()) return cursor_.read();
  if (!waiting_.empty()) return sift_records().map([] { return Progress::worked; });
  if (!writes_ || catch_up_writer()) take_batch();
  return Progress::worked;
}

/// Brings the writer to the cursor's batch. Returns false if the cursor has to take back its leap, because a filler needs
/// the leader epoch of its last offset.
bool Rewrite::catch_up_writer() {
  const BatchHeader& header = cursor_.header();
  if (!writer_)
    writer_.emplace(
        context_, SegmentState{header.base_offset, 0, range_.sum.max_timestamp_ms, range_.sum.opened_ms, generation_});
  if (writer_->next() == header.base_offset) return true;
  leaps_ = header.leader_epoch == writer_->epoch();
  leaps_ ? writer_->fill(header.base_offset, header.leader_epoch) : cursor_.seek(writer_->next());
  return leaps_;
}

void Rewrite::take_batch() {
  const BatchHeader& header = cursor_.header();
  const Offset base = header.base_offset, next = header.next_offset();
  if (header.filler()) return writes_ ? drop_batch() : next_batch();
  if (std::max(base, from_) >= removal_.end) return keep_batch();
  if (header.control()) return !abort_of(header, cursor_.bytes()) || purge(base) ? drop_batch() : keep_batch();
  if (cursor_.is_aborted() || removal_.table.gone_until(base, next) == next) return drop_batch();
  if (records_.load(header, cursor_.bytes())) {
    waiting_ = records_.all();
    return;
  }
  if (!cursor_.is_whole()) return cursor_.ask_for_whole();
  removal_.purge_below = std::min(removal_.purge_below, base);
  keep_batch();
}

Result<void> Rewrite::sift_records() {
  const std::size_t count = std::min(waiting_.size(), kKeysAStep);
  const auto is_kept = [this](ByteSpan key) {
    return removal_.keeps_tombstone && removal_.keeps_tombstone(as_text(key));
  };
  for (KeyedRecord& record : waiting_.first(count))
    if (record.key && record.offset < removal_.end)
      record.stays = !removal_.table.is_replaced(*record.key, record.offset) &&
                     !(record.tombstone && !is_kept(*record.key) && purge(record.offset));
  waiting_ = waiting_.subspan(count);
  if (!waiting_.empty()) return {};
  if (std::ranges::all_of(records_.all(), &KeyedRecord::stays)) {
    keep_batch();
  } else if (!writes_ || std::ranges::none_of(records_.all(), &KeyedRecord::stays)) {
    drop_batch();
  } else {
    auto thinned = records_.thinned(cursor_.header(), cursor_.bytes());
    if (!thinned) return fail(std::move(thinned.error()));
    writer_->add(SharedBytes::take(std::move(*thinned)));
    next_batch();
  }
  return {};
}

/// Returns whether the tombstone or abort marker at this offset goes.
bool Rewrite::purge(Offset offset) {
  if (offset >= removal_.purge_below) return false;
  if (writes_) ++purges_;
  purged_below_ = offset.next();
  return true;
}

void Rewrite::keep_batch() {
  if (writes_ && !cursor_.is_whole()) return cursor_.ask_for_whole();
  if (writes_) writer_->add(cursor_.bytes());
  next_batch();
}

void Rewrite::drop_batch() {
  if (!writes_) return begin_writing();
  // A head has passed no CRC, unless the scan has found its batch to be gone.
  const Offset next = cursor_.header().next_offset();
  if (!cursor_.is_whole() && removal_.table.gone_until(cursor_.position(), next) < next) return cursor_.ask_for_whole();
  writer_->fill(next, cursor_.header().leader_epoch);
  next_batch();
}

void Rewrite::begin_writing() {
  writes_ = true;
  cursor_.seek(from_);
}

void Rewrite::next_batch() {
  cursor_.next();
  if (cursor_.has_batch() || !writes_ || !leaps_) return;
  const Offset until = removal_.table.gone_until(cursor_.position(), std::min(removal_.end, range_.next));
  if (until > cursor_.position()) cursor_.seek(until.plus(-1));
}

}  // namespace sluice::storage
