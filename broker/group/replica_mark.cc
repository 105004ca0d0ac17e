// Replica, in a round of the archive. See round_mark.h.
#include "broker/group/checkpoint_file.h"
#include "broker/group/queue_machine.h"
#include "broker/group/replica.h"
#include "protocol/base/log.h"

namespace sluice::broker {

std::shared_ptr<RoundMark> Replica::announce_mark() {
  lose_mark("another round has begun");
  return mark_ = std::make_shared<RoundMark>();
}

void Replica::release_mark() {
  if (is_marking_before(RoundMark::Stage::released)) mark_->stage = RoundMark::Stage::released;
  context_.wake();
}

void Replica::end_mark() {
  release_marked_files();
  mark_.reset();
  context_.wake();
}

void Replica::lose_mark(std::string why) {
  const std::shared_ptr<RoundMark> mark = mark_;
  if (!mark) return;
  end_mark();
  mark->stage = RoundMark::Stage::lost;
  mark->why_lost = std::move(why);
  if (mark->settled) mark->settled();
}

void Replica::release_marked_files() {
  if (!keeps_marked_files()) return;
  mark_->keeps_files = false;
  if (group_.stopped) return;  // the next replica removes them
  if (mark_->has_put_off) renew_checkpoint();
  remove_replaced_checkpoint(mark_->index);
}

void Replica::remove_replaced_checkpoint(LogIndex index) {
  if (index == checkpoint_index_ || (keeps_marked_files() && index == mark_->index)) return;
  const std::string path = directory() + "/" + checkpoint_file_name(index);
  context_.disk.remove(path, [path](const Result<void>& removed) {
    if (!removed) log_warn("the replaced checkpoint {} stays: {}", path, removed.error().message);
  });
}

bool Replica::passes_mark() {
  if (mark_->stage != RoundMark::Stage::released) return mark_->stage != RoundMark::Stage::paused;
  const SharedBytes entry = SharedBytes::take(encode_entry(ExpireProducersCommand{}, group_.wall_ms()));
  if (!log_.takes(entry.size())) return false;
  const auto index = log_.submit(entry);
  if (!index) lose_mark(index.error().message);
  if (!index || !mark_) return true;
  mark_->stage = RoundMark::Stage::submitted;
  mark_->index = *index;
  context_.wake();
  return true;
}

void Replica::capture_mark() {
  mark_->stage = RoundMark::Stage::capturing;
  mark_->is_exact &= std::exchange(mark_->index, applied_index()) == applied_index();
  mark_->deleting = capture_->deleting().size();
  // A job that ends behind the mark lets compaction drop its record, without a change of the partition's state.
  for (const PartitionId& id : group_.compacted)
    if (!queues_->in(id).empty()) group_.before_change(*find(id));
}

}  // namespace sluice::broker
