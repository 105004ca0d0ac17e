#include "broker/shard/damage/file_checks.h"

namespace sluice::broker {

storage::Progress SegmentCheck::step(const PartitionState& state) {
  using enum storage::SegmentWalk::Found;
  const storage::SegmentWalk::Found found = walk_.step();
  if (found == hole) add_hole(walk_.hole().from, walk_.hole().to);
  if (const BatchHeader& header = walk_.header(); found == batch && !header.filler()) {
    epoch_ = due_epoch(state, header, epoch_);
    if (epoch_ != header.leader_epoch) add_hole(header.base_offset, header.next_offset());
  }
  return found == end ? storage::Progress::done : found == waits ? storage::Progress::waits : storage::Progress::worked;
}

void SegmentCheck::add_hole(Offset from, Offset to) {
  if (holes_.size() < kMostHoles) holes_.push_back({from, to});
  holes_.back().to = to;
}

storage::Progress CheckpointCheck::step() {
  if (!file_.load(position_, kCheckpointFrameBytes + storage::kDiskBlock)) return storage::Progress::waits;
  const auto frame = check_checkpoint_frame(file_.from(position_), position_ == 0);
  if (!frame) return storage::Progress::done;
  position_ += frame->size_bytes;
  has_ended_ = frame->kind == CheckpointSection::end;
  return storage::Progress::worked;
}

}  // namespace sluice::broker
