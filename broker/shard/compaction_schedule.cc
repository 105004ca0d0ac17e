#include "broker/shard/compaction_schedule.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {

/// Only a topic with a limit for its lag takes requests. Its owner has accepted passes that free little.
bool CompactionSchedule::follows_request(const CompactionFacts& facts) const {
  return facts.requested_below > std::max(last_.scanned_to, facts.log.compaction.clean_end) &&
         facts.now >= next_request_ && facts.settings.compaction.max_lag_ms != kNoTimeLimit;
}

bool CompactionSchedule::take_roll(const CompactionFacts& facts) {
  if (!facts.unsealed_since_ms) return false;
  std::uint64_t sealed_bytes = 0;
  for (const storage::SegmentState& segment : facts.log.segments)
    if (segment.base < facts.sealed_end) sealed_bytes += segment.size_bytes;
  const std::uint64_t active_bytes = facts.size_bytes - sealed_bytes;
  if (active_bytes >= options_.roll_bytes && active_bytes > sealed_bytes) return true;
  const CompactionSettings& settings = facts.settings.compaction;
  const std::int64_t age_ms = facts.wall_ms - *facts.unsealed_since_ms;
  const bool requested = follows_request(facts) && facts.requested_below > facts.sealed_end;
  const bool old = age_ms >= std::min(settings.max_lag_ms, settings.roll_ms);
  if (facts.now < next_timed_roll_ || (!old && !requested)) return false;
  next_timed_roll_ = facts.now + options_.pause;
  return true;
}

/// A part of a segment counts by its share of the offsets. Segments with young records do not count.
CompactionSchedule::Dirt CompactionSchedule::dirt_of(const CompactionFacts& facts, std::int64_t young_after_ms) const {
  const storage::LogState& log = facts.log;
  const bool was_repaired = log.compaction.clean_end == Offset(0) && last_.end > Offset(0);
  const Offset from =
      std::max({log.start_offset, log.compaction.clean_end, was_repaired ? Offset(0) : last_.scanned_to});
  const Offset to = std::min(facts.sealed_end, facts.stable_end);
  const std::int64_t first_ms = from == last_.scanned_to ? last_.young_ms.value_or(-1) : -1;
  Dirt dirt;
  if (from >= to || first_ms > young_after_ms) return dirt;
  double clean_bytes = 0, all_bytes = 0;
  for (std::size_t i = 0; i < log.segments.size(); ++i) {
    const storage::SegmentState& segment = log.segments[i];
    const Offset next = i + 1 < log.segments.size() ? log.segments[i + 1].base : log.end_offset;
    if (next > from && !dirt.since_ms) dirt.since_ms = std::max(segment.opened_ms, first_ms);
    if (next > from && segment.max_timestamp_ms > young_after_ms) break;
    const auto bytes_below = [&](Offset offset) {
      const double share =
          static_cast<double>(offset.value - segment.base.value) / static_cast<double>(next.value - segment.base.value);
      return static_cast<double>(segment.size_bytes) * std::clamp(share, 0.0, 1.0);
    };
    clean_bytes += bytes_below(from);
    all_bytes += bytes_below(to);
  }
  if (all_bytes > 0) dirt.ratio = 1 - clean_bytes / all_bytes;
  return dirt;
}

std::optional<CompactionSchedule::Due> CompactionSchedule::due(const CompactionFacts& facts) const {
  if (facts.now < next_try_ || std::min(facts.sealed_end, facts.stable_end) < facts.log.compaction.clean_end)
    return std::nullopt;
  const CompactionSettings& settings = facts.settings.compaction;
  storage::PassPlan plan{facts.stable_end};
  if (settings.min_lag_ms > 0) plan.young_after_ms = facts.wall_ms - settings.min_lag_ms;
  if (facts.settings.deletes()) plan.merge_within_ms = facts.settings.segment_ms;
  for (const storage::PassNote& note : facts.log.compaction.notes) {
    if (!facts.may_purge || facts.wall_ms - note.time_ms < settings.delete_retention_ms) break;
    if (note.provisional) break;
    plan.purge_below = note.end;
  }
  const Dirt dirt = dirt_of(facts, plan.young_after_ms.value_or(kNoTimeLimit));
  const bool unfinished = last_.table_full || failures_ > 0;
  const bool dirty = dirt.ratio > 0 && dirt.ratio * 1e6 >= settings.dirty_ppm;
  const bool late = dirt.since_ms && (facts.wall_ms - *dirt.since_ms >= settings.max_lag_ms || follows_request(facts));
  const bool timed = facts.now >= next_timed_pass_ && (late || plan.purge_below > Offset(0));
  if (!unfinished && !dirty && !timed) return std::nullopt;
  return Due{dirt.ratio, plan};
}

void CompactionSchedule::passed(const storage::ScanOutcome& outcome, SteadyTime now, Nanos took) {
  constexpr int kRestsAPass = 3;  // so requests keep a partition busy for a quarter of the time at most
  last_ = outcome;
  next_request_ = now + kRestsAPass * took;
  next_timed_pass_ = now + options_.pause;
  failures_ = 0;
  failure_.clear();
}

bool CompactionSchedule::confirm_notes(storage::PartitionLog& log, std::int64_t trusted_ms) {
  if (std::ranges::none_of(log.compaction().notes, &storage::PassNote::provisional)) return false;
  storage::CompactionState state = log.compaction();
  for (storage::PassNote& note : state.notes)
    if (std::exchange(note.provisional, false)) note.time_ms = trusted_ms;
  log.set_compaction(std::move(state));
  return true;
}

void CompactionSchedule::failed(std::string why, SteadyTime now) {
  next_try_ = now + options_.retry_pause * (1 << std::min(failures_++, 4U));
  failure_ = std::move(why);
}

}  // namespace sluice::broker
