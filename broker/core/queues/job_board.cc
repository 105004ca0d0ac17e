#include "broker/core/queues/job_board.h"

#include <algorithm>
#include <span>

#include "broker/core/queues/spool_id.h"

namespace sluice::broker {

JobBoard::JobBoard(const QueueState& applied, QueueChanges& changes, JobMemory& memory)
    : state_(QueueHead(applied)), index_(memory, applied.id), changes_(changes) {
  state_.jobs.set_watcher(&index_);
  for (const auto& [from, range] : applied.jobs.ranges()) {
    state_.jobs.put({from, range.to}, range.job);
    last_line_ = std::max(last_line_, range.job.line);
  }
  const RunSet& runs = state_.runs;
  for (const SpoolRun* run = runs.from(Offset(0)); run != nullptr && state_.rules.per_key != 0;
       run = runs.from(run->last.next())) {
    if (run->key != 0) lines_.add(*run);
    if (run->kind == RunKind::blocked) last_line_ = std::max(last_line_, static_cast<std::uint64_t>(run->last_due_ms));
  }
  for (const SpooledLines::Part& part : lines_.parts) note_if_due(part.key);
  // The last leader may have freed a key with its last command.
  for (const auto& [key, line, offset] : index_.blocked)
    if (has_room(key) && (freed_keys_.empty() || freed_keys_.back() != key)) freed_keys_.push_back(key);
}

void JobBoard::put(OffsetRange range, OpenJob job) {
  if (job.key != 0 && job.line == 0) note_freed_keys(range);
  if (job.reason && index_.memory.used_bytes + memory_of(job) > index_.limit_bytes()) {
    const OpenJob* const old = jobs().find(range.from);
    if (old == nullptr || old->reason_text().size() < job.reason->size()) job.reason = nullptr;
  }
  changes_.of(state_).put(range, job);
  state_.jobs.put(range, std::move(job));
}

void JobBoard::line_up(OffsetRange range, OpenJob job) {
  job.state = JobState::ready;
  if (job.key != 0 && job.line == 0) {
    job.line = ++last_line_;
    if (!has_room(job.key) || first_blocked(job.key) || lines_.first(job.key)) job.state = JobState::blocked;
  }
  put(range, std::move(job));
}

std::uint64_t JobBoard::erase(OffsetRange range) {
  note_freed_keys(range);
  const std::uint64_t erased = state_.jobs.erase(range);
  if (erased != 0) changes_.of(state_).erase(range);
  return erased;
}

void JobBoard::note_freed_keys(const OffsetRange& range) {
  if (index_.blocked.empty() && lines_.parts.empty()) return;
  for (auto at = jobs().from(range.from); at != jobs().ranges().end() && at->first < range.to; ++at)
    if (const OpenJob& job = at->second.job; job.line != 0 && job.state != JobState::blocked)
      freed_keys_.push_back(job.key);
}

bool JobBoard::has_room(std::uint64_t key) const {
  const auto open = index_.unblocked.find(key);
  std::uint64_t ahead = open == index_.unblocked.end() ? 0 : open->second;
  for (auto run = lines_.holder(key); run; run = lines_.holder(key, *run)) ahead += state_.runs.from(*run)->jobs;
  return ahead == 0 || ahead < state_.rules.per_key;
}

std::optional<Offset> JobBoard::first_blocked(std::uint64_t key) const {
  const auto first = index_.blocked.lower_bound({key, 0, Offset(0)});
  if (first == index_.blocked.end() || std::get<0>(*first) != key) return std::nullopt;
  return std::get<Offset>(*first);
}

/// Returns whether the key is among the due ones now.
bool JobBoard::note_if_due(std::uint64_t key) {
  const auto run = lines_.first(key);
  const std::optional<Offset> open = run ? first_blocked(key) : std::nullopt;
  const bool is_due = run && has_room(key) && (!open || run->line < jobs().find(*open)->line);
  is_due ? void(lines_.due_keys.insert(key)) : void(lines_.due_keys.erase(key));
  return is_due;
}

bool JobBoard::unblock(std::uint64_t key, std::int64_t now_ms) {
  const std::optional<Offset> next = !note_if_due(key) && has_room(key) ? first_blocked(key) : std::nullopt;
  if (!next) return false;
  OpenJob job = *jobs().find(*next);
  job.state = JobState::ready;
  job.time_ms = now_ms;
  put(range_of(*next), std::move(job));
  return true;
}

bool JobBoard::unblock_next(std::int64_t now_ms) {
  for (; !freed_keys_.empty(); freed_keys_.pop_back())
    if (unblock(freed_keys_.back(), now_ms)) return true;
  return false;
}

void JobBoard::set_next(Offset next) {
  if (std::exchange(state_.next, next) != next) changes_.of(state_).set_next(next);
}

void JobBoard::count(JobEvent event, std::uint64_t jobs) {
  state_.tally(event).count += jobs;
  if (jobs != 0) changes_.of(state_).count(event, jobs);
}

void JobBoard::note(JobEvent event, JobNote note) {
  changes_.of(state_).note(event, note);
  state_.tally(event).last = std::move(note);
}

void JobBoard::count_lost(std::uint64_t jobs, Offset last, std::int64_t now_ms) {
  if (jobs == 0) return;
  count(JobEvent::lost, jobs);
  note(JobEvent::lost, {.offset = last, .time_ms = now_ms});
}

void JobBoard::set_spool(const TopicId& spool, std::uint64_t segment_bytes) {
  CHECK(!state_.spool, "a spool stays until its queue is detached");
  state_.spool = PartitionId{spool, kSpoolIndex};
  changes_.of(state_).set_spool(spool, segment_bytes);
}

void JobBoard::edit_runs(std::string_view edit) {
  const std::size_t known_keys = freed_keys_.size();
  for (const SpoolRun& run : decode_runs(state_.rules.per_key != 0 ? edit : "").value_or(std::vector<SpoolRun>())) {
    if (const SpoolRun* const old = state_.runs.from(run.last);
        old != nullptr && old->last == run.last && old->key != 0) {
      lines_.remove(*old);
      freed_keys_.push_back(old->key);
    }
    if (run.key == 0 || run.jobs == 0) continue;
    lines_.add(run);
    freed_keys_.push_back(run.key);
  }
  CHECK(state_.runs.apply(edit).has_value(), "the leader's edit fits its runs");
  for (const std::uint64_t key : std::span(freed_keys_).subspan(known_keys)) note_if_due(key);
  changes_.of(state_).edit_runs(edit);
}

void JobBoard::set_lease_end(OffsetRange range, Nanos ends, bool orphaned) {
  OpenJob job = *jobs().find(range.from);
  job.lease_ends = ends;
  job.orphaned = orphaned;
  state_.jobs.put(range, std::move(job));
}

}  // namespace sluice::broker
