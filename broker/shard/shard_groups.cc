// Shard, groups that open and close while it serves: new replicas and removed ones.
#include <fmt/format.h>

#include <algorithm>

#include "broker/shard/compactor.h"
#include "broker/shard/damage/healer.h"
#include "broker/shard/group_directories.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {

/// Starts a replica from its directory, in place of a closed one if there is one. With its `legacy`, the group's entries
/// in the journal still count. Blocking.
Result<void> Shard::open(RaftGroupId group, const Replica::Legacy* legacy) {
  auto place = std::ranges::find(replicas_, group, &Replica::group);
  if (place == replicas_.end()) place = replicas_.emplace(place);
  TableMachine::Revisions told = *place ? (*place)->tables().revisions() : TableMachine::Revisions();
  compactor_->forget(group);
  healer_->forget(group);
  place->reset();  // the closed replica returns its memory and its files first
  *place = std::make_unique<Replica>(group, group_directory(group), context_);
  quiet_.resize(replicas_.size());
  Replica& replica = **place;
  if (const auto opened = load(replica); !opened) return fail(opened.error());
  legacy != nullptr ? replica.succeed(*legacy) : journal_->restart(group, replica.applied_index());
  const storage::JournalVote vote = journal_->vote_of(group);
  replica.recovered_vote(vote);
  if (auto whole = replica.recovered(); !whole) return whole;
  if (const HardState state = replica.start_state(); state.vote == options_.node && state.term != vote.term)
    return fail(Errc::unsupported, "the only voter of a group has to claim a term at a start; start the node again");
  if (auto started = replica.start(); !started) return started;
  replica.tables().tell_changes_since(std::move(told));
  seams_.observer.applied_more(group);
  seams_.wake();
  return {};
}

Result<void> Shard::invite(RaftGroupId group, LogIndex absent_at) {
  return make_replica(group, kInvitedFile, as_bytes(fmt::format("{}\n", absent_at.value)));
}

Result<void> Shard::found(RaftGroupId group, const std::vector<NodeId>& voters) {
  if (stored_term(group) != Term())
    return fail(Errc::conflict, fmt::format("this node has had a replica of group {}", group.value));
  RaftConfiguration members;
  for (const NodeId node : voters) members.push_back({node, fmt::format("node-{}", node.value), ServerRole::voter});
  return make_replica(group, checkpoint_file_name(LogIndex(1)), first_checkpoint(group, std::move(members)));
}

std::vector<std::byte> Shard::first_checkpoint(RaftGroupId group, RaftConfiguration members) const {
  Checkpoint first;
  first.group = group;
  first.cluster_id = options_.cluster_id;
  first.snapshot = {LogIndex(1), Term(1), std::move(members), LogIndex(1)};
  return encode_checkpoint(first);
}

Result<void> Shard::make_replica(RaftGroupId group, std::string_view file, ByteSpan content) {
  if (dead_ || draining_) return fail(Errc::shutting_down, "the node stops");
  if (auto made = directories_->make(group, file, content); !made) return made;
  auto opened = storage::sync_dir_blocking(seams_.disk, options_.data_directory);
  if (opened) opened = open(group, nullptr);
  if (!opened) fatal(opened.error());
  return opened;
}

Result<void> Shard::remove(RaftGroupId group, LogIndex left_at, UniqueFunction<void()> done) {
  Replica* const replica = this->replica(group);
  if (replica == nullptr)
    return fail(Errc::not_found, fmt::format("this node has no replica of group {}", group.value));
  if (!leaving_.try_emplace(group, left_at, std::move(done)).second)
    return fail(Errc::busy, fmt::format("the replica of group {} is being removed", group.value));
  replica->close();
  seams_.wake();
  return {};
}

bool Shard::remove_closed() {
  const auto closed = std::ranges::find_if(replicas_, [this](const auto& replica) {
    const RaftGroupId group = replica->group();
    return leaving_.contains(group) && replica->at_rest() && !copy_progress(group) &&
           !(checkpointer_ && checkpointer_->group() == group);
  });
  if (closed == replicas_.end()) return false;
  const RaftGroupId group = (*closed)->group();
  Leaving leaving = std::move(leaving_.extract(group).mapped());
  finished_checkpointer_.reset();
  quiet_.erase(quiet_.begin() + (closed - replicas_.begin()));
  compactor_->forget(group);
  healer_->forget(group);
  replicas_.erase(closed);
  copies_again_at_.erase(group);
  if (const auto removed = directories_->discard(group, leaving.left_at); !removed) {
    fatal(removed.error());
    return true;
  }
  journal_->restart(group, LogIndex());
  log_info("group {} has left this node", group.value);
  leaving.done();
  return true;
}

}  // namespace sluice::broker
