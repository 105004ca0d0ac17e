#include "broker/shard/reclaimer.h"

#include <algorithm>
#include <tuple>

#include "broker/group/outstanding_trims.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kReclaimedALook = 512;
constexpr Offset kBehindAllRecords{INT64_MAX};
constexpr std::uint64_t kLooksBetweenTrimChecks = 5;

/// A crash can leave files that a log removes only at its first use. That blocks, so the partitions take turns.
void remove_some_leftovers(const Replica& replica, std::uint64_t look) {
  constexpr std::size_t kLogsALook = 128;
  if (replica.stopped() || replica.held() || replica.recovering()) return;
  const std::size_t turns = replica.partitions().size() / kLogsALook + 1;
  for (const auto& [id, partition] : replica.partitions())
    if (look++ % turns == 0 && partition->log) partition->log->remove_leftovers();
}

/// No trim has explained the loss of these segments.
void report_missing_segments(Replica& replica) {
  if (replica.stopped() || replica.held() || may_have_outstanding_trims(replica.log())) return;
  for (const auto& [id, partition] : replica.partitions())
    if (partition->log && partition->log->has_suspects()) replica.suspect(id);
}
}  // namespace

void Reclaimer::look() {
  if (!context_.disk_exhausted) round_.clear();
  if (++looks_ % kLooksBetweenTrimChecks == 0) {
    find_unfinished_trims();
    for (const auto& replica : replicas_) report_missing_segments(*replica);
  }
  if (context_.disk_full())
    for (const auto& replica : replicas_) remove_some_leftovers(*replica, looks_);
  if (!ask_) return;
  if (context_.disk_exhausted && round_.empty()) begin_round();
  left_ = kReclaimedALook;
  ask_next();
}

Replica* Reclaimer::follower_of(RaftGroupId group) const {
  const auto found = std::ranges::find(replicas_, group, &Replica::group);
  if (found == replicas_.end() || group == kControllerGroup) return nullptr;
  return (*found)->stopped() || (*found)->log().leads() ? nullptr : found->get();
}

void Reclaimer::begin_round() {
  for (const auto& replica : replicas_) {
    if (follower_of(replica->group()) == nullptr) continue;
    for (const auto& [id, partition] : replica->partitions())
      if (partition->log) round_.push_back({replica->group(), id, partition->log->size_bytes()});
    for (const PartitionId& id : replica->strays()) round_.push_back({replica->group(), id, UINT64_MAX});
  }
  std::ranges::sort(round_, {}, [](const Held& held) { return std::tuple(held.bytes, held.partition); });
}

void Reclaimer::find_unfinished_trims() {
  for (const auto& replica : replicas_) {
    if (replica->held() || replica->group() == kControllerGroup) continue;
    for (const auto& [id, partition] : replica->partitions()) {
      if (!partition->log || partition->log->start_offset() <= partition->state.start_offset()) continue;
      replica->complete_trim(*partition, partition->log->start_offset());
      if (!context_.disk_exhausted) round_.push_back({replica->group(), id});
    }
  }
}

void Reclaimer::ask_next() {
  for (; !asks_ && left_ > 0 && !round_.empty(); --left_) {
    const Held held = round_.back();
    round_.pop_back();
    Replica* const replica = follower_of(held.group);
    if (replica == nullptr) continue;
    // The group may need this follower to commit the deletion.
    if (context_.observer.is_being_deleted(held.partition)) {
      drop(held, kBehindAllRecords);
      continue;
    }
    if (replica->log().leader() == NodeId()) continue;
    // A source answers only if it has applied as much. It may still lack a partition that is newer than that.
    // The own rows can't confirm a deletion, because they stand still when the journal is full.
    const Partition* const own = replica->find(held.partition);
    const bool is_own = own != nullptr;
    const Offset start = is_own && own->log ? own->log->start_offset() : Offset(0);
    asks_ = true;
    ask_(replica->log().leader(), {held.group, replica->applied_index(), held.partition, start.value, 0, 1},
         [this, alive = std::weak_ptr(alive_), held, is_own](const Result<CopyAnswer>& answer) {
           if (alive.expired()) return;
           asks_ = false;
           Replica* const still = follower_of(held.group);
           if (answer)
             drop(held, Offset(answer->bound));
           else if (answer.error().code != Errc::unknown_topic || still == nullptr)
             std::erase_if(round_, [&](const Held& other) { return other.group == held.group; });
           else if (is_own || still->find(held.partition) == nullptr)
             drop(held, kBehindAllRecords);
           ask_next();
         });
  }
}

void Reclaimer::drop(const Held& held, Offset start) {
  Replica* const replica = follower_of(held.group);
  if (replica == nullptr) return;
  context_.wake();
  // A copy owns the logs until it ends. The next round frees their files.
  for (const auto& copier : copiers_)
    if (copier && copier->group() == held.group) return copier->abandon_if_it_holds(held.partition, start);
  if (Partition* const partition = replica->find(held.partition)) {
    if (partition->log) replica->drop_records(*partition, start);
  } else if (std::ranges::count(replica->strays(), held.partition) > 0) {
    if (const auto gone = directories_.discard(held.group, held.partition); !gone)
      log_warn("the files of an unfinished copy stay: {}", gone.error().message);
  }
}

}  // namespace sluice::broker
