// The log's part in finding and repairing damage. The folder `repair` has the readers of damaged files.
#include <algorithm>
#include <utility>

#include "storage/log/log_impl.h"

namespace sluice::storage {

std::optional<StoredSegment> PartitionLog::Impl::segment_at(Offset offset) const {
  const std::size_t number = segment_of(offset);
  if (number == segments_.size()) return std::nullopt;
  return StoredSegment{state_of(segments_[number]),
                       number + 1 < segments_.size() ? segments_[number + 1].base : spilled_end_};
}

void PartitionLog::Impl::suspect(Offset offset) {
  if (const std::size_t number = segment_of(offset); number < segments_.size()) segments_[number].suspect = true;
}

bool PartitionLog::Impl::has_suspects() const { return std::ranges::any_of(segments_, &Segment::suspect); }

std::vector<Offset> PartitionLog::Impl::take_suspects() {
  std::vector<Offset> bases;
  for (Segment& segment : segments_)
    if (std::exchange(segment.suspect, false)) bases.push_back(segment.base);
  return bases;
}

void PartitionLog::Impl::renew_index(Offset offset) {
  prepare([self = shared_from_this(), offset](const Result<void>& prepared) {
    const std::size_t number = self->segment_of(offset);
    if (!prepared || number == self->segments_.size()) return;
    self->files_->indexes().erase(self->segments_[number].id);
    self->with_index(self->view(number), [](const std::shared_ptr<SegmentIndex>&) {});
  });
}

Result<void> PartitionLog::Impl::restore_directory() {
  directory_made_ = false;
  parent_unsynced_ = true;
  return make_directory();
}

std::optional<StoredSegment> PartitionLog::segment_at(Offset offset) const { return impl_->segment_at(offset); }
bool PartitionLog::has_segment(const SegmentState& segment) const {
  const auto found = segment_at(segment.base);
  return found && found->state.base == segment.base && found->state.generation == segment.generation;
}
void PartitionLog::suspect(Offset offset) { impl_->suspect(offset); }
bool PartitionLog::has_suspects() const { return impl_->has_suspects(); }
std::vector<Offset> PartitionLog::take_suspects() { return impl_->take_suspects(); }
void PartitionLog::renew_index(Offset offset) { impl_->renew_index(offset); }
void PartitionLog::flush_index() { impl_->flush_index(); }
Result<void> PartitionLog::restore_directory() { return impl_->restore_directory(); }

}  // namespace sluice::storage
