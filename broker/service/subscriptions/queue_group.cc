#include "broker/service/subscriptions/queue_group.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostRoom = 1U << 20;
/// The group reads and skips up to this many records that other members have. Beyond that, a new look-up costs less.
constexpr std::int64_t kMostSkipped = 1000;
/// The number of separate unclaimed ranges that a member may have.
constexpr std::size_t kMostUnclaimedRanges = 4096;
constexpr Nanos kLookAgainAfter = std::chrono::milliseconds(100);

}  // namespace

QueueGroups::Group::~Group() {
  if (open_) all_.split_bytes_ -= open_->batch.memory_bytes();
  if (!all_.context_.ended) send_notes(false);
}

std::optional<OffsetRange> QueueGroups::Group::Partition::wanted(const OffsetRange& range) const {
  if (auto part = returned.first_within(range)) return part;
  if (range.to <= end) return std::nullopt;
  return OffsetRange{std::max(range.from, end), range.to};
}

// ---- Members ----

void QueueGroups::Group::begin(Result<SubscribeResult> result, const std::vector<QueueNote>& notes) {
  std::vector<MemberKey> waiting;
  waiting.reserve(members_.size());
  for (const auto& [key, member] : members_) waiting.push_back(key);
  if (!result) {
    failed_ = result.error();
  } else {
    for (SubscribedPartition& about : result->partitions) {
      const std::uint32_t handle = about.handle;
      handles_[{about.topic_id, about.partition}] = handle;
      Partition& partition = partitions_[handle];
      partition.end = partition.reads = about.offset;
      partition.about = std::move(about);
    }
    subscription_ = std::move(result->subscription);
    learn_from_first_members(notes);
    for (const auto& [handle, partition] : partitions_) changed(handle);
  }
  for (const MemberKey& key : waiting) answer(key);
  if (!subscription_) return;
  subscription_->start(*this);
  for (const auto& [handle, partition] : partitions_) look_again(handle);
}

void QueueGroups::Group::add(const MemberKey& key, std::uint64_t id, std::vector<GroupPosition> known) {
  if (id != 0) {
    // The member comes back before its old connection was seen to end.
    const auto old = std::ranges::find_if(members_, [&](const auto& entry) { return entry.second.id == id; });
    if (old != members_.end()) remove(MemberKey(old->first), false, {});
  }
  members_[key].id = id;
  *size_ = members_.size();
  if (!subscription_) {
    known_.emplace(id, std::move(known));
    return;
  }
  cut_off_lost(known);
  const auto absent = absent_.extract(id);
  learn_late(absent.empty() ? RangesByHandle{} : absent.mapped().claimed, known);
  answer(key);
}

void QueueGroups::Group::remove(const MemberKey& key, bool by_itself, const std::vector<RecordRange>& unclaimed) {
  const auto found = members_.find(key);
  if (found == members_.end()) return;
  unrank(key, found->second);
  Member member = std::move(found->second);
  members_.erase(found);
  *size_ = members_.size();
  for (const auto& [handle, ranges] : member.unclaimed)
    for (const OffsetRange& range : ranges.all()) give_back(handle, range);
  for (const RecordRange& one : unclaimed) {
    OffsetRanges& claimed = member.claimed[one.handle];
    for (const OffsetRange& range : claimed.within(one.range)) give_back(one.handle, range);
    claimed.remove(one.range);
  }
  if (member.id != 0 && !by_itself) {
    if (absent_.size() >= kMostAbsent)
      absent_.erase(std::ranges::min_element(absent_, {}, [](const auto& one) { return one.second.since; }));
    absent_[member.id] = {all_.context_.clock.steady(), std::move(member.claimed)};
  }
  if (members_.empty()) close_open_batch();
  go_on();
}

bool QueueGroups::Group::expects_members() const {
  const SteadyTime now = all_.context_.clock.steady();
  return std::ranges::any_of(absent_, [&](const auto& one) { return now - one.second.since < kRemembered; });
}

void QueueGroups::Group::give(const MemberKey& key, const Gift& gift) {
  const auto found = members_.find(key);
  if (found == members_.end()) return;
  Member& member = found->second;
  unrank(key, member);
  member.records = std::min(member.records + gift.records, kMostCredit);
  member.bytes = std::min(member.bytes + gift.bytes, kMostCredit);
  member.on_its_way -= gift.taken;
  member.begun |= gift.begins;
  rank(key, member);
  go_on();
}

void QueueGroups::Group::claim(const MemberKey& key, const std::vector<RecordRange>& records) {
  const auto found = members_.find(key);
  if (found == members_.end()) return;
  Member& member = found->second;
  unrank(key, member);
  member.claimed.clear();
  for (const RecordRange& one : records) {
    const auto of = member.unclaimed.find(one.handle);
    if (of == member.unclaimed.end()) continue;
    for (const OffsetRange& part : of->second.within(one.range)) member.claimed[one.handle].add(part);
    changed(one.handle);
    member.unclaimed_ranges -= of->second.size();
    of->second.remove(one.range);
    member.unclaimed_ranges += of->second.size();
    if (of->second.empty()) member.unclaimed.erase(of);
  }
  rank(key, member);
  go_on();
}

void QueueGroups::Group::rank(const MemberKey& key, Member& member) {
  if (!member.begun || member.records <= 0 || member.bytes <= 0 || member.on_its_way >= kWindow) return;
  if (member.unclaimed_ranges >= kMostUnclaimedRanges) return;
  member.ranked = true;
  ranks_.insert({member.records, member.bytes, key});
}

void QueueGroups::Group::unrank(const MemberKey& key, Member& member) {
  if (std::exchange(member.ranked, false)) ranks_.erase({member.records, member.bytes, key});
}

const MemberKey* QueueGroups::Group::choose(bool returned) const {
  // A member that does not claim records expects those of each partition in order.
  const auto may = [&](const Rank& rank) { return !returned || members_.at(rank.key).id != 0; };
  const auto best = std::find_if(ranks_.rbegin(), ranks_.rend(), may);
  return best == ranks_.rend() ? nullptr : &best->key;
}

// ---- Sharing out ----

std::size_t QueueGroups::Group::room() {
  std::size_t room = 0;
  for (auto rank = ranks_.rbegin(); !open_ && rank != ranks_.rend() && room < kMostRoom; ++rank) {
    const Member& member = members_.at(rank->key);
    room += static_cast<std::size_t>(std::min(member.bytes, kWindow - member.on_its_way));
  }
  if (room == 0) blocked_ = true;
  return room;
}

void QueueGroups::Group::deliver(Delivery delivery) {
  CHECK(!ranks_.empty() && !open_ && delivery.batches.size() == 1, "a group takes batch by batch, while there is room");
  const auto header = parse_batch_header(delivery.batches.front());
  CHECK(header, "it was read before");
  const std::uint32_t handle = delivery.handle;
  Partition& partition = partitions_[handle];
  // Returned records come first. Reading is about to go back to them, and this batch will come again.
  const bool too_early = partition.end.value >= 0 && partition.reads > partition.first();
  partition.reads = header->next_offset();
  partition.about.high_watermark = delivery.high_watermark;
  if (too_early) return look_again(handle);
  const OffsetRange all{header->base_offset, header->next_offset()};
  const auto wanted = partition.wanted(all);
  if (!wanted) return look_again(handle);
  if (header->filler()) return settle(partition, all);  // members expect gaps, and a filler would cost them a claim
  std::optional<SplitBatch> split;
  if (all.from < partition.end || ranks_.rbegin()->records < header->record_count)
    split = SplitBatch::open(delivery.batches.front());
  if (!split) {
    const MemberKey* const chosen = choose(wanted->from < partition.end);
    settle(partition, all);
    if (chosen != nullptr) hand(MemberKey(*chosen), std::move(delivery), *header);
    return;
  }
  all_.split_bytes_ += split->memory_bytes();
  open_.emplace(Open{handle, all.from, delivery.high_watermark, delivery.leader_epoch, std::move(*split)});
  share_out();
  // Other groups need the memory. The rest is read again when a member can take it.
  if (open_ && all_.split_bytes_ > kMostSplitBytes) close_open_batch();
}

void QueueGroups::Group::share_out() {
  while (open_) {
    const auto found = partitions_.find(open_->handle);
    const auto wanted = found == partitions_.end()
                            ? std::nullopt
                            : found->second.wanted({open_->next, std::max(open_->next, open_->batch.end())});
    if (!wanted) return close_open_batch();
    Partition& partition = found->second;
    const bool returned = wanted->from < partition.end;
    const MemberKey* const chosen = choose(returned);
    if (chosen == nullptr && (!returned || ranks_.empty())) return;
    const MemberKey key = chosen == nullptr ? MemberKey{} : *chosen;
    auto piece = chosen == nullptr ? std::nullopt : open_->batch.cut(*wanted, members_.at(key).records);
    const Offset to = piece ? piece->range.to : wanted->to;
    settle(partition, {wanted->from, to});
    open_->next = to;
    if (!piece) continue;
    const auto header = parse_batch_header(piece->batch);
    CHECK(header, "it was just made");
    Delivery delivery;
    delivery.handle = open_->handle;
    delivery.base_offset = piece->range.from;
    delivery.high_watermark = open_->high_watermark;
    delivery.leader_epoch = open_->leader_epoch;
    delivery.bytes = piece->batch.size();
    delivery.batches.push_back(std::move(piece->batch));
    hand(key, std::move(delivery), *header);
  }
}

void QueueGroups::Group::close_open_batch() {
  if (!open_) return;
  all_.split_bytes_ -= open_->batch.memory_bytes();
  const std::uint32_t handle = open_->handle;
  open_.reset();
  if (partitions_.contains(handle)) look_again(handle);
}

void QueueGroups::Group::settle(Partition& partition, const OffsetRange& range) {
  changed(partition.about.handle);
  partition.returned.remove(range);
  partition.end = std::max(partition.end, range.to);
}

void QueueGroups::Group::hand(const MemberKey& key, Delivery delivery, const BatchHeader& header) {
  Member& member = members_.at(key);
  unrank(key, member);
  const auto bytes = static_cast<std::int64_t>(delivery.bytes);
  member.records -= header.record_count;
  member.bytes -= bytes;
  member.on_its_way += bytes;
  if (member.id != 0) {
    OffsetRanges& unclaimed = member.unclaimed[delivery.handle];
    member.unclaimed_ranges -= unclaimed.size();
    unclaimed.add({header.base_offset, header.next_offset()});
    member.unclaimed_ranges += unclaimed.size();
  }
  rank(key, member);
  delivery.generation = 0;
  if (member.deliveries.empty()) given_.push_back(key);
  Delivery* const last = member.deliveries.empty() ? nullptr : &member.deliveries.back();
  if (last != nullptr && last->handle == delivery.handle && member.next == delivery.base_offset) {
    last->high_watermark = delivery.high_watermark;
    last->leader_epoch = delivery.leader_epoch;
    last->bytes += delivery.bytes;
    last->batches.push_back(std::move(delivery.batches.front()));
  } else {
    member.deliveries.push_back(std::move(delivery));
  }
  member.next = header.next_offset();
}

void QueueGroups::Group::delivered() {
  for (const MemberKey& key : std::exchange(given_, {})) {
    const auto found = members_.find(key);
    if (found == members_.end()) continue;
    auto deliveries = std::exchange(found->second.deliveries, {});
    all_.at_member(key, [number = key.number, deliveries = std::move(deliveries)](QueueGroups& there) mutable {
      there.take(number, std::move(deliveries));
    });
  }
}

void QueueGroups::Group::go_on() {
  share_out();
  delivered();
  if (!open_ && !ranks_.empty() && std::exchange(blocked_, false) && subscription_) subscription_->room_grew();
}

// ---- Reading again ----

void QueueGroups::Group::give_back(std::uint32_t handle, const OffsetRange& range) {
  const auto found = partitions_.find(handle);
  if (found == partitions_.end()) return;
  found->second.returned.add(range);
  changed(handle);
  look_again(handle);
}

void QueueGroups::Group::look_again(std::uint32_t handle) {
  Partition& partition = partitions_.at(handle);
  const Offset first = partition.first();
  const bool soon = partition.reads <= first && first.value - partition.reads.value <= kMostSkipped;
  if (!subscription_ || partition.end.value < 0 || (soon && partition.reads.value >= 0)) return;
  if (std::exchange(partition.look_due, true)) return;
  all_.context_.defer([weak = weak_from_this(), handle] {
    if (const auto self = weak.lock()) self->seek(handle);
  });
}

void QueueGroups::Group::seek(std::uint32_t handle) {
  const auto found = partitions_.find(handle);
  if (found == partitions_.end() || !subscription_ || superseded_) return;
  Partition& partition = found->second;
  partition.look_due = false;
  partition.reads = partition.first();
  subscription_->seek({{handle, {StartAt::offset, partition.reads.value}, ++partition.generation, {}}});
}

void QueueGroups::Group::sought(std::vector<SeekResult> results) {
  for (const SeekResult& result : results) {
    const auto found = partitions_.find(result.handle);
    if (!result.error || found == partitions_.end()) continue;
    found->second.reads = Offset(-1);
    all_.context_.clock.call_after(kLookAgainAfter, [weak = weak_from_this(), handle = result.handle] {
      if (const auto self = weak.lock(); self && self->partitions_.contains(handle)) self->look_again(handle);
    });
  }
}

QueueGroups::Group::Partition* QueueGroups::Group::find(const GroupPosition& position, std::uint32_t& handle) {
  const auto known = handles_.find(position.partition);
  if (known == handles_.end()) return nullptr;
  handle = known->second;
  return &partitions_.at(handle);
}

/// After a recovery, new records have the offsets of lost ones.
void QueueGroups::Group::cut_off_lost(std::vector<GroupPosition>& known) {
  std::uint32_t handle = 0;
  for (GroupPosition& one : known) {
    const Partition* const partition = find(one, handle);
    if (partition == nullptr || one.read_in.value < 0) continue;
    for (const RecoveredEnd& end : partition->about.recovered) {
      if (one.read_in > end.epoch) continue;
      one.offset = std::min(one.offset, end.offset);
      for (OffsetRange& range : one.unclaimed) range.to = std::min(range.to, one.offset);
      std::erase_if(one.unclaimed, [](const OffsetRange& range) { return range.to <= range.from; });
    }
  }
}

void QueueGroups::Group::learn_from_first_members(const std::vector<QueueNote>& notes) {
  auto by_member = std::exchange(known_, {});
  for (auto& [id, known] : by_member) cut_off_lost(known);
  std::vector<GroupPosition> all;
  for (const auto& [id, known] : by_member) all.insert(all.end(), known.begin(), known.end());
  learn(all);
  inherit(notes);
  for (const auto& [id, known] : by_member)
    if (const auto absent = absent_.extract(id)) learn_late(absent.mapped().claimed, known);
}

/// The node has forgotten the group. It continues at the positions that its members know.
void QueueGroups::Group::learn(const std::vector<GroupPosition>& known) {
  std::uint32_t handle = 0;
  std::set<std::uint32_t> told;
  for (const GroupPosition& one : known) {
    Partition* const partition = find(one, handle);
    if (partition == nullptr) continue;
    partition->end = told.insert(handle).second ? one.offset : std::max(partition->end, one.offset);
  }
  for (const GroupPosition& one : known)
    if (Partition* const partition = find(one, handle))
      for (const OffsetRange& range : one.unclaimed) partition->returned.add(range);
}

/// A member comes back. Records of its last claim that it did not get go to others. If it knows
/// more of the group than this group has read, it knew the group before the node forgot it.
void QueueGroups::Group::learn_late(const RangesByHandle& claimed, const std::vector<GroupPosition>& known) {
  std::uint32_t handle = 0;
  for (const GroupPosition& one : known) {
    Partition* const partition = find(one, handle);
    if (partition == nullptr) continue;
    OffsetRanges unclaimed;
    for (const OffsetRange& range : one.unclaimed) unclaimed.add(range);
    if (const auto last = claimed.find(handle); last != claimed.end())
      for (const OffsetRange& range : unclaimed.all())
        for (const OffsetRange& part : last->second.within(range)) partition->returned.add(part);
    if (one.offset > partition->end && !partition->inherited) {
      for (const OffsetRange& range : unclaimed.within({partition->end, one.offset})) partition->returned.add(range);
      partition->end = one.offset;
    }
    changed(handle);
    look_again(handle);
  }
}

// ---- Events for members ----

template <class Event>
void QueueGroups::Group::tell(const Event& event) {
  delivered();  // earlier records go first
  for (const auto& [key, member] : members_) {
    all_.at_member(key, [number = key.number, event](QueueGroups& there) { there.tell(number, event); });
  }
}

void QueueGroups::Group::answer(const MemberKey& key) {
  Result<std::vector<SubscribedPartition>> told;
  if (failed_) {
    told = fail(*failed_);
  } else {
    for (auto& [handle, partition] : partitions_) {
      partition.about.offset = partition.end;
      told->push_back(partition.about);
    }
  }
  all_.at_member(key, [number = key.number, told = std::move(told)](QueueGroups& there) mutable {
    there.joined(number, std::move(told));
  });
}

void QueueGroups::Group::joined(SubscribedPartition about) {
  Partition& partition = partitions_[about.handle];
  partition.about = about;
  partition.end = partition.reads = about.offset;
  handles_[{about.topic_id, about.partition}] = about.handle;
  changed(about.handle);
  tell([about](SubscriptionSink& sink) { sink.joined(about); });
}

void QueueGroups::Group::gone(std::uint32_t handle, const Error& why) {
  if (handle == 0 && why.code == Errc::not_leader) {
    superseded_ = true;
    for (const auto& [each, partition] : partitions_) changed(each);
  }
  if (open_ && open_->handle == handle) close_open_batch();
  // The partition stays, because the next leader needs a note with the last claims. Some may still be on their way.
  if (superseded_) return tell([handle, why](SubscriptionSink& sink) { sink.gone(handle, why); });
  if (const auto found = partitions_.find(handle); found != partitions_.end()) {
    const SubscribedPartition& about = found->second.about;
    handles_.erase({about.topic_id, about.partition});
    partitions_.erase(found);
  }
  for (auto& [key, member] : members_) {
    const auto of = member.unclaimed.find(handle);
    if (of == member.unclaimed.end()) continue;
    unrank(key, member);
    member.unclaimed_ranges -= of->second.size();
    member.unclaimed.erase(of);
    rank(key, member);
  }
  tell([handle, why](SubscriptionSink& sink) { sink.gone(handle, why); });
}

void QueueGroups::Group::reset(std::uint32_t handle, Offset from, Offset to, const std::optional<Error>& why) {
  Partition& partition = partitions_[handle];
  partition.reads = to;
  if (from.value < 0) {
    // Only the subscription's position was unknown. Members may have told the group's.
    if (partition.end.value < 0) partition.end = to;
    to = partition.end;
  } else if (to < from) {  // the log ends there
    partition.end = to;
    partition.returned.remove({to, Offset(std::numeric_limits<std::int64_t>::max())});
  } else {  // the log begins there
    partition.end = std::max(partition.end, to);
    partition.returned.remove({Offset(0), to});
  }
  changed(handle);
  look_again(handle);
  tell([handle, from, to, why](SubscriptionSink& sink) { sink.reset(handle, from, to, why); });
}

}  // namespace sluice::broker
