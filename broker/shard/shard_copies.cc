// Shard, replicas that have to be copied. A move may take hours, so it has another copier than the voters that catch up.
#include <fmt/format.h>

#include <algorithm>

#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr Nanos kStuckCopyRests = std::chrono::seconds(15);

bool is_moving_to(NodeId node, const Replica& replica) {
  return replica.group() != kControllerGroup &&
         std::ranges::none_of(replica.log().members(), [node](const RaftServer& server) {
           return server.id == node && server.role == ServerRole::voter;
         });
}

}  // namespace

std::optional<CopyProgress> Shard::copy_progress(RaftGroupId group) const {
  for (const auto& copier : copiers_)
    if (copier && copier->group() == group) return copier->progress();
  return std::nullopt;
}

bool Shard::catch_up() {
  for (auto& replica : replicas_)
    if (replica->log().has_offer()) begin_copy(*replica);
  bool worked = false;
  for (auto& copier : copiers_)
    if (copier && !dead_) worked |= continue_copy(copier);
  return worked;
}

void Shard::begin_copy(Replica& replica) {
  const RaftGroupId group = replica.group();
  const bool is_empty = replica.checkpoint_index() == LogIndex();
  std::unique_ptr<Copier>& copier = copiers_[is_moving_to(options_.node, replica) ? 1 : 0];
  // Only the offer for an empty replica stays true while it waits. A leader repeats the others.
  if (is_empty && copier && !copier->is_stuck()) return;
  auto offer = replica.take_offer();
  if (!offer || draining_ || replica.stopped() || copy_progress(group) ||
      seams_.clock.steady() < copies_again_at_[group])
    return;
  if (context_.disk_exhausted && group != kControllerGroup && !Copier::has_to_shed(replica, context_)) return;
  if (!copier) {
    const LogIndex least = is_empty && !options_.copies_older_checkpoints ? invited_at_[group] : LogIndex();
    copier = std::make_unique<Copier>(replica, context_, seams_.ask, std::move(*offer), least);
  } else if (copier->is_stuck()) {
    log_warn("no node can send a copy of group {}, so other groups go first", copier->group().value);
    copies_again_at_[copier->group()] = seams_.clock.steady() + kStuckCopyRests;
    copier->abandon();
  }
}

bool Shard::continue_copy(std::unique_ptr<Copier>& copier) {
  const RaftGroupId group = copier->group();
  // The leader may have compacted the records that fill the disk, and a held replica can't swap its segments.
  if (copier->has_paused_for_long() && !replica(group)->compacted().empty()) {
    copies_again_at_[group] = seams_.clock.steady() + kStuckCopyRests;
    copier->abandon();
  }
  const bool worked = copier->step() || (copier->waits_for_checkpoint() && checkpoint(group));
  const auto outcome = copier->outcome();
  if (!outcome || dead_) return worked;
  copier.reset();
  if (outcome == Copier::Outcome::needless || leaving_.contains(group)) return true;
  const bool copied = outcome == Copier::Outcome::copied;
  ++(copied ? context_.counters.copies : context_.counters.abandoned_copies);
  const Replica::Legacy legacy = replica(group)->legacy();
  std::vector<PartitionId> with_garbage;
  for (const auto& [id, partition] : replica(group)->partitions())
    if (copied && partition->log && partition->log->has_garbage()) with_garbage.push_back(id);
  finished_checkpointer_.reset();
  if (auto opened = open(group, outcome == Copier::Outcome::abandoned ? &legacy : nullptr); !opened)
    fatal({opened.error().code, fmt::format("opening group {} again: {}", group.value, opened.error().message)});
  // The new logs would remove the old segments only at their first use, which may never come after a trim.
  for (const PartitionId& id : with_garbage)
    if (const Partition* const partition = dead_ ? nullptr : replica(group)->find(id))
      partition->log->remove_leftovers();
  return true;
}

}  // namespace sluice::broker
