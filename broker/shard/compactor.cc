#include "broker/shard/compactor.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "broker/group/queue_machine.h"
#include "protocol/base/log.h"

namespace sluice::broker {

namespace {

using storage::Progress;

constexpr int kMostStepsASlice = 2048;  // most slices end earlier, with the next read or write
/// Of one group. It bounds the time of a look, and the number of logs that are spilled for a roll.
constexpr std::size_t kMostPartitionsALook = 128;
/// Between two slices, while the journal writes and while it can't keep up. Without any slice the disk would fill.
constexpr Nanos kRestBesideWrites = std::chrono::milliseconds(1), kRestBesideBacklog = std::chrono::milliseconds(10);
/// An election or a restart delays a purge for less than this.
constexpr Nanos kPurgePatience = std::chrono::minutes(1);

}  // namespace

bool Compactor::Target::may_be_compacted() const {
  return partition != nullptr && partition->state.settings().compacts() && !partition->failed &&
         !partition->repairing && !replica->stopped() && !replica->held() && !replica->is_closed();
}

Offset Compactor::Target::free_below() const {
  return replica->queues().compactable_below(partition->state.id(), partition->state.last_stable_offset());
}

Compactor::Target Compactor::find(const Key& key) const {
  const auto replica = std::ranges::find(replicas_, key.first, &Replica::group);
  return replica == replicas_.end() ? Target() : Target{replica->get(), (*replica)->find(key.second)};
}

CompactionFacts Compactor::facts_of(const Target& target) const {
  const storage::PartitionLog& log = *target.partition->log;
  return {.settings = target.partition->state.settings(),
          .log = log.spilled_state(),
          .size_bytes = log.size_bytes(),
          .sealed_end = log.sealed_end(),
          .stable_end = target.free_below(),
          .unsealed_since_ms = log.unsealed_since_ms(),
          .wall_ms = context_.time.now(context_.clock).count(),
          .now = context_.clock.steady(),
          .may_purge = may_purge(target.replica->group()),
          .requested_below = log.compaction().requested_below};
}

bool Compactor::may_purge(RaftGroupId group) const {
  const auto again = purges_again_at_.find(group);
  return clock_trusted_ && (again == purges_again_at_.end() || context_.clock.steady() >= again->second);
}

std::optional<CompactionSchedule::Due> Compactor::due_pass(const Key& key, CompactionSchedule& schedule,
                                                           const CompactionFacts& facts) {
  auto due = schedule.due(facts);
  if (!due || due->plan.purge_below == Offset(0)) return due;
  auto& check = schedule.purge_check();
  if (!check || (check->is_answered && !check->kept)) {
    const SteadyTime first_at = check && facts.now - check->needed_at < kPurgePatience ? check->first_at : facts.now;
    check = std::make_shared<CompactionSchedule::PurgeCheck>();
    check->first_at = first_at;
    check->repeated_at = facts.now;
    check->below = due->plan.purge_below;
    context_.observer.check_tombstones(key.second, check->below,
                                       [check](std::optional<ApplyObserver::KeptTombstones> kept) {
                                         check->is_answered = true;
                                         check->kept = std::move(kept);
                                       });
  }
  check->needed_at = facts.now;
  if (const auto& kept = check->kept) {
    due->plan.purge_below = std::min(due->plan.purge_below, check->below);
    due->plan.keeps_tombstone = *kept;
    return due;
  }
  CompactionFacts unchecked = facts;
  unchecked.may_purge = false;
  return schedule.due(unchecked);
}

void Compactor::serves_copy(RaftGroupId group) {
  purges_again_at_[group] = context_.clock.steady() + options_.purge_pause_after_copy;
}

void Compactor::look(bool clock_trusted) {
  clock_trusted_ = clock_trusted;
  // The journal may still have runs for the segments of a replica that recovers.
  for (const auto& replica : replicas_)
    if (!replica->recovering()) look_at_next_partitions(*replica);
  // A round ends before the next one begins, so that the cleanest partition gets its turn, too.
  if (!due_.empty()) return;
  std::multimap<double, Key> by_ratio;
  for (const auto& [key, ratio] : std::exchange(next_round_, {})) by_ratio.emplace(ratio, key);
  for (const auto& [ratio, key] : by_ratio) due_.push_back(key);
}

void Compactor::look_at_next_partitions(Replica& replica) {
  const RaftGroupId group = replica.group();
  const std::set<PartitionId>& compacted = replica.compacted();
  PartitionId& from = looks_from_[group];
  auto id = compacted.lower_bound(from);
  for (std::size_t count = 0; id != compacted.end() && count < kMostPartitionsALook; ++count, ++id)
    look_at({group, *id}, {&replica, replica.find(*id)});
  // The same range may have schedules of partitions that are gone.
  const auto end = schedules_.lower_bound(id == compacted.end() ? Key(group.next(), {}) : Key(group, *id));
  for (auto known = schedules_.lower_bound({group, from}); known != end;)
    known = find(known->first).may_be_compacted() ? std::next(known) : schedules_.erase(known);
  from = id == compacted.end() ? PartitionId() : *id;
}

void Compactor::look_at(const Key& key, const Target& target) {
  if (!target.may_be_compacted()) return;
  CompactionSchedule& schedule = schedules_.try_emplace(key, options_).first->second;
  if (clock_trusted_ &&
      CompactionSchedule::confirm_notes(*target.partition->log, context_.time.now(context_.clock).count()))
    target.replica->log_compacted(*target.partition);
  const CompactionFacts facts = facts_of(target);
  if (const auto due = due_pass(key, schedule, facts)) next_round_[key] = due->dirty_ratio;
  if (schedule.take_roll(facts)) target.replica->roll_log(*target.partition);
}

bool Compactor::step() {
  if (!pass_) {
    begin_pass(due_.back());
    due_.pop_back();
    return true;
  }
  const Target target = find(passing_);
  const bool purges = pass_->plan().purge_below > Offset(0);
  if (!target.may_be_compacted() || !schedules_.contains(passing_) || (purges && !may_purge(passing_.first))) {
    end_pass(target);
    return true;
  }
  if (yields_to_journal() || rests()) return false;
  // A queue may have come to need records since the pass began.
  if (target.free_below() < std::min(pass_->plan().stable_end, target.partition->log->sealed_end())) {
    end_pass(target);
    return true;
  }
  const std::size_t in_flight = context_.disk.in_flight();
  const Result<Progress> progress = run_slice();
  target.replica->count_log(*target.partition);
  if (progress == Progress::worked) return true;
  if (progress == Progress::waits) return context_.disk.in_flight() > in_flight;  // the next turn submits it
  if (progress) {
    ++context_.counters.compaction_passes;
    const SteadyTime now = context_.clock.steady();
    schedules_.at(passing_).passed(pass_->outcome(), now, now - pass_began_);
    target.replica->log_compacted(*target.partition);
  } else if (progress.error().code != Errc::offset_out_of_range) {
    pass_failed(target, progress.error());
  }
  end_pass(target);
  return true;
}

/// The end of the journal's write brings the next turn.
bool Compactor::yields_to_journal() const {
  const storage::Journal& journal = context_.journal;
  if (journal.clean() || journal.waits_for_space()) return false;
  return context_.clock.steady() - last_slice_ <
         (journal.flushes_waiting() > 0 ? kRestBesideBacklog : kRestBesideWrites);
}

bool Compactor::rests() {
  if (space_.scarce()) return false;
  const Nanos rest = pace_.rest(storage::log_stats(*context_.files).segment_bytes, written_, context_.clock.steady());
  if (rest > Nanos(0)) rest_ends_.set(rest);
  return rest > Nanos(0);
}

void Compactor::begin_pass(const Key& key) {
  const Target target = find(key);
  const auto schedule = schedules_.find(key);
  if (!target.may_be_compacted() || schedule == schedules_.end()) return;
  const auto due = due_pass(key, schedule->second, facts_of(target));
  if (!due) return;
  if (due->plan.purge_below > Offset(0)) schedule->second.purge_check().reset();
  passing_ = key;
  pass_began_ = context_.clock.steady();
  pass_ = std::make_unique<storage::CompactionPass>(
      storage::PassContext{*target.partition->log, context_.disk, options_, [this] { context_.wake(); },
                           [this](std::uint64_t bytes) { return space_.has_room_to_compact(bytes); }},
      due->plan);
}

Result<Progress> Compactor::run_slice() {
  const std::int64_t wall_ms = context_.time.now(context_.clock).count();
  for (int steps = 1;; ++steps) {
    Result<Progress> progress = pass_->step(wall_ms);
    if (progress != Progress::worked) return progress;
    last_slice_ = context_.clock.steady();
    if (steps == kMostStepsASlice) return progress;
  }
}

void Compactor::pass_failed(const Target& target, const Error& why) {
  ++context_.counters.compaction_failures;
  CompactionSchedule& schedule = schedules_.at(passing_);
  if (schedule.failure().empty())
    log_warn("{}: compaction has failed, and is tried again: {}", context_.observer.text_of(passing_.second),
             why.message);
  schedule.failed(why.message, context_.clock.steady());
  // In a cluster a sound replica takes over. A single node goes on serving the records that are sound.
  if (why.code == Errc::corrupt && target.replica->log().replicated())
    target.replica->read_failed(passing_.second, why);
  if (target.partition->log->has_suspects()) target.replica->suspect(passing_.second);
}

void Compactor::end_pass(const Target& target) {
  if (target.partition != nullptr) pass_->abandon();
  context_.counters.compaction_removed_bytes += pass_->removed_bytes();
  context_.counters.compaction_purges += pass_->purges();
  pass_.reset();
}

void Compactor::forget(RaftGroupId group) {
  if (pass_ && passing_.first == group) end_pass({});
  std::erase_if(schedules_, [group](const auto& item) { return item.first.first == group; });
}

bool Compactor::wants_checkpoint(const Replica& replica) const {
  const Garbage& garbage = replica.garbage();
  if (replica.compacted().empty() || !garbage.since) return false;
  return garbage.bytes >= options_.switch_bytes || context_.clock.steady() - *garbage.since >= options_.pause;
}

void Compactor::report(ShardReport& into) const {
  for (const auto& [key, schedule] : schedules_) {
    const auto& check = schedule.purge_check();
    const bool purge_waits = check && !check->kept && check->repeated_at - check->first_at >= kPurgePatience &&
                             context_.clock.steady() - check->needed_at < kPurgePatience;
    if (schedule.failure().empty() && !purge_waits) continue;
    ++into.failing_compactions;
    if (!schedule.failure().empty())
      into.compaction_failure = schedule.failure();
    else if (into.compaction_failure.empty())
      into.compaction_failure = context_.observer.text_of(key.second) +
                                " keeps its tombstones until no partition of its topic is damaged or unavailable";
  }
}

}  // namespace sluice::broker
