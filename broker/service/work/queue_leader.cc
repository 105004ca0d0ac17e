// QueueLeader, the work that no worker asks for: reading, timers, losses and figures.
#include "broker/service/work/queue_leader.h"

#include <algorithm>

#include "broker/core/cluster/spread.h"
#include "broker/core/queues/board_figures.h"
#include "broker/core/queues/job_intake.h"
#include "broker/group/queue_machine.h"
#include "broker/group/replica.h"
#include "broker/service/cluster/stored_formats.h"
#include "broker/service/spool/spool.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kJobChangesAStep = 512;
/// A leader that waits looks so often, because the wall clock may be set and the LeaseClock must be read.
constexpr Nanos kLeaderLooksEvery = LeaseClock::kLongestStep / 2;

JobMemory& job_memory_of(QueuesOfShard& shard, RaftGroupId group) {
  const ServiceOptions& options = shard.context.options;
  const std::size_t share =
      options.queues.memory_bytes / groups_sharing_budget(shard.context.view, options.node, options.groups.size());
  JobMemory& own = shard.memory[group];
  // The node may have gained or lost groups since the others got their shares.
  if (own.share_bytes != share)
    for (auto& [other, memory] : shard.memory) memory.share_bytes = share;
  return own;
}

}  // namespace

QueueLeader::QueueLeader(QueuesOfShard& shard, Replica& replica, const std::shared_ptr<QueueState>& applied)
    : shard_(shard),
      replica_(replica),
      group_(replica.group()),
      log_(replica.queues().log()),
      applied_(applied),
      board_(*applied, log_->changes(), job_memory_of(shard, group_)),
      leases_(board_, options(), shard.context.random, [this] { log_->may_cut(); }),
      records_(std::make_shared<JobRecords>(shard.cache, *this, [this] { resume_takes(); })),
      scan_(shard.cache, *this),
      spool_(std::make_unique<Spool>(shard.context, *this, shard.spools)) {
  progress_.resume(state(), shard.context.clock.steady(), shard.context.cluster_time());
  leases_.take_over(now());
}

QueueLeader::~QueueLeader() {
  shard_.unsent_bytes -= unsent_bytes_;
  if (timer_ != 0) shard_.context.clock.cancel(timer_);
}

Replica* QueueLeader::replica() const { return log_->is_open() && !applied_->detached ? &replica_ : nullptr; }

const Partition& QueueLeader::partition() const { return *replica_.find(state().partition); }

Offset QueueLeader::end() const { return partition().state.end_for(state().rules.isolation); }

/// With `keep`, compaction waits for the reader anyway. It also waits for open transactions.
Offset QueueLeader::scan_end() const {
  return !state().keeps() && partition().state.settings().compacts()
             ? partition().state.end_for(Isolation::read_committed)
             : Offset(0);
}

JobTime QueueLeader::now() const {
  return {shard_.lease_clock.now(shard_.context.clock.steady()), shard_.context.cluster_time().count()};
}

std::uint64_t QueueLeader::room() const { return room_of(board_, options()).jobs; }

void QueueLeader::commit(QueueLog::Committed done) {
  wake();
  if (replica() != nullptr) return log_->commit(std::move(done));
  shard_.context.defer([done = std::move(done)]() mutable {
    done(fail(Errc::leadership_lost, "this node no longer leads the queue in the partition; retry"));
  });
}

void QueueLeader::wake() {
  if (!std::exchange(woken_, true)) shard_.wake(*this);
}

void QueueLeader::follow_applied() {
  if (applied_->rules.isolation != state().rules.isolation) records_->clear();
  doomed_below_ = trimmed_below_ = Offset(0);
  board_.set_rules(applied_->rules);
  if (const Offset expired = partition().expired_below; expired > partition().state.start_offset())
    spool_->free_below(expired);
  wake();
}

void QueueLeader::review(std::optional<std::size_t> idle_workers) {
  woken_ = false;
  if (replica() == nullptr || shard_.context.draining) return;
  const JobTime time = now();
  catch_up(time);
  give_way_to_retention(time);
  const JobIndex& index = board_.index();
  // The next read overlaps with the work on the last one.
  const std::uint64_t most = may_read_ahead(board_) ? UINT64_MAX : options().least_open_jobs;
  const std::uint64_t wanted = idle_workers                        ? std::min(2 * last_wanted_ + *idle_workers, most)
                               : index.count(JobState::ready) == 0 ? 1
                                                                   : 0;
  if (read(wanted, JobRecords::Load::much, time) && (state().next < end() || doomed_below_ != Offset(0))) wake();
  if (!idle_workers && !is_loading() && state().next >= doomed_below_ &&
      (index.fresh_jobs != 0 || state().next >= end()))
    records_->clear();
  scan_.step(scan_end(), time);
  if (state().next >= end())
    unread_since_ms_.reset();
  else if (!unread_since_ms_)
    unread_since_ms_ = time.wall_ms;
  // Outcomes split ranges, so the memory can also fill while nothing is read.
  if (index.memory.used_bytes > index.limit_bytes() && room() == 0) spool_->press();
  fresh_waits_ = fresh_jobs_lack_memory(board_, options());
  spool_->poke();
  follow_progress(time);
  log_->commit_soon();
  arm_timer(time);
}

std::optional<SteadyTime> QueueLeader::stores_stall_at() const {
  return progress_.stores_at(board_.index().count(JobState::ready) + board_.index().count(JobState::running) != 0);
}

void QueueLeader::follow_progress(const JobTime& time) {
  const SteadyTime steady = shard_.context.clock.steady();
  progress_.follow(state(), board_.index().count(JobState::running) != 0, steady);
  if (steady < stores_stall_at().value_or(SteadyTime::max())) return;
  // The note's offset is that of the last trim.
  JobNote note{.offset = std::max(state().tally(JobEvent::expired).last.offset, Offset(0)),
               .reason = progress_.store(steady, WallTime(time.wall_ms))};
  if (check_formats(shard_.context, kSpoolFormats, Errc::unsupported, "stored stalls"))
    board_.note(JobEvent::expired, std::move(note));
}

/// Does what the time and the partition's start demand. The rest of a large amount follows in the next review.
void QueueLeader::catch_up(const JobTime& time) {
  std::size_t changes = 0;
  // A node that stops hears no renewals.
  while (changes < kJobChangesAStep && !shard_.context.draining && leases_.expire_next(time)) ++changes;
  drop_lost_jobs(time);
  for (; changes < kJobChangesAStep && (board_.unblock_next(time.wall_ms) || wake_next(time)); ++changes)
    log_->may_cut();
  if (changes == kJobChangesAStep) wake();
}

/// A running job may still be done, so it is lost only when its lease ends otherwise.
void QueueLeader::drop_lost_jobs(const JobTime& time) {
  const Offset start = partition().state.start_offset();
  const bool may_have_failed = leases_.take_returned() && runs_lost_jobs_;
  if (std::exchange(lost_below_, start) == start && state().next >= start && !may_have_failed) return;
  runs_lost_jobs_ = false;
  std::uint64_t lost = 0;
  Offset last;
  const auto count = [&](const OffsetRange& range) {
    board_.count(JobEvent::lost, size_of(range));
    log_->may_cut();
    lost += size_of(range);
    last = range.to.plus(-1);
  };
  for (auto at = board_.jobs().ranges().begin(); at != board_.jobs().ranges().end() && at->first < start;) {
    const OffsetRange range{at->first, std::min(at->second.to, start)};
    const OpenJob& job = at++->second.job;
    if (job.is_spooled() || job.unreadable) continue;
    runs_lost_jobs_ |= job.state == JobState::running;
    if (job.state == JobState::running) continue;
    board_.erase(range);
    count(range);
  }
  if (const Offset next = state().next; next < start) {
    board_.set_next(start);
    count({next, start});
  }
  if (lost == 0) return;
  board_.note(JobEvent::lost, {.offset = last, .time_ms = time.wall_ms});
  commit([](const Result<void>&) {});
  if (!shard_.loss_lines.take(shard_.context.clock.steady())) return;
  const TopicInfo* const topic = shard_.context.view.find(state().partition.topic);
  log_warn("queue '{}' has lost {} jobs: retention or a trim moved the start of partition {} of topic '{}' to {}",
           state().name, lost, state().partition.index.value, topic ? topic->name : state().partition.topic.hex(),
           start.value);
}

void QueueLeader::count_removed(std::uint64_t jobs, Offset last, std::string_view cause, const JobTime& time) {
  board_.count_lost(jobs, last, time.wall_ms);
  if (jobs == 0 || !shard_.loss_lines.take(shard_.context.clock.steady())) return;
  const TopicInfo* const topic = shard_.context.view.find(state().partition.topic);
  log_warn("queue '{}' has lost {} jobs: {} removed their records from partition {} of topic '{}'", state().name, jobs,
           cause, state().partition.index.value, topic ? topic->name : state().partition.topic.hex());
}

void QueueLeader::save_delayed_jobs() {
  if (state().next < partition().doomed_below) doomed_below_ = partition().doomed_below;
}

Offset QueueLeader::read_for_trim(Offset before) {
  const Offset readable = std::min(before, end());
  if (state().next < readable) {
    trimmed_below_ = std::max(trimmed_below_, readable);
    doomed_below_ = std::max(doomed_below_, readable);
    wake();
  }
  return std::min(applied_->next, before);
}

/// Retention waits for the reader. So this gives up the ready jobs that fill the memory, which retention would delete anyway.
void QueueLeader::give_way_to_retention(const JobTime& time) {
  if (doomed_below_ == Offset(0)) return;
  doomed_below_ = std::min(doomed_below_, std::max(partition().doomed_below, trimmed_below_));
  const Offset next = state().next;
  if (next >= doomed_below_) {
    if (!board_.index().delayed.empty()) spool_->free_below(partition().expired_below);
    doomed_below_ = Offset(0);
    return;
  }
  if (room() != 0) return;
  std::uint64_t lost = 0;
  const auto& fresh = board_.index().fresh;
  std::size_t changes = 0;
  for (auto at = fresh.begin(); at != fresh.end() && changes < kJobChangesAStep; ++changes) {
    const auto& [from, range] = *board_.jobs().from(*at++);
    if (range.job.attempts == 0 && !range.job.is_spooled()) lost += board_.erase({from, range.to});
  }
  count_removed(lost, next.plus(-1), "retention or a trim", time);
}

bool QueueLeader::may_wake(const DueOrder& job) const { return state().rules.per_key == 0 || spool_->may_wake(job); }

bool QueueLeader::wake_next(const JobTime& time) {
  const JobIndex& index = board_.index();
  const auto is_due = [&](const std::set<DueOrder>& order) {
    return !order.empty() && order.begin()->first <= time.wall_ms;
  };
  const bool retries = is_due(index.retrying);
  if (!retries && (!is_due(index.delayed) || !may_wake(*index.delayed.begin()))) return false;
  auto [from, range] = *board_.jobs().from((retries ? index.retrying : index.delayed).begin()->second);
  range.job.was_due = true;
  board_.line_up({from, range.to}, std::move(range.job));
  return true;
}

// ---- Reading ----

void QueueLeader::read_past(Offset offset) {
  read_past_ = std::max(offset, read_past_.value_or(offset));
  wake();
}

bool QueueLeader::may_read(std::uint64_t wanted) {
  waits_for_room_ = false;
  const bool is_doomed = state().next < doomed_below_;
  const bool is_wanted = (!state().rules.paused || read_past_) && board_.index().fresh_jobs < wanted;
  if ((!is_wanted && !is_doomed) || state().next >= end()) return false;
  waits_for_room_ = room() == 0;
  if (waits_for_room_) spool_->press();
  if (log_->is_behind() && !std::exchange(waits_for_log_, true))
    log_->commit([weak = weak_from_this()](const Result<void>&) {
      const auto leader = weak.lock();
      if (!leader) return;
      leader->waits_for_log_ = false;
      leader->wake();
    });
  return (!waits_for_room_ || is_doomed) && !waits_for_log_ && !spool_->is_behind();
}

/// One step. Returns whether it got on.
bool QueueLeader::read(std::uint64_t wanted, JobRecords::Load load, const JobTime& time) {
  const Offset first = state().next;
  // After a reset, a window that was read for open jobs would hide that a batch is aborted.
  if (std::exchange(read_to_, first) > first) records_->clear();
  if (read_past_ && (*read_past_ < first || first >= end() || room() == 0)) read_past_.reset();
  if (read_past_) wanted = board_.index().fresh_jobs + size_of({first, *read_past_}) + 1;
  if (!may_read(wanted)) return false;
  JobIntake intake(board_, leases_, options(), wanted, time);
  intake.keep_only_delayed_below(doomed_below_);
  const Offset until = first < doomed_below_ ? std::min(doomed_below_, end()) : end();
  const ScannedRecords scanned = state().scanned();
  std::uint64_t gaps = 0;
  Offset last_gap;
  for (std::size_t bytes = 0; bytes <= 2 * options().read_bytes && intake.next() < until && !intake.is_over();) {
    const JobBatch* const batch = records_->find(intake.next(), intake.has_enough() ? JobRecords::Load::nothing : load);
    if (batch == nullptr) break;
    const JobBatch::Part& part = batch->part;
    bytes += part.records ? part.records->memory_bytes() : batch->stored.size();
    const Offset from = intake.next();
    if (part.unreadable)
      intake.add_unreadable(part.range.to, *part.unreadable);
    else
      intake.add(part.records ? std::span(part.records->records()) : std::span<const RecordView>(), part.range.to);
    if (const std::uint64_t missing = empty_offsets_in(*batch, {from, std::min(intake.next(), scanned.end)});
        missing != 0) {
      gaps += missing;
      last_gap = from;
    }
    if (!intake.has_jobs_to_take() || first < doomed_below_) records_->passed(intake.next());
  }
  intake.finish();
  const std::uint64_t known = std::min(gaps, scanned.empty);
  if (known != 0) board_.set_scanned({scanned.end, scanned.empty - known});
  count_removed(gaps - known, last_gap, "compaction or damage", time);
  count_removed(intake.skipped(), first, "retention or a trim", time);
  log_->may_cut();
  read_to_ = state().next;
  if (read_to_ != first) unread_since_ms_.reset();
  return read_to_ != first;
}

// ---- The timer ----

void QueueLeader::arm_timer(const JobTime& time) {
  const JobIndex& index = board_.index();
  std::optional<Nanos> wait;
  const auto within = [&](Nanos most) { wait = std::min(most, wait.value_or(kLeaderLooksEvery)); };
  const auto at = [&](const DueOrder& job) { within(std::min(Millis(job.first - time.wall_ms), kLongestJobWait)); };
  // Other queues free the memory of the Raft group without a word.
  if (waits_for_room_ || fresh_waits_ || records_->error(false) || records_->error(true) || !index.delayed.empty())
    within(kLeaderLooksEvery);
  if (state().scanned().end < scan_end() || replica_.reserve_spent()) within(kLeaderLooksEvery);
  if (!index.lease_ends.empty()) within(index.lease_ends.begin()->first - time.leases);
  if (!index.retrying.empty()) at(*index.retrying.begin());
  if (!index.delayed.empty() && may_wake(*index.delayed.begin())) at(*index.delayed.begin());
  Clock& clock = shard_.context.clock;
  if (const auto stores_at = stores_stall_at()) within(*stores_at - clock.steady());
  if (!wait) return;
  const SteadyTime due = clock.steady() + std::max(*wait, Nanos(0));
  if (timer_ != 0 && timer_at_ <= due) return;
  if (timer_ != 0) clock.cancel(timer_);
  timer_at_ = due;
  timer_ = clock.call_at(due, [this] {
    timer_ = 0;
    records_->forget_errors();
    wake();
  });
}

// ---- Figures ----

void QueueLeader::add_figures(pb::LedQueue& into) {
  const JobTime time = now();
  const Partition& led = partition();
  drop_lost_jobs(time);
  add_board_figures(board_, options(), end(), time.wall_ms, into);
  into.set_has_gaps(into.ready() != 0 && led.has_gaps());
  if (unread_since_ms_ && into.unread() != 0)
    into.set_oldest_ready_ms(std::max(into.oldest_ready_ms(), time.wall_ms - *unread_since_ms_));
  const SteadyTime steady = shard_.context.clock.steady();
  progress_.follow(state(), into.running() != 0, steady);
  into.set_idle_ms(progress_.idle_for(steady).count());
  into.set_failures_in_a_row(progress_.failures_in_a_row());
  into.set_failing_ms(progress_.failing_for(steady).count());
  into.set_longest_work_ms(progress_.longest_work().count());
  into.set_leader_epoch(led.state.leader_epoch(replica_.log().term()).value_or(LeaderEpoch(-1)).value);
  into.set_unstable(size_of({std::clamp(state().next, end(), led.state.end_offset()), led.state.end_offset()}));
  if (const auto open = led.state.oldest_transaction(); open && into.unstable() != 0)
    into.set_unstable_producer(open->producer.id.value);
  const auto holds_from = [&] {
    return led.state.settings().compacts() ? std::optional(state().holds_compaction_from()) : state().holds_from();
  };
  if (const auto held = led.expired_below > led.state.start_offset() ? holds_from() : std::nullopt)
    for (const auto& segment : led.log->segments())
      if (segment.next > *held && segment.base < led.expired_below)
        into.set_held_bytes(into.held_bytes() + segment.size_bytes);
  if (led.failed) into.set_read_error(replica_.damage_error(state().partition).message);
  for (const bool spooled : {true, false})
    if (const auto& error = records_->error(spooled)) into.set_read_error(error->message);
  spool_->add_figures(into);
}

}  // namespace sluice::broker
