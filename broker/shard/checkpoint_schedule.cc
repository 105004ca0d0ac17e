#include "broker/shard/checkpoint_schedule.h"

#include <algorithm>
#include <functional>

#include "broker/shard/compactor.h"

namespace sluice::broker {
namespace {

/// Deleted records stay on the disk for so long at most, and up to so many bytes.
constexpr Nanos kLongestGarbage = std::chrono::minutes(1);
constexpr Nanos kLongestScarceGarbage = std::chrono::seconds(1);
constexpr std::uint64_t kMostGarbage = 1U << 30;
constexpr Nanos kCarryAfter = std::chrono::seconds(1);

/// The replica whose urgent garbage has waited longest for a checkpoint.
const Replica* most_urgent(const std::vector<std::unique_ptr<Replica>>& replicas) {
  const Replica* first = nullptr;
  for (const auto& one : replicas)
    if (one->garbage().urgent && !one->stopped() && !one->held() && !one->recovering() &&
        (first == nullptr || one->garbage().since < first->garbage().since))
      first = one.get();
  return first;
}

/// An empty replica copies no checkpoint from before its invitation.
bool owes_checkpoint_to_standby(const Replica& replica) {
  const GroupLog& log = replica.log();
  return log.leads() && replica.checkpoint_index() < log.configuration_index() &&
         std::ranges::any_of(
             log.members(),
             [&](const RaftServer& server) {
               return server.role != ServerRole::voter &&
                      log.acknowledged_by(server.id).value_or(LogIndex()) == LogIndex();
             });
}

}  // namespace

bool CheckpointSchedule::begin(RaftGroupId group) {
  Replica* const replica = site_.replica(group);
  if (under_way() || site_.dead || replica == nullptr || replica->stopped() || !replica->wants_checkpoint())
    return false;
  if (site_.context.clock.steady() < not_before_) return false;
  if (replica->is_marking_before(RoundMark::Stage::applied) && !site_.draining) {
    const auto usage = site_.context.journal.usage();
    if (usage.used_bytes * 8 < usage.capacity_bytes * 5) return false;
  }
  start(*replica);
  return true;
}

void CheckpointSchedule::start(Replica& replica) {
  running_[replica.group()] = std::make_unique<Checkpointer>(
      replica, site_.context, site_.options.checkpoint_logs_at_once,
      [this, group = replica.group()](Result<void> result) { end(group, std::move(result)); });
  site_.context.wake();
}

void CheckpointSchedule::end(RaftGroupId group, Result<void> result) {
  finished_.push_back(std::move(running_.extract(group).mapped()));
  refused_.reset();
  if (result) ++site_.context.counters.checkpoints;
  if (!result && result.error().code == Errc::no_space) {
    ++site_.context.counters.checkpoints_without_space;
    site_.space.write_refused(result.error().message);
    refused_ = group;
    not_before_ = next_try_;
  } else if (!result) {
    fatal_(result.error());
  }
  site_.context.wake();
}

bool CheckpointSchedule::step() {
  bool worked = carries_ && !site_.dead && continue_carry();
  if (const Replica* const urgent = most_urgent(site_.replicas)) begin(urgent->group());
  for (const auto& replica : site_.replicas)
    if (replica->is_mark_at(RoundMark::Stage::applied) && !site_.dead && !under_way(replica->group())) start(*replica);
  for (auto next = running_.begin(); next != running_.end() && !site_.dead;) worked |= next++->second->step();
  if (!site_.dead && !under_way() && quiet_due_) worked |= quiet_due_ = begin_quiet();
  return worked;
}

void CheckpointSchedule::begin_due(bool paced) {
  const auto begins_or_waits = [&](const Replica* replica) {
    if (replica == nullptr || replica->stopped() || !replica->wants_checkpoint()) return false;
    return (paced && !site_.space.scarce() &&
            spill_pace_.delays_checkpoint(replica->group(), replica->unspilled_bytes())) ||
           begin(replica->group());
  };
  const auto usage = site_.context.journal.usage();
  if (usage.used_bytes * 2 >= usage.capacity_bytes)
    for (const RaftGroupId group : usage.oldest_pinned_by) {
      if (begins_or_waits(site_.replica(group))) return;
      carry_if_stalled(site_.replica(group));
    }
  for (auto& replica : site_.replicas)
    if ((replica->entries_since_checkpoint() >= site_.options.checkpoint_entries ||
         owes_checkpoint_to_standby(*replica)) &&
        begins_or_waits(replica.get()))
      return;
  for (auto& replica : site_.replicas)
    if ((wants_room_back(replica->garbage()) || compactor_.wants_checkpoint(*replica)) &&
        begins_or_waits(replica.get()))
      return;
  spill_pace_.forget_checkpoint();
}

void CheckpointSchedule::carry_if_stalled(const Replica* replica) {
  ReplicaContext& context = site_.context;
  if (replica == nullptr || replica->stopped() || !replica->log().replicated() || replica->log().has_committed() ||
      replica->checkpoint_index() != replica->applied_index() || site_.draining || context.disk_exhausted)
    return;
  const Quiet& quiet = quiet_[replica->group()];
  if (quiet.applied == replica->applied_index() && context.clock.steady() - quiet.since >= kCarryAfter &&
      context.observer.allows_carrying())
    carries_ |= context.journal.begin_carry(replica->group());
}

bool CheckpointSchedule::continue_carry() {
  storage::Journal& journal = site_.context.journal;
  const auto group = journal.carried_group();
  carries_ = group.has_value();
  const Replica* const replica = group ? site_.replica(*group) : nullptr;
  if (replica == nullptr || replica->stopped() || site_.draining) journal.end_carry();
  return journal.continue_carry();
}

/// The files of deleted records can go after a checkpoint, which a busy group takes seldom.
bool CheckpointSchedule::wants_room_back(const Garbage& garbage) const {
  if (!garbage.since) return false;
  const Nanos age = site_.context.clock.steady() - *garbage.since;
  return site_.space.full() || garbage.bytes >= kMostGarbage ||
         age >= (site_.space.scarce() ? kLongestScarceGarbage : kLongestGarbage);
}

bool CheckpointSchedule::look(SteadyTime now) {
  bool all_quiet = true;
  for (const auto& replica : site_.replicas) {
    if (site_.space.scarce()) replica->release_marked_files();
    Quiet& quiet = quiet_[replica->group()];
    if (quiet.applied != replica->applied_index()) quiet = {replica->applied_index(), now};
    all_quiet &= now - quiet.since >= site_.options.idle_checkpoint && !replica->wants_checkpoint();
  }
  quiet_due_ = true;
  return all_quiet;
}

/// Starts a checkpoint of a group that has been quiet for long and has something new; false: there is none.
bool CheckpointSchedule::begin_quiet() {
  const SteadyTime now = site_.context.clock.steady();
  return std::ranges::any_of(site_.replicas, [&](const auto& replica) {
    const Quiet& quiet = quiet_[replica->group()];
    return now - quiet.since >= site_.options.idle_checkpoint && quiet.applied == replica->applied_index() &&
           begin(replica->group());
  });
}

void CheckpointSchedule::try_again(SteadyTime next_try) {
  next_try_ = next_try;
  if (refused_ && !under_way()) repeat_refused();
}

/// The group that frees most space goes first. A checkpoint gets some of the reserve if it frees more than it takes, or
/// if the journal needs it.
void CheckpointSchedule::repeat_refused() {
  const auto cost_of = [](const Replica& one) {
    return one.unspilled_bytes() + one.checkpoint_bytes() + 4 * storage::kDiskBlock;
  };
  std::vector<Replica*> freeing;
  for (const auto& one : site_.replicas)
    if (!one->stopped() && one->wants_checkpoint() && one->garbage().bytes > 0) freeing.push_back(one.get());
  std::ranges::sort(freeing, std::greater{}, [](const Replica* one) { return one->garbage().bytes; });
  const std::uint64_t free = site_.space.space().value_or(storage::DiskSpace()).free_bytes;
  const auto lack_of = [&](const Replica& one) { return std::max(cost_of(one), free + 1) - free; };
  for (Replica* const one : freeing) {
    const bool is_worth_it = one->garbage().bytes > cost_of(*one);
    if (is_worth_it && site_.space.release(lack_of(*one), SpaceGuard::Use::freeing) && begin(one->group())) return;
    one->remove_deleted_now();
    if (is_worth_it && free >= cost_of(*one) && begin(one->group())) return;
  }
  if (const auto usage = site_.context.journal.usage(); usage.used_bytes * 2 >= usage.capacity_bytes)
    for (const RaftGroupId group : usage.oldest_pinned_by)
      if (const Replica* const one = site_.replica(group); one != nullptr && begin(group)) {
        site_.space.release(lack_of(*one), SpaceGuard::Use::upkeep);
        return;
      }
  if (!begin(*refused_)) refused_.reset();
}

}  // namespace sluice::broker
