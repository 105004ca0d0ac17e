#include "broker/service/spool/spool_mover.h"

#include <algorithm>
#include <string_view>

#include "broker/service/cluster/stored_formats.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::string_view kNewRuns = "such jobs in spools";
}

void SpoolMover::poke() {
  const std::uint64_t resting = resting_jobs(site_.board().index());
  staying_jobs_ = std::min(staying_jobs_, resting);
  if (resting - staying_jobs_ >= site_.options().move_at_jobs) ask_for_turn();
}

void SpoolMover::press() {
  pressed_ = true;
  const JobIndex& index = site_.board().index();
  if (resting_jobs(index) > staying_jobs_ || (has_resting_lines(index) && !lines_stay_)) ask_for_turn();
}

void SpoolMover::make_room(bool for_due_jobs) {
  const bool waited = std::exchange(due_jobs_wait_, for_due_jobs);
  if (!for_due_jobs) return;
  if (!waited) {  // plan_return() may take those that had to stay
    staying_jobs_ = 0;
    lines_stay_ = false;
  }
  // A return needs no disk, so a job that has just failed does not wait for the next tick.
  if (site_.replica().lacks_room() && (!waited || resting_jobs(site_.board().index()) > staying_jobs_)) rests_ = false;
  press();
}

void SpoolMover::free_below(Offset offset) {
  free_below_ = offset;
  ask_for_turn();
}

/// During a move the leader may read the jobs of the next one.
bool SpoolMover::is_behind() const {
  constexpr std::uint64_t kMovesAhead = 12;
  return busy_ && resting_jobs(site_.board().index()) >=
                      staying_jobs_ + site_.options().move_at_jobs * (has_turn_ ? kMovesAhead : 1);
}

void SpoolMover::tick() {
  std::erase_if(unmovable_, [this](Offset job) { return site_.board().jobs().find(job) == nullptr; });
  // The other partitions of the Raft group need this memory, too.
  const JobIndex& index = site_.board().index();
  pressed_ |= resting_jobs(index) > 0 && index.memory.used_bytes > index.memory.common_bytes() / 4 * 3;
  lines_stay_ = false;
  constexpr std::size_t kPlacesOfATick = 4'096;
  site_.forget_ended_places(kPlacesOfATick);
  const Partition* const spool = site_.spool();
  if (std::exchange(rests_, false) || pressed_ || has_crowding_lines() || has_crowding_retries() ||
      free_below_ > Offset(0) || resting_jobs(index) >= site_.options().move_at_jobs ||
      site_.context.clock.steady() < site_.share.joins_until ||
      (spool != nullptr && is_mostly_garbage(spool->size_bytes())) || !plan_rescue().empty())
    ask_for_turn();
}

void SpoolMover::ask_for_turn() {
  if (busy_ || rests_ || site_.walks != 0) return;
  busy_ = true;
  ticket_.ask([this] { site_.defer([this] { take_turn(); }); });
}

void SpoolMover::take_turn() {
  has_turn_ = true;
  const bool had_level = has_level_;
  has_level_ = check_formats(site_.context, kSpoolFormats, Errc::unsupported, kNewRuns).has_value();
  if (has_level_ && !had_level) unmovable_.clear();  // they can be packed now
  MovePlan plan = site_.context.draining ? MovePlan() : next_plan();
  // Only a recovered copy lacks its spool, and its queue was being deleted.
  if (plan.empty() || (site_.state().spool && site_.spool() == nullptr)) {
    rests_ = !plan.empty() || site_.context.draining || obstacles_.disk_full || obstacles_.spool_limit ||
             obstacles_.run_limit;
    stuck_ = pressed_ && site_.host.room() == 0;
    lines_stay_ |= stuck_ || due_jobs_wait_;
    pressed_ &= rests_;
    obstacles_.error.reset();
    return end_turn();
  }
  if (plan.needs_level() && !has_formats(site_.context, kSpoolFormats))
    return allow_formats(site_.context, kSpoolFormats, Errc::unsupported, kNewRuns,
                         site_.guarded([this](const Result<void>& allowed) {
                           if (allowed) return take_turn();
                           took(fail(allowed.error()));
                           end_turn();
                         }));
  if (!site_.state().spool) {
    site_.board().set_spool(site_.context.random.topic_id(), site_.options().segment_bytes);
    return site_.commit([this] { take_turn(); });
  }
  move_jobs(site_, std::move(plan), [this](const Result<Moved>& moved) {
    took(moved);
    end_turn();
    ask_for_turn();
  });
}

void SpoolMover::took(const Result<Moved>& moved) {
  stuck_ = rests_ = !moved || moved->jobs + moved->compacted + moved->unmovable.size() == 0;
  if (!moved) {
    const Errc code = moved.error().code;
    obstacles_.disk_full = code == Errc::no_space;
    if (code == Errc::no_space || code == Errc::not_ready || code == Errc::not_leader || code == Errc::conflict) return;
    if (!std::exchange(obstacles_.error, moved.error()))
      log_warn("queue {:?} can't move jobs to its spool, and keeps trying: {}", site_.state().name,
               moved.error().message);
    return;
  }
  pressed_ &= rests_;
  obstacles_.error.reset();
  unmovable_.insert(moved->unmovable.begin(), moved->unmovable.end());
}

void SpoolMover::end_turn() {
  ticket_.give_back();
  busy_ = has_turn_ = false;
  site_.host.wake();
}

}  // namespace sluice::broker
