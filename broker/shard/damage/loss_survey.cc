#include "broker/shard/damage/loss_survey.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/shard/damage/file_checks.h"

namespace sluice::broker {

Result<storage::Progress> LossSurvey::step() {
  if (holes_.empty()) return storage::Progress::done;
  storage::Hole& hole = holes_.front();
  if (!search_.is_under_way()) {
    hole.from = std::max(hole.from, log_.start_offset());
    hole.from < hole.to ? search_.begin({hole.from, hole.to}) : holes_.pop_front();
    return storage::Progress::worked;
  }
  if (auto progress = search_.step(); progress != storage::Progress::done) return progress;
  const BatchSearch::Outcome& found = search_.outcome();
  if (!found.batches.empty()) {
    hole.from = parse_batch_header(found.batches.back())->next_offset();
    return storage::Progress::worked;
  }
  if (const auto aborts = aborts_to_keep(log_, found.own_hole, {hole.from, found.to}); !aborts)
    return fail(aborts.error());
  if (lost_.empty() || (lost_.back().to < hole.from && lost_.size() < SegmentCheck::kMostHoles))
    lost_.push_back({hole.from, found.to});
  hole.from = lost_.back().to = found.to;
  return storage::Progress::worked;
}

Result<std::vector<AbortedTransaction>> aborts_to_keep(const storage::PartitionLog& log, const storage::Hole& hole,
                                                       LostOffsets lost) {
  std::vector<AbortedTransaction> aborts;
  const auto segment = log.segment_at(lost.from);
  if (lost.from <= log.start_offset() || (segment && segment->state.first_aborted.value_or(lost.from) >= lost.from))
    return aborts;
  if (!hole.aborts)
    return fail(
        Errc::against_policy,
        fmt::format("the lost offsets {} to {} may have aborted a transaction, and the segment's index does not "
                    "tell; delete the earlier records too, by adding --partition and --before {}",
                    lost.from.value, lost.to.value - 1, lost.from.value));
  for (const AbortedTransaction& abort : *hole.aborts)
    if (abort.first_offset < lost.from && abort.marker_offset >= lost.from && abort.marker_offset < lost.to)
      aborts.push_back(abort);
  return aborts;
}

}  // namespace sluice::broker
