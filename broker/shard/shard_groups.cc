// Shard, groups that open and close: at its start, after a copy, and when replicas move.
#include <fmt/format.h>

#include <algorithm>

#include "broker/shard/applied_notes.h"
#include "broker/shard/checkpoint_schedule.h"
#include "broker/shard/compactor.h"
#include "broker/shard/copies.h"
#include "broker/shard/damage/healer.h"
#include "broker/shard/group_directories.h"
#include "broker/shard/replica_files.h"
#include "broker/shard/restarts.h"
#include "broker/shard/shard.h"
#include "broker/shard/shard_recovery.h"
#include "protocol/base/log.h"

namespace sluice::broker {

// ---- The start ----

Result<void> Shard::format() { return ShardRecovery(site()).format(); }

Result<void> Shard::recover() {
  if (const auto replayed = replay(); !replayed) return fail(replayed.error());
  recover_applied_notes(seams_.disk, probe_path(), replicas_);
  return ShardRecovery(site()).start_journal().and_then([this] { return start_groups(); });
}

Result<WallTime> Shard::replay(bool of_any_cluster, storage::JournalVisitor* reader) {
  return add_found_groups().and_then([&] { return ShardRecovery(site()).replay(*copies_, of_any_cluster, reader); });
}

Result<void> Shard::start_alone(const MoreTerms& more_terms) {
  return ShardRecovery(site()).start_alone(more_terms).and_then([this] { return start_groups(); }).map([this] {
    for (const auto& one : replicas_)
      if (one->is_closed()) restarts_->open_for_clients(*one);
  });
}

/// A process may have ended before it listed a new replica, or before it renamed one that had left the list.
Result<void> Shard::add_found_groups() {
  if (!options_.finds_groups) return {};
  return directories_->find().map([this](const std::vector<RaftGroupId>& groups) {
    for (const RaftGroupId group : groups)
      if (replica(group) == nullptr)
        replicas_.push_back(std::make_unique<Replica>(group, group_directory(group), context_));
  });
}

Result<void> Shard::start_groups() {
  if (options_.finds_groups)
    if (const auto begun = directories_->discard_leftovers(); !begun)
      log_warn("the files of removed replicas stay: {}", begun.error().message);
  started_at_ = seams_.clock.steady();
  for (auto& replica : replicas_)
    if (auto started = replica->start(); !started) return started;
  arm_housekeeping();
  seams_.wake();
  return {};
}

// ---- Groups that come and go ----

/// Starts a replica from its directory, in place of a closed one if there is one. With its `legacy`, the group's entries
/// in the journal still count. Blocking.
Result<void> Shard::open(RaftGroupId group, const Replica::Legacy* legacy, bool has_claimed_term) {
  auto place = std::ranges::find(replicas_, group, &Replica::group);
  if (place == replicas_.end()) place = replicas_.emplace(place);
  TableMachine::Revisions told = *place ? (*place)->tables().revisions() : TableMachine::Revisions();
  compactor_->forget(group);
  healer_->forget(group);
  place->reset();  // the closed replica returns its memory and its files first
  *place = std::make_unique<Replica>(group, group_directory(group), context_);
  Replica& replica = **place;
  const auto loaded = load_replica(seams_.disk, options_, replica);
  if (!loaded) return fail(loaded.error());
  if (loaded->invited_at) copies_->note_invitation(group, *loaded->invited_at);
  legacy != nullptr ? replica.succeed(*legacy) : journal_->restart(group, replica.applied_index());
  const storage::JournalVote vote = journal_->vote_of(group);
  // An only voter starts in the term behind its stored one.
  replica.recovered_vote(has_claimed_term ? storage::JournalVote{group, Term(vote.term.value - 1), vote.vote} : vote);
  if (auto whole = replica.recovered(); !whole) return whole;
  if (const HardState state = replica.start_state(); state.vote == options_.node && state.term != vote.term)
    return fail(Errc::unsupported, "the only voter of a group has to claim a term at a start; start the node again");
  if (auto started = replica.start(); !started) return started;
  replica.tables().tell_changes_since(std::move(told));
  seams_.observer.applied_more(group);
  seams_.wake();
  return {};
}

void Shard::open_alone(RaftGroupId group, const Replica::Legacy* legacy) {
  checkpoints_->drop_finished();
  if (auto opened = open(group, legacy, true); !opened)
    fatal({opened.error().code, fmt::format("restarting group {}: {}", group.value, opened.error().message)});
}

void Shard::open_after_copy(RaftGroupId group, Copier::Outcome outcome) {
  if (leaving_.contains(group)) return;
  const bool copied = outcome == Copier::Outcome::copied;
  ++(copied ? context_.counters.copies : context_.counters.abandoned_copies);
  const Replica::Legacy legacy = replica(group)->legacy();
  std::vector<PartitionId> with_garbage;
  for (const auto& [id, partition] : replica(group)->partitions())
    if (copied && partition->log && partition->log->has_garbage()) with_garbage.push_back(id);
  checkpoints_->drop_finished();
  if (auto opened = open(group, outcome == Copier::Outcome::abandoned ? &legacy : nullptr); !opened)
    fatal({opened.error().code, fmt::format("opening group {} again: {}", group.value, opened.error().message)});
  // The new logs would remove the old segments only at their first use, which may never come after a trim.
  for (const PartitionId& id : with_garbage)
    if (const Partition* const partition = dead_ ? nullptr : replica(group)->find(id))
      partition->log->remove_leftovers();
}

std::optional<CopyProgress> Shard::copy_progress(RaftGroupId group) const { return copies_->progress(group); }

Result<void> Shard::invite(RaftGroupId group, LogIndex absent_at) {
  return make_replica(group, kInvitedFile, as_bytes(fmt::format("{}\n", absent_at.value)));
}

Result<void> Shard::found(RaftGroupId group, const std::vector<NodeId>& voters) {
  if (stored_term(group) != Term())
    return fail(Errc::conflict, fmt::format("this node has had a replica of group {}", group.value));
  RaftConfiguration members;
  for (const NodeId node : voters) members.push_back({node, fmt::format("node-{}", node.value), ServerRole::voter});
  return make_replica(group, checkpoint_file_name(LogIndex(1)), first_checkpoint(options_, group, std::move(members)));
}

Result<void> Shard::make_replica(RaftGroupId group, std::string_view file, ByteSpan content) {
  if (dead_ || draining_) return fail(Errc::shutting_down, "the node stops");
  if (auto made = directories_->make(group, file, content); !made) return made;
  auto opened = storage::sync_dir_blocking(seams_.disk, options_.data_directory);
  if (opened) opened = open(group, nullptr);
  if (!opened) fatal(opened.error());
  return opened;
}

Result<void> Shard::remove(RaftGroupId group, std::optional<LogIndex> left_at, UniqueFunction<void()> done) {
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
    return leaving_.contains(group) && replica->at_rest() && !copy_progress(group) && !checkpoints_->under_way(group);
  });
  if (closed == replicas_.end()) return false;
  const RaftGroupId group = (*closed)->group();
  Leaving leaving = std::move(leaving_.extract(group).mapped());
  checkpoints_->drop_finished();
  checkpoints_->forget(group);
  compactor_->forget(group);
  healer_->forget(group);
  replicas_.erase(closed);
  copies_->forget(group);
  if (const auto removed =
          leaving.left_at ? directories_->discard(group, *leaving.left_at) : directories_->set_aside(group);
      !removed) {
    fatal(removed.error());
    return true;
  }
  journal_->restart(group, LogIndex());
  log_info("group {} has left this node", group.value);
  leaving.done();
  return true;
}

}  // namespace sluice::broker
