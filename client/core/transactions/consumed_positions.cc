#include "client/core/transactions/consumed_positions.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/native/groups.pb.h"
#include "protocol/native/values.h"

namespace sluice {
namespace {

Error range_error(ErrorCode code, const Inbox::Part& part, std::string_view what) {
  return make_error(code, fmt::format("'{}' partition {} {}", part.name.topic, part.name.partition, what));
}

Error stale_range(const Inbox::Part& part) REQUIRES(&Inbox::mutex) {
  return range_error(
      ErrorCode::aborted, part,
      part.lost ? "went to another member; poll again" : "is read from another position now; poll again");
}

/// Whether an abort has given these records back, and nobody has polled them since.
bool comes_next(const Inbox::Held& held) REQUIRES(&Inbox::mutex) {
  const Inbox::Part& part = *held.slice.part();
  const std::int64_t next = part.first_unpolled(part.taken);
  return !held.by_record && !part.lost && held.slice.from() <= next && next <= held.offset_of(0);
}

}  // namespace

ConsumedPositions::Range& ConsumedPositions::range_for(const MemberPtr& member, const Inbox::Slice& slice) {
  Range*& range = by_part_[slice.part().get()];
  if (range != nullptr) return *range;
  if (std::ranges::find(members_, member) == members_.end()) members_.push_back(member);
  range = &ranges_.emplace_back();
  range->member = member;
  range->pin.slice = slice;
  range->pin.slice.held_round = slice.part()->held_round;
  slice.part()->held.insert(&range->pin);
  return *range;
}

Result<void> ConsumedPositions::add(Poller::Held& held, std::size_t count) {
  if (!held.poller || held.poller->group() == nullptr || !held.poller->group()->belongs_to(core_))
    return make_error(ErrorCode::invalid_argument,
                      "consumed() needs a batch of a subscriber with a `group`, and of the writer's client");
  const MemberPtr member = held.poller->group()->shared_from_this();
  member->leave_commits_to_transactions();
  const Inbox::PartPtr& part = held.slice.part();
  const std::int64_t to = held.offset_of(count);
  const MutexLock lock(member->inbox().mutex);
  const bool is_retried = held.slice.is_stale();
  if (is_retried && (held.slice.surviving(to) != to || !comes_next(held))) return stale_range(*part);
  if (std::exchange(held.consumed, true) && !is_retried) {
    const auto own = by_part_.find(part.get());
    if (own != by_part_.end() && own->second->pin.offset_of(0) < to) return {};
    return range_error(ErrorCode::invalid_argument, *part, "has a batch that another transaction has consumed");
  }
  Range& range = range_for(member, held.slice);
  if (range.pin.slice.is_stale() || (is_retried && part->held.size() > 1)) {
    member->read_again(part, part->first_unfinished(held.offset_of(0)));
    return stale_range(*part);
  }
  if (held.offset_of(0) < range.pin.offset_of(0)) range.pin.slice = held.slice;
  if (is_retried) {
    member->read_again(part, to);
    held.slice.held_round = range.pin.slice.held_round = part->held_round;
    part->held.insert(&range.pin);
  }
  part->held.erase(&held);
  part->left_at.reset();
  range.to = std::max(range.to, to);
  range.records += count;
  return {};
}

bool ConsumedPositions::is_awaited() const {
  return std::ranges::any_of(ranges_, [](const Range& range) {
    const MutexLock lock(range.member->inbox().mutex);
    return range.pin.slice.part()->is_leaving();
  });
}

Result<std::shared_ptr<native::pb::GroupCommit>> ConsumedPositions::commit_of(const ConsumerGroupMember& member) const {
  if (member.has_left()) return make_error(ErrorCode::closed, "the subscriber has left its group");
  auto commit = member.new_commit();
  const MutexLock lock(member.inbox().mutex);
  for (const Range& range : ranges_) {
    if (range.member.get() != &member) continue;
    const Inbox::Part& part = *range.pin.slice.part();
    if (range.pin.slice.is_stale()) return stale_range(part);
    if (std::ranges::any_of(
            part.held, [&](const Inbox::Held* other) { return other != &range.pin && other->offset_of(0) < range.to; }))
      return range_error(ErrorCode::aborted, part, "has an earlier batch that is neither committed nor released");
    auto& into = *commit->add_parts();
    into.set_topic(part.name.topic);
    into.set_topic_id(native::topic_id_bytes(part.id));
    into.set_partition(part.name.partition);
    into.set_offset(range.to);
  }
  return commit;
}

void ConsumedPositions::doubt(const Error& why) {
  for (const MemberPtr& member : members_) member->join_again(why);
  give_back();
}

void ConsumedPositions::release(bool has_committed) {
  for (Range& range : ranges_) {
    const Inbox::PartPtr& part = range.pin.slice.part();
    const MutexLock lock(range.member->inbox().mutex);
    if (part->lost) continue;
    const bool is_stale = range.pin.slice.is_stale();
    // The abort of a later transaction may have gone back to this pin, while its commit was under way.
    if (has_committed && is_stale) range.member->read_again(part, range.pin.slice.surviving(range.to));
    if (!has_committed && !is_stale) range.member->read_again(part, part->first_unfinished(range.pin.offset_of(0)));
    part->held.erase(&range.pin);
    range.member->released(*part);
  }
  by_part_.clear();
  ranges_.clear();
  members_.clear();
}

}  // namespace sluice
