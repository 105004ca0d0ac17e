// Decides when jobs move to the end of the spool, and which ones. A spool has one move at a time.
//
// Open jobs move when many are waiting or dead, when they fill a limit, and when retention comes near. The oldest jobs of the
// spool move again when it is mostly garbage. Small runs are joined at the limit of runs.
// The jobs in keys' lines move only when the memory runs short, because most lines are short or soon gone.
// Owner: Spool. Thread safety: the shard's thread.
#pragma once

#include <optional>
#include <set>

#include "broker/service/spool/spool_move.h"

namespace sluice::broker {

/// The open jobs that are dead, or wait without blocking a key.
inline std::uint64_t resting_jobs(const JobIndex& index) { return index.delayed_jobs + index.count(JobState::dead); }
/// Whether open jobs are blocked, or wait while they block their keys.
inline bool has_resting_lines(const JobIndex& index) { return !index.blocked.empty() || !index.retrying.empty(); }

class SpoolMover {
 public:
  explicit SpoolMover(SpoolSite& site) : site_(site), ticket_(site.share.moves) {}

  // As in Spool.
  void poke();
  void press();
  void free_below(Offset offset);
  bool is_behind() const;
  /// Says whether due jobs wait in their runs for room among the open ones.
  void make_room(bool for_due_jobs);
  /// Once a second.
  void tick();

  /// The causes for which the last jobs had to stay open.
  struct Obstacles {
    bool disk_full = false, spool_limit = false, run_limit = false;
    std::optional<Error> error = {};
  };
  const Obstacles& obstacles() const { return obstacles_; }
  /// Whether the last move was refused or has failed. The next tick tries again.
  bool rests() const { return rests_; }
  /// Whether jobs are on their way out of the memory.
  bool makes_room() const { return busy_ && !stuck_; }

 private:
  void ask_for_turn();
  void take_turn();
  void end_turn();
  void took(const Result<Moved>& moved);

  // ---- spool_plans.cc ----
  MovePlan next_plan();
  MovePlan plan_resting();
  MovePlan plan_for_retention() const;
  MovePlan plan_rescue() const;
  Offset endangered_below() const;
  MovePlan plan_cleaning() const;
  MovePlan plan_joining();
  MovePlan plan_return() const;
  MovePlan within_limits(MovePlan plan);
  bool add_range(MovePlan& plan, Offset first, Offset below, std::size_t most) const;
  std::size_t most_jobs() const;
  std::size_t sharing_groups() const;
  std::size_t spare_runs() const;
  std::size_t spare_small_runs() const;
  bool has_spare_disk() const;
  std::uint64_t live_bytes() const;
  bool has_room_for_places() const;
  bool is_mostly_garbage(std::uint64_t bytes) const;
  /// Jobs that are due by then would come back at once.
  std::int64_t soon_ms() const { return site_.now_ms() + 2 * site_.options().open_ahead.count(); }

  // ---- spool_line_plans.cc ----
  MovePlan plan_lines();
  MovePlan plan_blocked(bool is_full, std::size_t most_lines) const;
  MovePlan plan_holders(std::size_t most_lines) const;
  bool has_crowding_lines() const;
  bool has_crowding_retries() const;

  SpoolSite& site_;
  SpoolTurns::Ticket ticket_;
  bool busy_ = false, has_turn_ = false, rests_ = false, pressed_ = false;
  bool due_jobs_wait_ = false;
  bool stuck_ = false;         ///< the last turn was pressed, and has moved nothing
  bool lines_stay_ = false;    ///< no job of a line could move. The next tick ends that
  bool has_level_ = false;     ///< at the last turn: the plans may use all kinds of runs
  bool cleans_first_ = false;  ///< cleaning and new jobs take turns
  Offset free_below_{0};
  std::uint64_t staying_jobs_ = 0;  ///< resting jobs that could not move at the last look
  std::set<Offset> unmovable_;      ///< of the open jobs
  Offset joins_from_{0};
  Obstacles obstacles_;
};

}  // namespace sluice::broker
