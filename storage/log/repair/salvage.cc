#include "storage/log/repair/salvage.h"

#include <algorithm>
#include <utility>

namespace sluice::storage {

void Salvage::begin(Offset from, Offset limit, std::size_t max_bytes) {
  from_ = from;
  limit_ = limit;
  room_bytes_ = max_bytes;
  walks_ = wants_batch_ = false;
  found_ = {};
}

Result<Progress> Salvage::step(const PassContext& context) {
  if (!walks_ || !walk_) return read_log(context);
  if (!context.log.has_segment(walk_->segment().state))
    return fail(Errc::not_ready, "segment " + walk_->path() + " was replaced during the read");
  return walk_on(*walk_);
}

Result<Progress> Salvage::read_log(const PassContext& context) {
  if (!read_.begun()) context.log.read(from_, room_bytes_, limit_, read_.begin(context));
  if (read_.waits()) return Progress::waits;
  auto read = read_.take();
  if (read && read->batches.empty()) return fail(Errc::offset_out_of_range, "no batch ends within the offsets");
  if (read) {
    found_.batches = std::move(read->batches);
    return Progress::done;
  }
  const auto segment = context.log.segment_at(from_);
  if (!segment || (read.error().code != Errc::corrupt && read.error().code != Errc::io_error))
    return fail(std::move(read.error()));
  if (!walk_ || walk_->segment().state != segment->state || walk_->position() != from_) {
    auto walk = SegmentWalk::open(context, *segment, from_);
    if (!walk) return fail(std::move(walk.error()));
    walk_ = std::move(*walk);
  }
  walks_ = true;
  return Progress::worked;
}

Result<Progress> Salvage::walk_on(SegmentWalk& walk) {
  using enum SegmentWalk::Found;
  if (!wants_batch_) {
    const SegmentWalk::Found found = walk.step();
    if (found == waits) return Progress::waits;
    if (found == end) return Progress::done;
    if (found == nothing_yet || walk.position() <= from_) return Progress::worked;
    if (found == hole) {
      if (found_.batches.empty()) found_.hole = walk.hole();
      return Progress::done;
    }
  }
  const auto bytes = walk.batch();
  wants_batch_ = !bytes;
  if (!bytes) return Progress::waits;
  if (!parse_batch_header(*bytes) || !batch_crc_holds(*bytes))
    return fail(Errc::io_error, "two reads of segment " + walk.path() + " differ");
  found_.batches.push_back(SharedBytes::copy_of(*bytes));
  room_bytes_ -= std::min(room_bytes_, bytes->size());
  return room_bytes_ == 0 || walk.position() >= limit_ ? Progress::done : Progress::worked;
}

}  // namespace sluice::storage
