// Shard, behind the path of a record: spills and checkpoints begin when memory, the journal or a disk fills. A write that
// had no space is tried again once a second.
#include <algorithm>
#include <utility>

#include "broker/shard/checkpoint_schedule.h"
#include "broker/shard/shard.h"
#include "broker/shard/spill_bound.h"

namespace sluice::broker {
namespace {

constexpr Nanos kPressureEvery = std::chrono::milliseconds(20);
constexpr Nanos kStartsWithin = std::chrono::seconds(2);

/// For room on a full disk.
constexpr Nanos kProducersWait = std::chrono::seconds(5);
constexpr Nanos kReleaseEvery = std::chrono::milliseconds(250);

/// Whether a deletion or a trim needs this follower, which lacks only entries that are not committed.
bool delays_deletion(const Replica& replica, const ApplyObserver& observer) {
  const GroupLog& log = replica.log();
  if (replica.stopped() || replica.held() || log.leads() || log.leader() == NodeId() || log.is_behind() ||
      log.voters_room() == VotersRoom::enough)
    return false;
  return std::any_of(replica.partitions().begin(), replica.partitions().end(), [&](const auto& item) {
    const Partition& partition = *item.second;
    return observer.is_being_deleted(item.first) ||
           (partition.log && partition.log->start_offset() > partition.state.start_offset());
  });
}

}  // namespace

/// Returns whether the spills can afford to keep to SpillPace.
bool Shard::bound_spills(bool behind) {
  const std::size_t journal_bytes = journal_->options().flushes_in_flight * journal_->recent_flush_bytes();
  const bool hurried = behind || append_room_ * 3 <= journal_->capacity_bytes();
  // A client in lockstep waits for each write of a spill, whatever its size. So few large writes delay it less often.
  const bool yields = context_.journal_is_shared() && !journal_->lockstep().holds();
  const bool in_bulk = hurried || journal_->congestion().holds();  // a rented disk counts its operations
  storage::bound_spills(*context_.files, yields ? spill_bound(journal_bytes, in_bulk) : kMostSpilledAtOnce);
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
    const std::uint64_t written = journal_->stats().bytes + storage::log_stats(*context_.files).run_bytes;
    *seams_.written += written - std::exchange(counted_writes_, written);
  }
  // While the journal is nearly full one checkpoint follows the other: when appends wait, nothing else may bring a
  // turn.
  const bool nearly_full = append_room_ * 4 <= journal_->capacity_bytes();
  if (checkpoints_->under_way() || now < pressure_checked_ ||
      (!nearly_full && now - pressure_checked_ < kPressureEvery))
    return;
  // The journal that a start finds is as full as checkpoints let it get.
  if (serving_first && (recovering || (put_off_ > 0 && !nearly_full))) return;
  pressure_checked_ = now;
  checkpoints_->begin_due(paced);
}

void Shard::check_space(std::size_t unspilled_bytes) {
  SpaceGuard& journal_disk = journal_disk_ ? *journal_disk_ : space_;
  if (journal_->waits_for_space()) journal_disk.write_refused(journal_->space_error());
  space_.check(unspilled_bytes, largest_checkpoint());
  if (journal_disk_) journal_disk_->check(0, 0);
  journal_->set_small(journal_disk.scarce());
  const SteadyTime now = seams_.clock.steady();
  context_.disk_exhausted = space_.exhausted() || journal_disk.exhausted();
  context_.reserve_spent = space_.spent();
  context_.reserve_nearly_gone = space_.nearly_gone();
  if (context_.reserve_nearly_gone)
    for (const auto& one : replicas_) one->set_delays_deletion(delays_deletion(*one, context_.observer));
  if (journal_->waits_for_space() && !journal_disk_ && now >= next_release_) {
    next_release_ = now + kReleaseEvery;
    // If all groups go on without this node, it keeps enough to free its disk later.
    const bool is_needed = std::ranges::any_of(replicas_, [](const auto& one) {
      return one->log().leads() || one->log().voters_room() != VotersRoom::enough;
    });
    if (space_.release(storage::kDiskBlock, is_needed ? SpaceGuard::Use::journal : SpaceGuard::Use::following))
      journal_->retry();
  }
  if (now < try_again_at_) return;
  try_again_at_ = now + SpaceGuard::kRetryAfter;
  try_again();
}

void Shard::try_again() {
  const SteadyTime now = seams_.clock.steady();
  if (!disk_full())
    full_since_.reset();
  else if (!full_since_)
    full_since_ = now;
  // Waiting producers get an error then. The write may still succeed later; their retries find it.
  if (full_since_ && now - *full_since_ >= kProducersWait)
    for (auto& replica : replicas_) replica->answer_unwritten(disk_full_error(), journal_->waits_for_space());
  journal_->waits_for_space() ? journal_->retry() : journal_->maintain();
  checkpoints_->try_again(try_again_at_);
}

std::uint64_t Shard::largest_checkpoint() const {
  std::uint64_t largest = 0;
  for (const auto& replica : replicas_) largest = std::max(largest, replica->checkpoint_bytes());
  return largest;
}

}  // namespace sluice::broker
