// Shard, behind the path of a record: spills and checkpoints begin when memory or the journal fills.
#include <algorithm>
#include <utility>

#include "broker/shard/compactor.h"
#include "broker/shard/shard.h"
#include "broker/shard/spill_bound.h"

namespace sluice::broker {
namespace {

constexpr Nanos kPressureEvery = std::chrono::milliseconds(20);
constexpr Nanos kStartsWithin = std::chrono::seconds(2);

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

/// Returns whether the spills can afford to keep to SpillPace.
bool Shard::bound_spills(bool behind) {
  const std::size_t journal_bytes = journal_->options().flushes_in_flight * journal_->recent_flush_bytes();
  const bool hurried = behind || append_room_ * 3 <= journal_->capacity_bytes();
  // A client in lockstep waits for each write of a spill, whatever its size. So few large writes delay it less often.
  const bool yields = context_.journal_is_shared() && !journal_->lockstep().holds();
  storage::bound_spills(*context_.files, yields ? spill_bound(journal_bytes, hurried) : kMostSpilledAtOnce);
  return yields && !hurried && !draining_;
}

/// The group whose checkpoint waits for steps, or else the group with the oldest batch.
Replica* Shard::next_to_spill(bool for_memory) {
  Replica* oldest = nullptr;
  std::int64_t oldest_ms = 0;
  for (auto& replica : replicas_) {
    const auto since_ms = replica->oldest_to_spill_ms();
    if (!since_ms) continue;
    if (replica->group() == spill_pace_.owed_group()) return replica.get();
    if (oldest != nullptr && oldest_ms <= *since_ms) continue;
    oldest = replica.get();
    oldest_ms = *since_ms;
  }
  return for_memory ? oldest : nullptr;
}

void Shard::spill_step(std::size_t excess_bytes) {
  if (excess_bytes == 0 && !spill_pace_.owed_group()) return;
  const storage::LogStats logs = storage::log_stats(*context_.files);
  if (logs.spilling_bytes > 0) return;
  for (std::size_t begun = 0; begun < logs.spilling_bound_bytes;) {
    Replica* const replica = next_to_spill(begun < excess_bytes);
    if (replica == nullptr) return;
    const std::size_t bytes = std::min(replica->spill_oldest(), logs.spilling_bound_bytes);
    spill_pace_.spilled(replica->group(), bytes);
    begun += bytes;
  }
}

void Shard::relieve_pressure() {
  std::size_t unspilled = 0;
  bool recovering = false, catching_up = false;
  bool starved =
      false;  // requests wait for the journal: logs' memory keeps its flush buffers, or its capacity is in use
  for (const auto& replica : replicas_) {
    unspilled += replica->unspilled_bytes();
    starved |= replica->take_starved();
    recovering |= replica->recovering();
    catching_up |= replica->catching_up();
  }
  // A start, and who waited for it, would wait until all that the journal held is spilled: that comes when there is no
  // memory, or later. Not so on a full disk, which may have no room for it later.
  const SteadyTime now = seams_.clock.steady();
  const bool serving_first = !space_.full() && (catching_up || now - started_at_ < kStartsWithin);
  if (!serving_first)
    put_off_ = 0;
  else if (std::exchange(recovering_, recovering))
    put_off_ = unspilled;
  const bool urgent = starved || (put_off_ > 0 && context_.many_unspilled());
  const bool paced = bound_spills(urgent || unspilled > options_.spill_bytes + options_.spill_bytes / 2);
  const std::size_t excess = unspilled - std::min(unspilled, options_.spill_bytes + put_off_);
  if (spill_pace_.allows_step(journal_->stats().flushes) && paced) spill_step(excess);
  if (urgent || (excess > 0 && !paced))
    for (auto& replica : replicas_)
      if (replica->unspilled_bytes() > 0) replica->spill(urgent);
  if (starved)
    for (auto& replica : replicas_) replica->drop_kept_entries();
  if (starved && storage::log_stats(*context_.files).tail_bytes > 0) {
    storage::drop_tails(*context_.files);
    seams_.wake();
  }

  if (starved && seams_.starved && now - starved_told_ >= kPressureEvery) {
    starved_told_ = now;
    seams_.starved();
  }
  if (now - space_checked_ >= kPressureEvery) {  // a fast producer fills in a second what is to be kept free
    space_checked_ = now;
    check_space(unspilled);
  }
  // While the journal is nearly full one checkpoint follows the other: when appends wait, nothing else may bring a
  // turn.
  const bool nearly_full = append_room_ * 4 <= journal_->capacity_bytes();
  if (checkpointer_ || now < pressure_checked_ || (!nearly_full && now - pressure_checked_ < kPressureEvery)) return;
  // The journal that a start finds is as full as checkpoints let it get.
  if (serving_first && (recovering || (put_off_ > 0 && !nearly_full))) return;
  pressure_checked_ = now;
  begin_due_checkpoint(paced);
}

void Shard::begin_due_checkpoint(bool paced) {
  const auto begins_or_waits = [&](const Replica* replica) {
    if (replica == nullptr || replica->stopped() || !replica->wants_checkpoint()) return false;
    return (paced && !space_.scarce() && spill_pace_.delays_checkpoint(replica->group(), replica->unspilled_bytes())) ||
           checkpoint(replica->group());
  };
  const auto usage = journal_->usage();
  if (usage.used_bytes * 2 >= usage.capacity_bytes)
    for (const RaftGroupId group : usage.oldest_pinned_by)
      if (begins_or_waits(replica(group))) return;
  for (auto& replica : replicas_)
    if ((replica->entries_since_checkpoint() >= options_.checkpoint_entries || owes_checkpoint_to_standby(*replica)) &&
        begins_or_waits(replica.get()))
      return;
  for (auto& replica : replicas_)
    if ((wants_room_back(replica->garbage()) || compactor_->wants_checkpoint(*replica)) &&
        begins_or_waits(replica.get()))
      return;
  spill_pace_.forget_checkpoint();
}

bool Shard::checkpoint(RaftGroupId group) {
  Replica* const replica = this->replica(group);
  if (checkpointer_ || dead_ || replica == nullptr || replica->stopped() || !replica->wants_checkpoint()) return false;
  if (seams_.clock.steady() < next_checkpoint_) return false;
  checkpointer_ = std::make_unique<Checkpointer>(*replica, context_, options_.checkpoint_logs_at_once,
                                                 [this](Result<void> result) { checkpoint_done(std::move(result)); });
  seams_.wake();
  return true;
}

void Shard::checkpoint_done(Result<void> result) {
  finished_checkpointer_ = std::move(checkpointer_);
  checkpoint_refused_.reset();
  if (result) ++context_.counters.checkpoints;
  if (!result && result.error().code == Errc::no_space) {
    ++context_.counters.checkpoints_without_space;
    space_.write_refused(result.error().message);
    checkpoint_refused_ = finished_checkpointer_->group();
    next_checkpoint_ = try_again_at_;
  } else if (!result) {
    fatal(result.error());
  }
  seams_.wake();
}

}  // namespace sluice::broker
