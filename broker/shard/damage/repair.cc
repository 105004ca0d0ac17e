#include "broker/shard/damage/repair.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "broker/shard/damage/loss_survey.h"

namespace sluice::broker {
namespace {

using storage::Progress;

tl::unexpected<Error> purges_differ_at(Offset offset) {
  return fail(Errc::against_policy,
              fmt::format("the replicas around offset {} have purged different tombstones, so a mix could bring back "
                          "deleted keys; bring back a sound replica, or restore the topic from a backup",
                          offset.value));
}

}  // namespace

Repair::Repair(DamageSite& site, Replica& replica, Partition& partition, const storage::StoredSegment& damaged,
               std::vector<LostOffsets> given_up)
    : site_(site),
      state_(partition.state),
      log_(*partition.log),
      steps_(site.steps_on(log_)),
      damaged_end_(damaged.next),
      given_up_(std::move(given_up)),
      search_(site, replica, partition) {
  begin_at(damaged.state.base);
}

void Repair::prefer(NodeId source) {
  preferred_ = source;
  steps_.has_room = [this](std::uint64_t) { return site_.space.has_room_to_swap(); };
}

void Repair::begin_at(Offset offset) {
  at_ = std::max(offset, log_.start_offset());
  least_purged_ = at_ > log_.start_offset() ? log_.purged_below() : Offset(INT64_MAX);
  purged_below_ = std::min(log_.purged_below(), at_);
  epoch_ = LeaderEpoch(-1);
  trimmed_offsets_ = 0;
  log_.new_generation(new_generation_.begin(steps_));
}

Result<Progress> Repair::step() {
  if (new_generation_.begun()) return take_generation();
  if (writer_) {
    if (auto drained = writer_->drain(); drained != Progress::done) return drained;
    if (at_ == old_.next) return end_segment();
  }
  if (!search_.is_under_way())
    search_.begin({at_, old_.next, most_purged(), first_source_ != NodeId() ? first_source_ : preferred_});
  if (auto searched = search_.step(); searched != Progress::done) return searched;
  return take(search_.outcome()).map([] { return Progress::worked; });
}

Result<Progress> Repair::take_generation() {
  if (new_generation_.waits()) return Progress::waits;
  const auto generation = new_generation_.take();
  if (!generation) return fail(generation.error());
  generation_ = *generation;
  return log_.restore_directory().and_then([this] { return begin_segment(); });
}

Result<Progress> Repair::begin_segment() {
  const auto segment = log_.segment_at(at_);
  if (!segment || segment->next > log_.sealed_end())
    return fail(Errc::offset_out_of_range, "the records were deleted meanwhile");
  old_ = *segment;
  return Progress::worked;
}

Result<Progress> Repair::end_segment() {
  if (auto finished = writer_->finish(); finished != Progress::done) return finished;
  written_.push_back({writer_->state(), at_});
  writer_.reset();
  if (at_ < damaged_end_ || log_.purged_below() > most_purged()) return begin_segment();
  if (preferred_ != NodeId() && !frees_space()) return fail(Errc::not_found, "the source has no smaller segment");
  replace_segments();
  return Progress::done;
}

Result<void> Repair::take(const BatchSearch::Outcome& found) {
  const Offset from = at_, purged = found.batches.empty() ? log_.purged_below() : found.purged_below;
  if (preferred_ != NodeId() && found.purger == preferred_) return begin_again_with(found.purger);
  if (found.batches.empty()) {
    if (found.purger != NodeId()) return begin_again_with(found.purger);
    if (auto filled = give_up(found); !filled) return filled;
  }
  for (const SharedBytes& batch : found.batches) {
    const BatchHeader header = *parse_batch_header(batch);
    header.filler() ? fill(std::min(header.next_offset(), found.to)) : add(batch);
  }
  least_purged_ = std::min(least_purged_, purged);
  if (purged > from) purged_below_ = std::min(purged, at_);
  return {};
}

Result<void> Repair::begin_again_with(NodeId purger) {
  if (purger == site_.context.self || first_source_ != NodeId()) return purges_differ_at(at_);
  first_source_ = purger;
  abandon();
  begin_at(log_.start_offset());
  return {};
}

Result<void> Repair::give_up(const BatchSearch::Outcome& found) {
  const LostOffsets lost{at_, found.to};
  if (std::ranges::none_of(given_up_, [&](LostOffsets one) { return one.from <= lost.from && lost.to <= one.to; }))
    return fail(Errc::not_found, fmt::format("no replica has offset {}", at_.value));
  if (log_.purged_below() > most_purged()) return purges_differ_at(at_);
  const auto aborts = aborts_to_keep(log_, found.own_hole, lost);
  if (!aborts) return fail(aborts.error());
  for (const AbortedTransaction& abort : *aborts) {
    fill(abort.marker_offset);
    auto marker = encode_marker({.producer = abort.producer, .first_offset = abort.first_offset}, 0);
    stamp_batch(marker, abort.marker_offset, epoch_);
    add(SharedBytes::take(std::move(marker)));
  }
  fill(lost.to);
  trimmed_offsets_ += static_cast<std::uint64_t>(lost.to.value - lost.from.value);
  return {};
}

storage::SegmentWriter& Repair::writer_from(Offset base) {
  if (!writer_)
    writer_ = std::make_unique<storage::SegmentWriter>(
        steps_, storage::SegmentState{base, 0, old_.state.max_timestamp_ms, old_.state.opened_ms, generation_});
  return *writer_;
}

void Repair::add(SharedBytes batch) {
  const BatchHeader header = *parse_batch_header(batch);
  epoch_ = due_epoch(state_, header, epoch_);
  if (epoch_ != header.leader_epoch) {
    std::vector<std::byte> stamped(batch.span().begin(), batch.span().end());
    stamp_batch(stamped, header.base_offset, epoch_);
    batch = SharedBytes::take(std::move(stamped));
  }
  writer_from(header.base_offset).add(std::move(batch));
  at_ = header.next_offset();
}

void Repair::fill(Offset to) {
  while (at_ < to) {
    const Offset next = at_.plus(std::min(to.value - at_.value, kMostFillerOffsets));
    writer_from(at_).fill(next, state_.epoch_at(next.plus(-1)).value_or(epoch_));
    filled_below_ = at_ = next;
  }
}

bool Repair::frees_space() const {
  std::uint64_t before = 0, after = 0;
  for (const storage::StoredSegment& segment : written_) {
    if (const auto old = log_.segment_at(segment.next.plus(-1))) before += old->state.size_bytes;
    after += segment.state.size_bytes;
  }
  return after < before;
}

/// The new segments may have records that the own passes had removed. So compaction begins anew.
void Repair::replace_segments() {
  log_.set_compaction(
      {.purged_below = log_.purged_below() > at_ ? log_.purged_below() : purged_below_,
       .filled_below = std::max({filled_below_, log_.compaction().filled_below, log_.compaction().clean_end}),
       .requested_below = log_.compaction().requested_below});
  for (const storage::StoredSegment& segment : std::exchange(written_, {})) log_.replace(segment.state, segment.next);
  if (preferred_ == NodeId()) site_.stats.repaired_bytes += search_.fetched_bytes();
  site_.stats.trimmed_offsets += trimmed_offsets_;
}

void Repair::abandon() {
  if (writer_) log_.discard(writer_->state().base, generation_);
  writer_.reset();
  for (const storage::StoredSegment& segment : std::exchange(written_, {}))
    log_.discard(segment.state.base, generation_);
}

}  // namespace sluice::broker
