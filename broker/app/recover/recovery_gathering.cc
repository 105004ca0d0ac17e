// See recovery.h. A survivor of more than three nodes gets the groups that it lacks, or that others have in a newer state.
//
// The tail of such a group is in its own node's journal. So the group and that journal are copied to DATA/gathering, and a
// shard commits the tail there. The last checkpoint then needs no journal, and the group's directory moves into DATA.
// Nothing moves before all groups are ready. A group that has moved has a later term than its source, so a second attempt keeps it.
#include <fmt/format.h>

#include <algorithm>

#include "broker/app/directory/journal_directory.h"
#include "broker/app/recover/recovery.h"
#include "broker/app/shard_unit.h"
#include "storage/io/file_trees.h"
#include "storage/journal/journal_format.h"

namespace sluice::broker {
namespace {

std::string gathering_in(const Settings& settings) { return settings.data_dir + "/gathering"; }
std::string group_in(const std::string& directory, RaftGroupId group) {
  return fmt::format("{}/group-{}", directory, group.value);
}

}  // namespace

Result<void> Recovery::gather() {
  if (choice_.taken.empty() && choice_.empty.empty() && choice_.archived.empty()) return mark();
  close_shards();
  Result<void> done = remove_file_tree(seams_.disk, gathering_in(settings_));
  std::vector<RaftGroupId> ready = choice_.empty;
  for (const auto& [nth, groups] : choice_.taken) {
    const StoppedNode& from = sources_.others[nth - 1];
    for (ShardId shard(0); done && shard.value < from.identity.shards; shard = shard.next())
      done = prepare_copies(from, shard, groups);
    ready.insert(ready.end(), groups.begin(), groups.end());
  }
  for (const RaftGroupId group : choice_.empty)
    if (done) done = prepare_empty(group);
  for (const RaftGroupId group : choice_.archived) {
    if (done)
      done = archived_.fetch(group, group_in(gathering_in(settings_), group))
                 .and_then(std::bind_front(&Recovery::write_gathered, this));
    ready.push_back(group);
  }
  if (!done) {
    close_shards();
    static_cast<void>(remove_file_tree(seams_.disk, gathering_in(settings_)));  // the first error says more
    return done;
  }
  done = mark();
  for (const RaftGroupId group : ready)
    if (done) done = move_in(group);
  if (done) open_shards({settings_, single_});
  for (const auto& shard : shards_)
    if (done) done = shard->replay(true).map([](WallTime) {});
  return done;
}

Result<void> Recovery::prepare_copies(const StoppedNode& from, ShardId shard, std::vector<RaftGroupId> groups) {
  std::erase_if(groups, [&](RaftGroupId group) { return group.value % from.identity.shards != shard.value; });
  if (groups.empty()) return {};
  Settings there = settings_;
  there.data_dir = gathering_in(settings_);
  there.journal_dir.clear();
  auto done = copy_file_tree(seams_.disk, journal_directory(from.settings, shard), journal_directory(there, shard));
  for (const RaftGroupId group : groups)
    if (done)
      done = copy_file_tree(seams_.disk, group_in(from.settings.data_dir, group), group_in(there.data_dir, group));
  if (!done) return done;
  ShardOptions options = shard_options(there, from.identity, shard);
  options.groups = groups;
  options.finds_groups = false;
  add_shard(std::move(options), make_producer_budget(settings_.max_producers));
  done = shards_.front()
             ->replay(true)
             .and_then([this](WallTime) { return lead_alone([](const Replica&) { return 1U; }); })
             .and_then([this] { return drain(); });
  if (!done) return done;
  std::vector<std::string> paths;
  for (const auto& copy : shards_.front()->replicas()) {
    if (copy->entries_since_checkpoint() > 0) return fail(Errc::no_space, "the disk is full; make room on it");
    paths.push_back(copy->directory() + "/" + checkpoint_file_name(copy->checkpoint_index()));
  }
  close_shards();
  for (const std::string& path : paths)
    if (done)
      done = read_checkpoint(seams_.disk, path).and_then([this](Checkpoint last) {
        return write_gathered(std::move(last));
      });
  return done.and_then(
      [&] { return remove_file_tree(seams_.disk, fmt::format("{}/shard-{}", there.data_dir, shard.value)); });
}

/// The term of a lost group is not known. Earlier recoveries have raised its epochs as they did all others.
Result<void> Recovery::prepare_empty(RaftGroupId group) {
  Checkpoint first;
  first.group = group;
  first.cluster_id = single_.cluster_id;
  const std::uint64_t highest = choice_.highest_term.value, base = choice_.epoch_bases[group];
  first.snapshot = {LogIndex(1),
                    Term(highest > base ? highest - base : 1),
                    {{single_.node, "node-1", ServerRole::voter}},
                    LogIndex(1)};
  return seams_.disk.make_dirs(group_in(gathering_in(settings_), group)).and_then([&] {
    return write_gathered(std::move(first));
  });
}

/// This node's journal may have entries of an earlier replica of the group. Its next start begins a new file.
Result<void> Recovery::write_gathered(Checkpoint checkpoint) {
  const auto files = seams_.disk.list(journal_directory(settings_, ShardId(checkpoint.group.value % single_.shards)));
  if (!files) return fail(files.error());
  std::uint64_t last = 0;
  for (const storage::DirEntry& file : *files)
    last = std::max(last, storage::journal_file_number(file.name).value_or(0));
  checkpoint.entries_from = {last + 1, 0};
  checkpoint.journal_position.reset();
  const std::string directory = group_in(gathering_in(settings_), checkpoint.group);
  return storage::replace_file(seams_.disk, directory + "/" + checkpoint_file_name(checkpoint.snapshot.last_index),
                               encode_checkpoint(checkpoint));
}

Result<void> Recovery::move_in(RaftGroupId group) {
  storage::Disk& disk = seams_.disk;
  const std::string ready = group_in(gathering_in(settings_), group), place = group_in(settings_.data_dir, group);
  // The own replica is older, but may have records that are damaged in the new one.
  std::string aside = place + ".replaced";
  while (disk.exists(aside).value_or(false)) aside += '+';
  return disk.exists(place)
      .and_then([&](bool taken) { return taken ? disk.rename(place, aside) : Result<void>(); })
      .and_then([&] { return disk.rename(ready, place); })
      .and_then([&] { return storage::sync_dir_blocking(disk, settings_.data_dir); });
}

/// A single node would never delete the rest of a replica that was coming or going.
Result<void> Recovery::remove_leftovers() {
  if (!found_.in_cluster()) return {};
  const auto entries = seams_.disk.list(settings_.data_dir);
  if (!entries) return fail(entries.error());
  Result<void> done = remove_file_tree(seams_.disk, gathering_in(settings_));
  for (const auto& [name, is_directory, bytes] : *entries) {
    if (!done || !is_directory || !name.starts_with("group-")) continue;
    if (name.ends_with(".new") || name.find(".removed-") != std::string::npos)
      done = remove_file_tree(seams_.disk, settings_.data_dir + "/" + name);
  }
  return done;
}

}  // namespace sluice::broker
