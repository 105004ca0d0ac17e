#include "storage/journal/journal_index.h"

#include <algorithm>

namespace sluice::storage {

void JournalIndex::put(RaftGroupId id, LogIndex index, const JournalPosition& position, std::uint64_t sequence) {
  Group& group = groups_[id];
  end_carry_of(id);
  const std::uint64_t end = group.first.value + group.places.size();
  if (!group.places.empty() && index.value != end) {
    const bool within = index >= group.first && index.value < end;
    const std::size_t keep = within ? static_cast<std::size_t>(index.value - group.first.value) : 0;
    replaced_.push_back({group.places[keep].file, sequence, id});
    group.places.resize(keep);
  }
  if (group.places.empty()) group.first = index;
  group.places.push_back(position);
}

bool JournalIndex::follows(RaftGroupId id, LogIndex index) const {
  const auto found = groups_.find(id);
  if (found == groups_.end() || found->second.places.empty()) return true;
  return index.value <= found->second.first.value + found->second.places.size();
}

void JournalIndex::set_flush_bytes(RaftGroupId id, LogIndex index, std::uint64_t file, std::uint64_t offset,
                                   std::uint32_t bytes) {
  const auto found = groups_.find(id);
  if (found == groups_.end()) return;
  Group& group = found->second;
  if (index < group.first || index.value - group.first.value >= group.places.size()) return;
  const auto set_in = [&, nth = static_cast<std::size_t>(index.value - group.first.value)](auto& places) {
    if (nth < places.size() && places[nth].file == file && places[nth].offset == offset)
      places[nth].flush_bytes = bytes;
  };
  set_in(group.places);
  if (carry_ && carry_->group == id) set_in(carry_->places);
}

std::optional<JournalPosition> JournalIndex::find(RaftGroupId id, LogIndex index) const {
  const auto found = groups_.find(id);
  if (found == groups_.end()) return std::nullopt;
  const Group& group = found->second;
  if (index <= group.released && group.released.value - index.value < group.readable.size())
    return group.readable[group.readable.size() - 1 - (group.released.value - index.value)];
  if (index < group.first || index.value - group.first.value >= group.places.size()) return std::nullopt;
  return group.places[static_cast<std::size_t>(index.value - group.first.value)];
}

void JournalIndex::put_vote(const JournalVote& vote) {
  Group& group = groups_[vote.group];
  group.term = vote.term;
  group.vote = vote.vote;
}

bool JournalIndex::merge_vote(const JournalVote& vote) {
  if (vote.term.value == 0 && vote.vote.value == 0) return false;
  Group& group = groups_[vote.group];
  const bool news =
      vote.term > group.term || (vote.term == group.term && group.vote.value == 0 && vote.vote.value != 0);
  if (news) put_vote(vote);
  return news;
}

JournalVote JournalIndex::vote_of(RaftGroupId id) const {
  const auto found = groups_.find(id);
  return found == groups_.end() ? JournalVote{id, {}, {}} : JournalVote{id, found->second.term, found->second.vote};
}

void JournalIndex::covered(RaftGroupId id, LogIndex index) {
  Group& group = groups_[id];
  group.covered = std::max(group.covered, index);
}

void JournalIndex::release(RaftGroupId id, LogIndex index, std::size_t readable, std::uint64_t oldest_file) {
  Group& group = groups_[id];
  if (index <= group.released) return;
  end_carry_of(id);
  std::vector<JournalPosition>& kept = group.readable;
  if (group.first != group.released.next()) kept.clear();
  group.released = index;
  while (!group.places.empty() && group.first <= index) {
    if (index.value - group.first.value < readable) kept.push_back(group.places.front());
    group.places.pop_front();
    group.first = group.first.next();
  }
  if (group.first != index.next()) readable = 0;  // the last of them is not in the journal
  const auto wanted = kept.end() - static_cast<std::ptrdiff_t>(std::min(readable, kept.size()));
  kept.erase(kept.begin(), std::ranges::lower_bound(wanted, kept.end(), oldest_file, {}, &JournalPosition::file));
}

void JournalIndex::restart(RaftGroupId group) {
  const JournalVote vote = vote_of(group);
  forget(group);
  put_vote(vote);
}

void JournalIndex::forget(RaftGroupId group) {
  end_carry_of(group);
  groups_.erase(group);
  std::erase_if(replaced_, [&](const Replaced& pin) { return pin.group == group; });
}

void JournalIndex::durable(std::uint64_t sequence) {
  if (carry_ && carry_->sequence <= sequence && !next_to_carry()) {
    groups_[carry_->group].places = std::move(carry_->places);
    end_carry();
  }
  if (replaced_.empty()) return;
  std::erase_if(replaced_, [&](const Replaced& pin) { return pin.until_sequence <= sequence; });
}

bool JournalIndex::begin_carry(RaftGroupId id, std::uint64_t file) {
  const auto found = groups_.find(id);
  if (found == groups_.end() || found->second.places.empty() || found->second.places.front().file >= file) return false;
  carry_ = Carry{id, {}, 0};
  return true;
}

std::optional<JournalIndex::ToCarry> JournalIndex::next_to_carry() const {
  if (!carry_) return std::nullopt;
  const auto& places = groups_.at(carry_->group).places;
  const std::size_t nth = carry_->places.size();
  return nth < places.size() ? std::optional(ToCarry{places[nth], nth + 1 == places.size()}) : std::nullopt;
}

void JournalIndex::put_carried(const JournalPosition& position, std::uint64_t sequence) {
  Carry& carry = carry_.value();
  carry.places.push_back(position);
  carry.sequence = sequence;
}

std::uint64_t JournalIndex::oldest_file() const {
  std::uint64_t oldest = kNoFile;
  for (const auto& [id, group] : groups_) {
    if (!group.places.empty()) oldest = std::min(oldest, group.places.front().file);
  }
  for (const Replaced& pin : replaced_) oldest = std::min(oldest, pin.file);
  return oldest;
}

std::vector<RaftGroupId> JournalIndex::groups_in(std::uint64_t file) const {
  std::vector<RaftGroupId> groups;
  for (const auto& [id, group] : groups_) {
    if (!group.places.empty() && group.places.front().file <= file) groups.push_back(id);
  }
  return groups;
}

std::vector<JournalGroupState> JournalIndex::table() const {
  std::vector<JournalGroupState> table;
  table.reserve(groups_.size());
  for (const auto& [id, group] : groups_) {
    LogIndex last = std::max(group.released, group.covered);
    if (!group.places.empty()) last = std::max(last, LogIndex(group.first.value + group.places.size() - 1));
    table.push_back({id, group.vote, group.term, group.places.empty() ? group.released.next() : group.first, last});
  }
  return table;
}

}  // namespace sluice::storage
