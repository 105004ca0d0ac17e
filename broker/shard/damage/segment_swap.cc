#include "broker/shard/damage/segment_swap.h"

#include <algorithm>

#include "broker/shard/damage/repair.h"

namespace sluice::broker {
namespace {

/// An abandoned copy frees some space only until it begins again.
constexpr Nanos kSwapsOutlastLackFor = std::chrono::seconds(15);
constexpr std::uint64_t kFutileSwapBytesASecond = 4U << 20;
constexpr Nanos kFailedCutRests = std::chrono::seconds(5);
constexpr double kLeastCutBytes = 128U << 10;

/// The journal may still have runs for the segments of a replica that recovers.
bool may_swap(Replica& replica, const PartitionId& partition) {
  return !replica.stopped() && !replica.held() && !replica.recovering() && replica.find(partition) != nullptr &&
         !replica.damaged_partitions().contains(partition);
}

bool may_take_from_leader(Replica& replica, const PartitionId& partition) {
  return may_swap(replica, partition) && replica.log().is_behind() && replica.log().leader() != NodeId();
}

}  // namespace

SegmentSwap::SegmentSwap(DamageSite& site) : site_(site) {}
SegmentSwap::~SegmentSwap() = default;

void SegmentSwap::look() {
  const SteadyTime now = site_.context.clock.steady();
  if (site_.context.disk_exhausted) wanted_until_ = now + kSwapsOutlastLackFor;
  if (repair_) return;
  auto next = site_.space.full() ? best_cut() : std::nullopt;
  cut_at_ = next ? std::optional(std::get<Offset>(*next)) : std::nullopt;
  if (!next && cuts_again_at_ && now >= *cuts_again_at_) forget_failed_cuts();
  if (!next && now < wanted_until_ && now >= rests_until_) {
    next = first_after(last_);
    if (!next) next = first_after(std::nullopt);
  }
  if (!next) return;
  site_.context.observer.allows_repairs() ? begin_at(*next) : site_.context.observer.ask_for_repairs();
}

/// The disk may have more room by now.
void SegmentSwap::forget_failed_cuts() {
  cuts_again_at_.reset();
  for (const auto& replica : site_.replicas)
    for (const auto& [id, partition] : replica->partitions()) partition->uncut_start = Offset(0);
}

/// A part of a segment counts by its share of the offsets.
std::optional<SegmentSwap::Place> SegmentSwap::best_cut() const {
  if (!site_.space.has_room_to_swap()) return std::nullopt;
  const auto free_bytes = static_cast<double>(site_.space.space().value_or(storage::DiskSpace()).free_bytes);
  std::optional<Place> best;
  double most_bytes = kLeastCutBytes;
  for (const auto& replica : site_.replicas)
    for (const auto& [id, partition] : replica->partitions()) {
      if (!partition->log) continue;
      const Offset start = partition->log->start_offset();
      const auto segment = partition->log->segment_at(start);
      if (!segment || start == partition->uncut_start || !may_swap(*replica, id)) continue;
      const std::int64_t base = segment->state.base.value;
      const auto size = static_cast<double>(segment->state.size_bytes);
      const double freed =
          size * static_cast<double>(start.value - base) / static_cast<double>(segment->next.value - base);
      if (freed <= most_bytes || size - freed >= free_bytes) continue;
      most_bytes = freed;
      best = Place{replica->group(), id, start};
    }
  return best;
}

std::optional<SegmentSwap::Place> SegmentSwap::first_after(const std::optional<Place>& place) const {
  std::optional<Place> first;
  for (const auto& replica : site_.replicas)
    for (const PartitionId& id : replica->compacted()) {
      if (!may_take_from_leader(*replica, id)) continue;
      for (const auto& segment : replica->find(id)->log->segments()) {
        const Place its{replica->group(), id, segment.next.plus(-1)};
        if (segment.size_bytes > storage::kDiskBlock && (!place || *place < its) && (!first || its < *first))
          first = its;
      }
    }
  return first;
}

void SegmentSwap::begin_at(const Place& place) {
  last_ = place;
  const auto& [group, id, offset] = place;
  Replica& replica = *site_.replica(group);
  Partition& partition = *replica.find(id);
  if (partition.log->sealed_end() <= offset) replica.roll_log(partition);
  const auto segment = partition.log->segment_at(offset);
  if (!segment || segment->next > partition.log->sealed_end()) return;
  partition.repairing = true;
  repair_ = std::make_unique<Repair>(site_, replica, partition, *segment, std::vector<LostOffsets>());
  repair_->prefer(cut_at_ ? site_.context.self : replica.log().leader());
}

storage::Progress SegmentSwap::step() {
  const auto [group, id, offset] = last_;
  Replica& replica = *site_.replica(group);
  if (cut_at_ ? may_swap(replica, id) : may_take_from_leader(replica, id)) {
    const auto progress = repair_->step();
    if (progress && *progress != storage::Progress::done) return *progress;
    const SteadyTime rested =
        site_.context.clock.steady() + std::chrono::seconds(repair_->bytes() / kFutileSwapBytesASecond);
    if (progress) {
      replica.count_log(*replica.find(id));
      replica.renew_checkpoint();
    } else if (cut_at_) {
      replica.find(id)->uncut_start = *cut_at_;
      cuts_again_at_ = std::max<SteadyTime>(cuts_again_at_.value_or(rested), rested + kFailedCutRests);
    } else {
      rests_until_ = rested;
    }
  }
  cancel(group);
  return storage::Progress::done;
}

void SegmentSwap::cancel(RaftGroupId group) {
  if (!repair_ || group != std::get<RaftGroupId>(last_)) return;
  Replica& replica = *site_.replica(group);
  // The next replica removes the files of a closed one.
  if (Partition* const partition = replica.stopped() ? nullptr : replica.find(std::get<PartitionId>(last_))) {
    repair_->abandon();
    partition->repairing = false;
  }
  repair_.reset();
}

}  // namespace sluice::broker
