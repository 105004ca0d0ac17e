#include "broker/peer/entry_queue.h"

#include <algorithm>
#include <utility>

namespace sluice::broker {

void EntryQueue::add(RaftGroupId group, const RaftMessage& append) {
  Range& range = ranges_[group];
  const LogIndex previous = append.prev_index;
  if (append.term < range.term) return;
  const bool continues =
      append.term == range.term && previous <= range.wanted && previous >= (range.refused ? range.wanted : range.first);
  if (!continues) range = {append.term, previous, previous, previous, {}, false, range.due};
  if (std::exchange(range.refused, false)) range.first = previous;
  range.wanted = std::max(range.wanted, previous.plus(append.entry_count));
  range.commit = std::max(range.commit, append.leader_commit);
  if (!std::exchange(range.due, true)) turns_.push_back(group);
}

void EntryQueue::refused(RaftGroupId group) {
  if (const auto range = ranges_.find(group); range != ranges_.end()) range->second.refused = true;
}

std::optional<GroupMessage> EntryQueue::next() const {
  if (turns_.empty()) return std::nullopt;
  const Range& range = ranges_.at(turns_.front());
  GroupMessage next{turns_.front(), {}};
  next.message.term = range.term;
  next.message.prev_index = range.sent;
  next.message.entry_count = static_cast<std::uint32_t>(range.wanted.value - range.sent.value);
  next.message.leader_commit = range.commit;
  return next;
}

EntryQueue::Range* EntryQueue::take_turn(RaftGroupId group, const RaftMessage& append) {
  CHECK(!turns_.empty() && turns_.front() == group);
  Range& range = ranges_.at(group);
  if (range.term != append.term || range.sent != append.prev_index) return nullptr;
  turns_.pop_front();
  range.due = false;
  return &range;
}

bool EntryQueue::sent(RaftGroupId group, const RaftMessage& append) {
  Range* const range = take_turn(group, append);
  if (range == nullptr) return false;
  range->sent = range->sent.plus(append.entry_count);
  range->wanted = std::max(range->wanted, range->sent);
  range->due = range->sent < range->wanted;
  if (range->due) turns_.push_back(group);
  return true;
}

void EntryQueue::drop(RaftGroupId group, const RaftMessage& append) {
  if (take_turn(group, append) != nullptr) ranges_.erase(group);
}

}  // namespace sluice::broker
