// The leader's copy of a queue in a partition. A change shows here at once, and is also written down for the next command.
// So the leader never waits for one decision before it makes the next. Pure.
//
// Invariant: the applied state and the changes on their way give this state. Nothing that depends on a change may leave the
// leader before that change is applied. Owner: QueueLeader.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/core/queues/job_index.h"
#include "broker/core/queues/queue_changes.h"
#include "broker/core/queues/spooled_lines.h"

namespace sluice::broker {

class JobBoard {
 public:
  /// No change of the queue is on its way. `changes` and `memory` outlive this object.
  JobBoard(const QueueState& applied, QueueChanges& changes, JobMemory& memory);

  const QueueState& state() const { return state_; }
  const OpenJobs& jobs() const { return state_.jobs; }
  const JobIndex& index() const { return index_; }
  const SpooledLines& spooled_lines() const { return lines_; }

  // ---- Changes for all replicas. Each may invalidate the iterators of jobs() and index() ----

  /// Adds jobs, or replaces them. The reason is dropped if there is no memory for it.
  void put(OffsetRange range, OpenJob job);
  /// Makes jobs ready. One with a key first joins the end of its line, and may be blocked there.
  void line_up(OffsetRange range, OpenJob job);
  /// Returns the number of jobs that were open. The caller counts their event, unless they go into a run.
  std::uint64_t erase(OffsetRange range);
  /// Makes the next job ready whose key was freed. False: no key is left to look at.
  bool unblock_next(std::int64_t now_ms);
  /// The same for one key. False: its next job must wait, or is in a run.
  bool unblock(std::uint64_t key, std::int64_t now_ms);
  void set_next(Offset next);
  void count(JobEvent event, std::uint64_t jobs);
  void note(JobEvent event, JobNote note);
  /// Counts jobs whose records are gone. They have left the board already, and `last` is one of them.
  void count_lost(std::uint64_t jobs, Offset last, std::int64_t now_ms);
  void set_scanned(const ScannedRecords& scanned) {
    note(JobEvent::done, {.offset = scanned.end, .time_ms = static_cast<std::int64_t>(scanned.empty)});
  }
  void set_counted_damage(const OffsetRange& span) {
    note(JobEvent::purged, {.offset = span.from, .time_ms = span.to.value});
  }
  /// The partition exists when this change is applied.
  void set_spool(const TopicId& spool, std::uint64_t segment_bytes);
  /// See RunSet::apply().
  void edit_runs(std::string_view edit);

  // ---- Changes for the leader alone. `range` lies within one range of jobs() ----

  void set_lease_end(OffsetRange range, Nanos ends, bool orphaned = false);
  /// Follows the applied state, whose rules only the controller changes.
  void set_rules(const QueueRules& rules) { state_.rules = rules; }
  void note_redrive(std::int64_t now_ms) { redriven_ms_ = now_ms; }
  std::int64_t redriven_ms() const { return redriven_ms_; }

 private:
  void note_freed_keys(const OffsetRange& range);
  bool has_room(std::uint64_t key) const;
  std::optional<Offset> first_blocked(std::uint64_t key) const;
  bool note_if_due(std::uint64_t key);

  QueueState state_;
  JobIndex index_;
  SpooledLines lines_;
  QueueChanges& changes_;
  std::uint64_t last_line_ = 0;
  std::int64_t redriven_ms_ = 0;
  std::vector<std::uint64_t> freed_keys_;
};

}  // namespace sluice::broker
