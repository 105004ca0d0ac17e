#include "broker/archive/list_rules.h"

namespace sluice::broker::archive {

std::uint64_t ListRules::log_bytes() const {
  std::uint64_t bytes = 0;
  for (const storage::SegmentState& segment : log.segments) bytes += segment.size_bytes;
  return bytes;
}

void ListRules::fit(BatchList& list, const std::function<std::optional<LeaderEpoch>(Offset)>& epoch_at) const {
  std::erase_if(list.extents, [this](const Extent& extent) { return extent.next <= log.start_offset; });
  if (list.empty() || list.extents.front().base > log.start_offset || end_of(list) > log.end_offset)
    return cut(list, 0);
  // A group that has lost entries uses their offsets again.
  const auto epoch = epoch_at(end_of(list).plus(-1));
  cut(list, epoch && *epoch != list.extents.back().last_epoch ? 0 : list.extents.size());
}

/// A list that misses a purged tombstone or abort marker would bring a deleted key or an aborted record back.
bool ListRules::may_cut(const BatchList& list, std::size_t count) const {
  const Offset purged = log.compaction.purged_below;
  return count == 0 || purged == list.purged_at_start ||
         list.extents[count - 1].next >= std::max(purged, list.purged_at_start) ||
         options.without == ArchiveOptions::Without::test_of_purges;
}

void ListRules::cut(BatchList& list, std::size_t count) const {
  if (!may_cut(list, count)) count = 0;
  list.extents.resize(count);
  if (count == list.chunks()) list.packed_ms = 0;
}

void ListRules::append(BatchList& list, const Extent& extent) const {
  if (list.empty()) {
    list.purged_at_start = log.compaction.purged_below;
    list.began_ms = now_ms;
  }
  if (extent.is_packed() && list.packed_ms == 0) list.packed_ms = now_ms;
  list.extents.push_back(extent);
}

bool ListRules::is_chunk_due(const BatchList& list) const {
  std::uint64_t bytes = 0;
  for (const Extent& extent : std::span(list.extents).subspan(list.chunks())) bytes += extent.size_bytes;
  return bytes > 0 &&
         (bytes >= options.object_bytes / 2 || Millis(std::abs(now_ms - list.packed_ms)) >= 6 * options.hour);
}

bool ListRules::is_renewal_due(const BatchList& list) const {
  const std::uint64_t bytes = list.size_bytes();
  // Joining larger chunks would upload a busy partition again and again.
  const bool has_crumbs = list.chunks() >= 16 && bytes / list.chunks() < options.busy_bytes / 16;
  const bool keeps_removed = log.compaction.clean_end > log.start_offset && bytes != log_bytes() &&
                             Millis(std::abs(now_ms - list.began_ms)) >= options.keep_days * options.day();
  return !list.empty() && (has_crumbs || keeps_removed || bytes >= std::max(2 * log_bytes(), options.busy_bytes));
}

}  // namespace sluice::broker::archive
