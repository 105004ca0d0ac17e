#include "storage/log/compaction/pass.h"

#include <algorithm>
#include <utility>

namespace sluice::storage {

CompactionPass::CompactionPass(PassContext context, const PassPlan& plan)
    : context_(std::move(context)),
      plan_(plan),
      bounds_{std::max(context_.log.start_offset(), context_.log.compaction().clean_end), context_.log.sealed_end(),
              plan.stable_end, plan.young_after_ms} {
  context_.log.new_generation(new_generation_.begin(context_));
}

Result<Progress> CompactionPass::step(std::int64_t now_ms) {
  if (!scan_) return begin_scan();
  if (auto checked = check_heads(); checked != Progress::done) return checked;
  if (!removal_) {
    if (auto scanned = scan_->step(); scanned != Progress::done) return scanned;
    plan_rewrites();
    return Progress::worked;
  }
  if (ranges_.empty()) {
    if (lacked_room_) return fail(*lacked_room_);
    leave_note(now_ms);
    return Progress::done;
  }
  if (!rewrite_) rewrite_.emplace(context_, *removal_, ranges_.front(), generation_);
  auto rewritten = rewrite_->step();
  if (!rewritten && rewritten.error().code == Errc::no_space) return skip_range(rewritten.error());
  if (rewritten != Progress::done) return rewritten;
  end_rewrite();
  return Progress::worked;
}

/// Later segments may keep less, and so free the disk. Purges end here, because they must ascend.
Progress CompactionPass::skip_range(Error why) {
  abandon();
  removal_->purge_below = std::min(removal_->purge_below, ranges_.front().sum.base);
  ranges_.pop_front();
  lacked_room_ = std::move(why);
  return Progress::worked;
}

Result<Progress> CompactionPass::begin_scan() {
  if (new_generation_.waits()) return Progress::waits;
  const auto generation = new_generation_.take();
  if (!generation) return fail(generation.error());
  generation_ = *generation;
  auto hash = KeyHash::make();
  if (!hash) return fail(std::move(hash.error()));
  scan_.emplace(context_, std::move(*hash), bounds_);
  return Progress::worked;
}

/// A read of a whole batch checks its CRC.
Result<Progress> CompactionPass::check_heads() {
  if (!head_check_.begun()) {
    const auto offset = scan_->table().take_unchecked();
    if (!offset) return Progress::done;
    context_.log.read(*offset, 1, plan_.stable_end, head_check_.begin(context_));
  }
  if (head_check_.waits()) return Progress::waits;
  return head_check_.take().map([this](const LogRead& read) {
    const auto is_readable = [](const SharedBytes& batch) {
      const BatchHeader header = *parse_batch_header(batch);
      return header.filler() || KeyedRecords().load(header, batch);
    };
    if (!std::ranges::all_of(read.batches, is_readable)) begin_again_without_heads();
    return Progress::worked;
  });
}

/// A record can be malformed after a sound head. Its key must replace nothing, but the table can't take a key back.
void CompactionPass::begin_again_without_heads() {
  abandon();
  ranges_.clear();
  removal_.reset();
  scan_.reset();
  bounds_.trusts_heads = false;
  context_.log.new_generation(new_generation_.begin(context_));
}

void CompactionPass::plan_rewrites() {
  removal_.emplace(Removal{scan_->table(), outcome().end, plan_.purge_below, plan_.keeps_tombstone});
  const LogState state = context_.log.spilled_state();
  const std::uint64_t most_bytes = std::min(context_.options.merge_bytes, context_.log.options().segment_bytes);
  for (std::size_t i = 0; i < state.segments.size() && state.segments[i].base < outcome().scanned_to; ++i) {
    const SegmentState& segment = state.segments[i];
    const Offset next = i + 1 < state.segments.size() ? state.segments[i + 1].base : state.end_offset;
    // A segment with a dirty rest stays alone, because its times say when the next pass is due.
    const bool fits = !ranges_.empty() && next <= outcome().scanned_to &&
                      ranges_.back().sum.size_bytes + segment.size_bytes <= most_bytes;
    // A merge delays the retention of the older records, but fillers have none.
    const bool follows_fillers = fits && ranges_.back().sum.size_bytes == ranges_.back().count * kBatchHeaderSize;
    const std::int64_t latest_ms = std::max(segment.opened_ms, segment.max_timestamp_ms);
    if (!fits || (!follows_fillers && latest_ms - ranges_.back().sum.opened_ms > plan_.merge_within_ms)) {
      ranges_.push_back({segment, next});
      continue;
    }
    SegmentRange& range = ranges_.back();
    if (follows_fillers) {
      range.sum.opened_ms = segment.opened_ms;
      range.sum.max_timestamp_ms = segment.max_timestamp_ms;
    }
    range.sum.size_bytes += segment.size_bytes;
    range.sum.max_timestamp_ms = std::max(range.sum.max_timestamp_ms, segment.max_timestamp_ms);
    range.next = next;
    ++range.count;
  }
}

void CompactionPass::end_rewrite() {
  const SegmentRange& range = ranges_.front();
  if (const SegmentState* const segment = rewrite_->segment()) {
    CompactionState state = context_.log.compaction();
    state.purged_below = std::max(state.purged_below, rewrite_->purged_below());
    context_.log.set_compaction(std::move(state));
    context_.log.replace(*segment, range.next);
    removed_bytes_ += range.sum.size_bytes - std::min(range.sum.size_bytes, segment->size_bytes);
    purges_ += rewrite_->purges();
  }
  rewrite_.reset();
  ranges_.pop_front();
}

void CompactionPass::leave_note(std::int64_t now_ms) {
  CompactionState state = context_.log.compaction();
  state.clean_end = std::min(outcome().end, bounds_.sealed_end);
  std::erase_if(state.notes, [this](const PassNote& note) { return note.end <= plan_.purge_below; });
  if (outcome().first_purgeable.value_or(state.clean_end) < state.clean_end) {
    if (state.notes.size() >= kMostNotes) state.notes.pop_back();
    state.notes.push_back({state.clean_end, now_ms, true});
  }
  context_.log.set_compaction(std::move(state));
}

void CompactionPass::abandon() {
  if (rewrite_ && rewrite_->segment() != nullptr) context_.log.discard(rewrite_->segment()->base, generation_);
  rewrite_.reset();
}

}  // namespace sluice::storage
