// A queue group in a cluster: it sends notes for the next leader, and continues from those of the last (queue_notes.h).
#include <utility>

#include "broker/core/stored_values.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/subscriptions/queue_group.h"

namespace sluice::broker {
namespace {

constexpr Nanos kNotesWaitFor = std::chrono::milliseconds(10);
/// A node that has started again has no notes.
constexpr Nanos kRenewNotesEvery = std::chrono::seconds(1);
constexpr int kMostNotesAtOnce = 500;

}  // namespace

void QueueGroups::Group::changed(std::uint32_t handle) {
  if (!sends_notes()) return;
  if (!renews_) renew_notes();
  if (unnoted_.empty())
    all_.context_.clock.call_after(kNotesWaitFor, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->send_notes(false);
    });
  unnoted_.insert(handle);
}

void QueueGroups::Group::renew_notes() {
  renews_ = true;
  if (!members_.empty())
    for (const auto& [handle, partition] : partitions_) changed(handle);
  all_.context_.clock.call_after(kRenewNotesEvery, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->renew_notes();
  });
}

void QueueGroups::Group::end_notes() {
  if (superseded_) return;
  for (const auto& [handle, partition] : partitions_) changed(handle);
  send_notes(true);
}

void QueueGroups::Group::fill_note(std::uint32_t handle, const Partition& partition, QueueNote& note) const {
  OffsetRanges unclaimed = partition.returned;
  const auto add_claim = [&](std::uint64_t id, const RangesByHandle& claimed) {
    const auto ranges = claimed.find(handle);
    if (ranges == claimed.end() || ranges->second.empty()) return;
    auto& claim = *note.add_claims();
    claim.set_member(id);
    store_ranges(ranges->second, *claim.mutable_ranges());
  };
  for (const auto& [key, member] : members_) {
    if (const auto own = member.unclaimed.find(handle); own != member.unclaimed.end())
      for (const OffsetRange& range : own->second.all()) unclaimed.add(range);
    add_claim(member.id, member.claimed);
  }
  for (const auto& [id, absent] : absent_) add_claim(id, absent.claimed);
  note.set_offset(partition.end.value);
  store_ranges(unclaimed, *note.mutable_unclaimed());
}

void QueueGroups::Group::send_notes(bool has_ended) {
  ServiceContext& context = all_.context_;
  for (auto due = std::exchange(unnoted_, {}); !due.empty();) {
    pb::Question question;
    auto& notes = *question.mutable_queue_notes();
    notes.set_group(lineage_);
    notes.set_born(born_.count());
    notes.set_sent(context.clock.steady().count());
    while (!due.empty() && notes.notes_size() < kMostNotesAtOnce) {
      const auto found = partitions_.find(due.extract(due.begin()).value());
      if (found == partitions_.end()) continue;
      const SubscribedPartition& about = found->second.about;
      QueueNote& note = *notes.add_notes();
      note.set_topic_id(store_topic_id(about.topic_id));
      note.set_partition(about.partition.value);
      note.set_leader_epoch(about.leader_epoch.value);
      has_ended ? note.set_offset(-1) : fill_note(found->first, found->second, note);
    }
    tell_all_nodes(context, question);
    context.post_to<QueueNotes>(context.shard_of(kControllerGroup), [question = std::move(question)](QueueNotes& own) {
      own.take(question.queue_notes());
    });
  }
}

/// A note knows more than the members: it has the records that were on their way, and those of members that have left.
void QueueGroups::Group::inherit(const std::vector<QueueNote>& notes) {
  for (const QueueNote& note : notes) {
    const auto handle =
        handles_.find({load_topic_id(note.topic_id()).value_or(TopicId()), PartitionIndex(note.partition())});
    if (handle == handles_.end()) continue;
    Partition& partition = partitions_.at(handle->second);
    partition.inherited = true;
    partition.end = Offset(note.offset());
    partition.returned = load_ranges(note.unclaimed());
    for (const auto& claim : note.claims()) {
      if (absent_.size() >= kMostAbsent && !absent_.contains(claim.member())) continue;
      // Its time is long ago, so the group does not wait for a member that it has never seen.
      Absent& absent = absent_.try_emplace(claim.member(), Absent{born_ - kRemembered, {}}).first->second;
      absent.claimed[handle->second] = load_ranges(claim.ranges());
    }
  }
}

}  // namespace sluice::broker
