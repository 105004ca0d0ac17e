// SpoolMover's choice of the jobs for the next move.
#include <algorithm>
#include <map>

#include "broker/core/cluster/spread.h"
#include "broker/group/queue_machine.h"
#include "broker/service/spool/spool_mover.h"
#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostMovedJobs = 8192;
constexpr std::size_t kErasedJobChangeBytes = 12;
constexpr std::size_t kLeastSpooledJobBytes = 24;
constexpr std::size_t kMostMovedRuns = 256;
constexpr std::size_t kRunsOfJoinSearch = 16384;
constexpr Nanos kJoinsFor = std::chrono::seconds(3);

RunKind kind_of_run_for(const OpenJob& job, bool has_level) {
  if (job.state == JobState::waiting && job.attempts != 0 && has_level) return RunKind::retrying;
  if (job.state == JobState::blocked) return RunKind::blocked;
  return job.state != JobState::dead ? RunKind::waiting : job.unreadable ? RunKind::unreadable : RunKind::dead;
}

/// The copies of redriven jobs have the new times and attempts.
RunKind kind_of_copy(const SpoolRun& run) { return run.kind == RunKind::redriven ? RunKind::waiting : run.kind; }

/// Adds a run if it fits the others. The plan's `most_bytes` are their sum.
void add_run_to(MovePlan& plan, const SpoolRun& run, std::size_t move_bytes) {
  if (!plan.empty() && (plan.kind != kind_of_copy(run) || plan.most_bytes + run.bytes > move_bytes ||
                        plan.runs.size() >= (run.key != 0 ? kMostMovedLines : kMostMovedRuns)))
    return;
  plan.kind = kind_of_copy(run);
  plan.most_bytes += run.bytes;
  plan.runs.push_back(run);
}

/// Only these runs count against `retention.bytes`. The topic still has the records of the others, so it limits them already.
/// They may be much larger than the topic, because a spool is not compressed.
std::uint64_t bytes_of_runs_below(const RunSet& runs, Offset start) {
  std::uint64_t bytes = 0;
  for (const SpoolRun* run = runs.from(Offset(0)); run != nullptr; run = runs.from(run->last.next()))
    if (run->lowest < start) bytes += run->bytes;
  return bytes;
}

}  // namespace

MovePlan SpoolMover::next_plan() {
  obstacles_ = {.error = obstacles_.error};
  MovePlan plan = plan_for_retention();
  if (plan.empty()) free_below_ = Offset(0);
  if (MovePlan resting = plan_resting(); !resting.empty()) plan = std::move(resting);
  // Jobs that delay retention go first.
  if (MovePlan lines = plan_lines(); lines.jobs.size() > plan.jobs.size() && free_below_ == Offset(0))
    plan = std::move(lines);
  if (MovePlan rescue = plan_rescue(); !rescue.empty()) plan = std::move(rescue);
  if (site_.replica().lacks_room()) {
    obstacles_.disk_full = !plan.empty();
    staying_jobs_ = resting_jobs(site_.board().index());
    if (!due_jobs_wait_ || !has_level_ || spare_small_runs() == 0) return {};
    plan = plan_return();
    plan.in_place = true;
    plan.spare_runs = spare_small_runs();
    return plan;
  }
  if (!plan.empty()) plan = within_limits(std::move(plan));
  if (plan.empty()) plan = plan_joining();
  if (plan.empty() && due_jobs_wait_) plan = plan_return();
  cleans_first_ = !cleans_first_;
  if (plan.empty() || cleans_first_)
    if (MovePlan cleaning = plan_cleaning(); !cleaning.empty()) return cleaning;
  return plan;
}

// ---- Limits ----

std::size_t SpoolMover::most_jobs() const {
  return std::min({kMostMovedJobs, site_.step_bytes() / kErasedJobChangeBytes,
                   site_.options().move_bytes / kLeastSpooledJobBytes + 1});
}

std::size_t SpoolMover::sharing_groups() const {
  return groups_sharing_budget(site_.context.view, site_.context.options.node, site_.context.options.groups.size());
}

/// The last quarter of the Raft group's runs is a reserve, of which each spool may use an equal part.
std::size_t SpoolMover::spare_runs() const {
  const std::size_t share = std::max<std::size_t>(site_.options().most_runs / sharing_groups(), 1);
  const AttachedQueues& queues = site_.replica().queues().all();
  const std::size_t own = site_.state().runs.size(), reserve = share / 4;
  std::size_t runs = own;
  for (const auto& [attached, queue] : queues)
    if (attached != site_.state().attached) runs += queue->runs.size();
  const auto left = [](std::size_t limit, std::size_t used) { return limit - std::min(limit, used); };
  const std::size_t part = std::max<std::size_t>(reserve / queues.size(), 1);
  return std::max(left(share - reserve, runs), std::min(left(part, own), left(share, runs)));
}

/// Many keys make many small runs. With those, a spool leaves a quarter as many runs free as it has itself.
std::size_t SpoolMover::spare_small_runs() const {
  const std::size_t spare = spare_runs();
  return (spare - std::min(spare, site_.state().runs.size() / 4) + 1) / 2;
}

/// Whether the spool may grow by blocked jobs, or beyond `retention.bytes`. The spools of a Raft group stop at its share of the
/// free space, so they fill no disk. Each may have an equal part of another quarter, so a large one stops no other.
bool SpoolMover::has_spare_disk() const {
  const auto space = site_.context.shard->disk_space();
  if (!space) return false;
  const AttachedQueues& queues = site_.replica().queues().all();
  const std::uint64_t share = space->free_bytes / sharing_groups(), own = live_bytes();
  std::uint64_t bytes = own;
  for (const auto& [attached, queue] : queues)
    if (attached != site_.state().attached) bytes += queue->runs.bytes();
  return bytes <= share || own <= share / 4 / queues.size();
}

MovePlan SpoolMover::within_limits(MovePlan plan) {
  plan.most_bytes = site_.options().move_bytes;
  plan.spare_runs = spare_runs();
  if (plan.kind && plan.spare_runs == 0) {
    obstacles_.run_limit = true;
    site_.share.joins_until = site_.context.clock.steady() + kJoinsFor;
    return {};
  }
  const std::int64_t limit = site_.partition().settings().retention_bytes;
  const RunSet& runs = site_.state().runs;
  if (limit < 0 || std::cmp_less_equal(runs.bytes() + plan.most_bytes, limit) || has_spare_disk()) return plan;
  const std::uint64_t used = bytes_of_runs_below(runs, site_.partition().start_offset());
  if (std::cmp_less(used, limit)) {
    plan.most_bytes = std::min<std::size_t>(plan.most_bytes, static_cast<std::uint64_t>(limit) - used);
    return plan;
  }
  obstacles_.spool_limit = true;
  return plan_return();
}

/// Jobs from the spool may go back beyond its limits. While they are open, due jobs may find no room.
MovePlan SpoolMover::plan_return() const {
  MovePlan plan{.most_bytes = site_.options().move_bytes, .spare_runs = std::max<std::size_t>(spare_runs(), 1)};
  DueOrder soon(soon_ms(), Offset(INT64_MAX));
  // With keys, a job can't wake before the earlier ones in the runs.
  if (due_jobs_wait_ && site_.state().rules.per_key != 0)
    soon = std::min(soon, site_.state().runs.first_due().value_or(soon));
  for (const auto& [place, offset] : site_.board().index().places) {
    const OpenJob& job = *site_.board().jobs().find(offset);
    if (job.line != 0 && (!due_jobs_wait_ || !has_level_)) continue;
    // Each key needs a run of its own.
    if (!plan.empty() && plan.jobs.front().job.key_of_line() != job.key_of_line()) continue;
    const bool rests = job.state == JobState::dead || job.state == JobState::blocked ||
                       (job.state == JobState::waiting && DueOrder(job.time_ms, offset) > soon);
    if (rests && !add_range(plan, offset, offset.next(), most_jobs())) break;
  }
  return plan;
}

// ---- Open jobs ----

/// Adds the jobs of a range, if they belong into the same run as the others. Returns false if the plan is full.
bool SpoolMover::add_range(MovePlan& plan, Offset first, Offset below, std::size_t most) const {
  const JobRange& range = site_.board().jobs().from(first)->second;
  if (plan.empty()) plan.kind = kind_of_run_for(range.job, has_level_);
  if (plan.kind != kind_of_run_for(range.job, has_level_)) return true;
  for (Offset job = first; job < std::min(range.to, below) && plan.jobs.size() < most; job = job.next())
    if (!unmovable_.contains(job)) plan.jobs.push_back({job, range.job});
  return plan.jobs.size() < most;
}

MovePlan SpoolMover::plan_resting() {
  const JobIndex& index = site_.board().index();
  const std::size_t least = pressed_ ? 1 : site_.options().move_at_jobs, most = most_jobs();
  if (resting_jobs(index) < least) return {};
  const std::int64_t soon = soon_ms();
  const Offset end = site_.state().next;
  std::array<MovePlan, 4> plans;
  auto& [waiting, retrying, dead, unreadable] = plans;
  for (auto job = index.delayed.rbegin(); job != index.delayed.rend() && job->first > soon; ++job)
    if (!add_range(has_level_ && site_.board().jobs().find(job->second)->attempts != 0 ? retrying : waiting,
                   job->second, end, most))
      break;
  for (const auto& [died_ms, first] : index.dead)
    if (!add_range(site_.board().jobs().find(first)->unreadable ? unreadable : dead, first, end, most)) break;
  const std::size_t found = waiting.jobs.size() + retrying.jobs.size() + dead.jobs.size() + unreadable.jobs.size();
  if (found < most) staying_jobs_ = resting_jobs(index) - found;
  if (found < std::min(least, most)) return {};
  return std::move(*std::ranges::max_element(plans, {}, [](const MovePlan& plan) { return plan.jobs.size(); }));
}

/// Without `keep`, ready jobs that have run or waited move too, so that a queue without workers holds no log. One of them
/// stays open, so that the leader does not read on. A waiting job in a key's line stays open too, and only its record moves.
MovePlan SpoolMover::plan_for_retention() const {
  const std::int64_t soon = soon_ms();
  const std::size_t most = most_jobs();
  const bool keeps = site_.state().keeps();
  MovePlan plan, lined;
  for (const auto& [first, range] : site_.board().jobs().ranges()) {
    const OpenJob& job = range.job;
    if (first >= free_below_) break;
    if (job.line != 0 && job.state == JobState::waiting && job.time_ms > soon && !job.is_spooled())
      add_range(lined, first, free_below_, most);
    if (!site_.state().holds_log(job) || job.line != 0 || job.state == JobState::running) continue;
    const bool is_ready = job.state == JobState::ready;
    if (is_ready ? keeps : job.state == JobState::waiting && job.time_ms <= soon) continue;
    if (MovePlan one;
        is_ready && site_.board().index().spooled_ready_jobs == 0 && !add_range(one, first, free_below_, 1))
      return {.jobs = std::move(one.jobs)};
    if (!add_range(plan, first, free_below_, most)) break;
  }
  if (plan.empty() && has_room_for_places()) return {.jobs = std::move(lined.jobs)};
  return plan;
}

/// The end of the segments that are halfway to their deletion by `retention.bytes`.
Offset SpoolMover::endangered_below() const {
  const PartitionState& partition = site_.partition();
  const std::int64_t limit = partition.settings().retention_bytes;
  if (limit < 0 || !partition.settings().deletes()) return Offset(0);
  const auto segments = site_.replica().find(partition.id())->log->segments();
  std::uint64_t newer_bytes = 0;
  for (std::size_t count = segments.size(); count > 1; --count) {
    newer_bytes += segments[count - 1].size_bytes;
    if (std::cmp_greater_equal(newer_bytes, limit / 2)) return segments[count - 1].base;
  }
  return Offset(0);
}

/// Saves waiting and dead jobs from `retention.bytes`. A job in a key's line stays open, and only its record moves.
MovePlan SpoolMover::plan_rescue() const {
  const Offset below = endangered_below();
  const std::int64_t soon = soon_ms();
  const std::size_t most = most_jobs();
  MovePlan resting, lined;
  for (const auto& [first, range] : site_.board().jobs().ranges()) {
    const OpenJob& job = range.job;
    if (first >= below) break;
    const bool rests = job.state == JobState::dead || (job.state == JobState::waiting && job.time_ms > soon);
    if (rests && site_.state().holds_log(job) && !add_range(job.line == 0 ? resting : lined, first, below, most)) break;
  }
  if (!resting.empty() || lined.empty() || !has_room_for_places()) return resting;
  return {.jobs = std::move(lined.jobs)};
}

// ---- Jobs of the spool ----

std::uint64_t SpoolMover::live_bytes() const { return site_.state().runs.bytes() + site_.open_bytes(); }

/// The limit of the runs does not count open jobs, so this one does.
bool SpoolMover::has_room_for_places() const {
  const std::int64_t limit = site_.partition().settings().retention_bytes;
  return limit < 0 || std::cmp_less(live_bytes(), limit) || has_spare_disk();
}

bool SpoolMover::is_mostly_garbage(std::uint64_t bytes) const {
  const std::uint64_t live = live_bytes();
  return bytes > live + std::max(live, site_.options().garbage_bytes);
}

MovePlan SpoolMover::plan_cleaning() const {
  const Partition* const spool = site_.spool();
  const std::optional<Offset> oldest = site_.oldest_place();
  if (spool == nullptr || !oldest || !is_mostly_garbage(spool->size_bytes())) return {};
  // Garbage before the oldest job needs no move.
  std::uint64_t bytes = 0;
  for (const auto& segment : spool->log->segments()) bytes += segment.base >= *oldest ? segment.size_bytes : 0;
  if (!is_mostly_garbage(bytes)) return {};

  const Offset middle = oldest->plus((spool->state.end_offset().value - oldest->value) / 2);
  const RunSet& runs = site_.state().runs;
  MovePlan plan{.spare_runs = spare_runs()};
  const SpoolRun* run = runs.at(*oldest);
  for (std::size_t seen = 0; run != nullptr && run->next() <= middle && seen < kMostMovedRuns; ++seen) {
    add_run_to(plan, *run, site_.options().move_bytes);
    run = runs.from(run->last.next());
  }
  if (!plan.empty()) return plan;
  plan.most_bytes = site_.options().move_bytes;
  for (const auto& [place, job] : site_.board().index().places) {
    if (place > middle || plan.jobs.size() == most_jobs() || unmovable_.contains(job)) break;
    plan.jobs.push_back({job, *site_.board().jobs().find(job)});
  }
  return plan;
}

MovePlan SpoolMover::plan_joining() {
  const RunSet& runs = site_.state().runs;
  const bool is_wanted = due_jobs_wait_ || site_.context.clock.steady() < site_.share.joins_until;
  if (runs.size() < 2 || (!obstacles_.run_limit && (!is_wanted || spare_runs() > 0))) return {};
  std::map<std::pair<RunKind, std::uint64_t>, MovePlan> plans;
  const SpoolRun* run = runs.from(runs.size() <= kRunsOfJoinSearch ? Offset(0) : joins_from_);
  for (std::size_t seen = 0; run != nullptr && seen < kRunsOfJoinSearch; ++seen, run = runs.from(run->last.next()))
    if (run->bytes <= site_.options().move_bytes / 2)
      add_run_to(plans[{kind_of_copy(*run), run->key}], *run, site_.options().move_bytes);
  for (auto& [kind, plan] : plans)
    if (plan.runs.size() > 1) return std::move(plan);
  joins_from_ = run == nullptr ? Offset(0) : run->last;
  return {};
}

}  // namespace sluice::broker
