// Shard, space on its disks. A write that had no space is tried again once a second. Files that nobody needs are
// deleted as soon as space gets scarce.
#include <algorithm>
#include <functional>
#include <vector>

#include "broker/shard/shard.h"

namespace sluice::broker {
namespace {

/// Deleted records stay on the disk for so long at most, and up to so many bytes.
constexpr Nanos kLongestGarbage = std::chrono::minutes(1);
constexpr Nanos kLongestScarceGarbage = std::chrono::seconds(1);
constexpr std::uint64_t kMostGarbage = 1U << 30;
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
  if (checkpoint_refused_ && !checkpointer_) repeat_checkpoint();
}

/// The group that frees most space goes first. A checkpoint gets some of the reserve if it frees more than it takes, or
/// if the journal needs it.
void Shard::repeat_checkpoint() {
  const auto cost_of = [](const Replica& one) {
    return one.unspilled_bytes() + one.checkpoint_bytes() + 4 * storage::kDiskBlock;
  };
  std::vector<Replica*> freeing;
  for (const auto& one : replicas_)
    if (!one->stopped() && one->wants_checkpoint() && one->garbage().bytes > 0) freeing.push_back(one.get());
  std::ranges::sort(freeing, std::greater{}, [](const Replica* one) { return one->garbage().bytes; });
  const std::uint64_t free = space_.space().value_or(storage::DiskSpace()).free_bytes;
  const auto lack_of = [&](const Replica& one) { return std::max(cost_of(one), free + 1) - free; };
  for (Replica* const one : freeing) {
    const bool is_worth_it = one->garbage().bytes > cost_of(*one);
    if (is_worth_it && space_.release(lack_of(*one), SpaceGuard::Use::freeing) && checkpoint(one->group())) return;
    one->remove_deleted_now();
    if (is_worth_it && free >= cost_of(*one) && checkpoint(one->group())) return;
  }
  if (const auto usage = journal_->usage(); usage.used_bytes * 2 >= usage.capacity_bytes)
    for (const RaftGroupId group : usage.oldest_pinned_by)
      if (const Replica* const one = replica(group); one != nullptr && checkpoint(group)) {
        space_.release(lack_of(*one), SpaceGuard::Use::upkeep);
        return;
      }
  if (!checkpoint(*checkpoint_refused_)) checkpoint_refused_.reset();
}

/// The files of deleted records can go after a checkpoint, which a busy group takes seldom.
bool Shard::wants_room_back(const Garbage& garbage) const {
  if (!garbage.since) return false;
  const Nanos age = seams_.clock.steady() - *garbage.since;
  return space_.full() || garbage.bytes >= kMostGarbage ||
         age >= (space_.scarce() ? kLongestScarceGarbage : kLongestGarbage);
}

std::uint64_t Shard::largest_checkpoint() const {
  std::uint64_t largest = 0;
  for (const auto& replica : replicas_) largest = std::max(largest, replica->checkpoint_bytes());
  return largest;
}

}  // namespace sluice::broker
