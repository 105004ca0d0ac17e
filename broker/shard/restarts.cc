#include "broker/shard/restarts.h"

#include <fmt/format.h>

#include "broker/raft/configuration.h"
#include "broker/shard/checkpoint_schedule.h"
#include "broker/shard/copies.h"
#include "broker/shard/group_directories.h"
#include "storage/io/file_trees.h"

namespace sluice::broker {
namespace {

RaftConfiguration only_voter(NodeId node) { return {{node, fmt::format("node-{}", node.value), ServerRole::voter}}; }

}  // namespace

std::string Restarts::incoming_directory(RaftGroupId group) const { return directories_.unfinished_path_of(group); }

std::uint64_t Restarts::room_bytes(std::uint64_t free_bytes) const {
  return free_bytes - std::min(free_bytes, site_.options.min_free_bytes);
}

CheckpointHeader Restarts::first_header(RaftGroupId group, Term term) const {
  CheckpointHeader header;
  header.group = group;
  header.cluster_id = site_.options.cluster_id;
  header.snapshot = {LogIndex(1), term, only_voter(site_.options.node), LogIndex(1)};
  header.entries_from = site_.context.journal.durable_end();
  return header;
}

Result<void> Restarts::begin_empty(RaftGroupId group, Term term) {
  storage::Disk& disk = site_.context.disk;
  const std::string directory = incoming_directory(group);
  Checkpoint empty;
  static_cast<CheckpointHeader&>(empty) = first_header(group, term);
  Result<void> done = storage::remove_file_tree(disk, directory);
  if (done) done = disk.make_dirs(directory);
  if (done)
    done = storage::replace_file(disk, directory + "/" + checkpoint_file_name(LogIndex(1)), encode_checkpoint(empty));
  return done.and_then([&] { return begin(group, term); });
}

Result<void> Restarts::begin(RaftGroupId group, Term term) {
  storage::Disk& disk = site_.context.disk;
  const bool is_new = site_.replica(group) == nullptr;
  const std::string place = directories_.path_of(group), directory = is_new ? incoming_directory(group) : place;
  site_.space.make_room();
  Result<void> done = storage::replace_file(disk, fmt::format("{}/{}", directory, kClosedFile), {});
  if (done && is_new) done = disk.rename(directory, place);
  if (!done) return done;
  if (auto synced = storage::sync_dir_blocking(disk, site_.options.data_directory); !synced)
    site_.context.failed(group, synced.error(), true);
  groups_[group] = {term};
  site_.context.wake();
  return {};
}

void Restarts::open_for_clients(Replica& replica) {
  // If the file stays, the next start only waits for the newest rows.
  site_.context.disk.remove(fmt::format("{}/{}", replica.directory(), kClosedFile), [](const Result<void>&) {});
  replica.set_closed(false);
}

bool Restarts::step() {
  if (site_.draining) return false;
  for (auto& [group, restart] : groups_) {
    if (!restart.sequence && write(group, restart)) return true;
    if (!restart.sequence || *restart.sequence > durable_) continue;
    const auto ready = groups_.extract(group);
    const auto& legacy = ready.mapped().legacy;
    open_(ready.key(), legacy ? &*legacy : nullptr);
    return true;
  }
  return false;
}

/// Returns whether it did something.
bool Restarts::write(RaftGroupId group, Restart& restart) {
  Replica* const replica = site_.replica(group);
  if (replica != nullptr && !replica->stopped()) {
    // The next replica begins at the checkpoint, and inherits only the entries that are not applied.
    replica->hold(true);
    if (replica->entries_since_checkpoint() > 0) return checkpoints_.begin(group);
    replica->close();
  }
  if (replica != nullptr && (!replica->at_rest() || copies_.progress(group) || checkpoints_.under_way(group)))
    return false;
  storage::Journal& journal = site_.context.journal;
  journal.set_overdraft(true);
  if (!restart.has_vote) {
    restart.term = std::max(restart.term, journal.vote_of(group).term.next());
    const auto voted = journal.append_vote({group, restart.term.next(), site_.options.node});
    restart.has_vote = voted.has_value();
    if (voted && replica == nullptr) restart.sequence = *voted;
  }
  if (restart.has_vote && replica != nullptr) {
    Replica::Legacy& legacy = restart.legacy.emplace(replica->legacy());
    const GroupLog::Unapplied change{
        {group, replica->log().last_index().next(), restart.term, static_cast<std::uint8_t>(EntryType::change)},
        SharedBytes::take(encode_configuration(only_voter(site_.options.node)))};
    legacy.entries.push_back(change);
    if (const auto appended = journal.append_entry(change.entry, change.payload)) restart.sequence = appended->sequence;
  }
  journal.set_overdraft(false);
  return restart.sequence.has_value();
}

}  // namespace sluice::broker
