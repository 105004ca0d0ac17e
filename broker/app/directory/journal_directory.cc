#include "broker/app/directory/journal_directory.h"

#include <fmt/format.h>

#include <algorithm>

#include "storage/journal/journal_format.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kMostOwnerBytes = 4096;

std::string owner_file(const Settings& settings) { return settings.journal_dir + "/journal.owner"; }

std::string owner_text(const NodeIdentity& identity) {
  return fmt::format("cluster {} node {}\n", identity.cluster_id, identity.node.value);
}

/// Returns the text of the file without its newline; empty: there is no file.
Result<std::string> read_owner(storage::Disk& disk, const Settings& settings) {
  auto bytes = storage::read_file(disk, owner_file(settings), kMostOwnerBytes);
  if (!bytes && bytes.error().code == Errc::not_found) return std::string();
  if (!bytes) return fail(bytes.error());
  std::string text(as_text(*bytes));
  if (text.ends_with('\n')) text.pop_back();
  return text;
}

/// Returns the path of a journal file in this directory; empty: there is none.
Result<std::string> find_journal_file(storage::Disk& disk, const std::string& directory) {
  auto entries = disk.list(directory);
  if (!entries && entries.error().code == Errc::not_found) return std::string();
  if (!entries) return fail(entries.error());
  const auto found = std::ranges::find_if(
      *entries, [](const storage::DirEntry& entry) { return storage::journal_file_number(entry.name).has_value(); });
  return found == entries->end() ? std::string() : directory + "/" + found->name;
}

}  // namespace

std::string journal_directory(const Settings& settings, ShardId shard) {
  if (settings.journal_dir.empty()) return fmt::format("{}/shard-{}/journal", settings.data_dir, shard.value);
  return fmt::format("{}/shard-{}", settings.journal_dir, shard.value);
}

Result<void> check_shards(const Settings& settings, const NodeIdentity& identity) {
  if (settings.shards == 0 || settings.shards == identity.shards) return {};
  const char* const steps = identity.in_cluster()
                                ? "wait with `sluice cluster status --wait` until any one node may die, stop this "
                                  "node, empty its directory, and let it join again with the new number"
                                : "let a node with the new number and an empty directory join this one, stop both when "
                                  "they are in sync, and run `sluiced recover` on the new directory";
  return fail(Errc::config,
              fmt::format("setting shards = {0} is wrong: data directory {1} was made with {2}, and keeps them. "
                          "Start it with shards = {2}. To change the number, {3}; docs/operate/shards.md has the steps",
                          settings.shards, settings.data_dir, identity.shards, steps));
}

std::string missing_journals(const std::string& directory) {
  return fmt::format(
      "journal directory {} is not there: mount its disk, or name the directory that holds the journals "
      "with --journal-dir",
      directory);
}

Result<void> check_no_journals(storage::Disk& disk, const Settings& settings) {
  const bool apart = !settings.journal_dir.empty();
  for (std::uint32_t shard = 0; shard < kMostShards; ++shard) {
    auto found = find_journal_file(disk, journal_directory(settings, ShardId(shard)));
    if (!found) return fail(found.error());
    if (found->empty()) continue;
    if (!apart)
      return fail(
          Errc::corrupt,
          fmt::format(
              "data directory {} has no node.json, but it holds a journal ({}). A member of a cluster must be emptied, "
              "and join again. For a single node, restore node.json from a backup, or choose an empty --data-dir",
              settings.data_dir, *found));
    auto owner = read_owner(disk, settings);
    if (!owner) return fail(owner.error());
    return fail(Errc::corrupt,
                fmt::format("data directory {} is new, but {} is of another data directory's journal{}. That journal "
                            "holds acknowledged records. Mount or restore its data directory, or choose an empty "
                            "--journal-dir for a new broker",
                            settings.data_dir, *found, owner->empty() ? "" : fmt::format(" ({})", *owner)));
  }
  return {};
}

Result<void> check_journal_owner(storage::Disk& disk, const Settings& settings, const NodeIdentity& identity) {
  if (settings.journal_dir.empty()) return {};
  for (std::uint32_t shard = 0; shard < identity.shards; ++shard) {
    const std::string directory = journal_directory(settings, ShardId(shard));
    auto there = disk.exists(directory);
    if (!there) return fail(there.error());
    if (!*there) return fail(Errc::not_found, missing_journals(directory));
  }
  auto owner = read_owner(disk, settings);
  if (!owner) return fail(owner.error());
  if (owner->empty() || *owner + "\n" == owner_text(identity)) return {};
  return fail(Errc::corrupt, fmt::format("journal directory {} belongs to {}, but data directory {} is of cluster {} "
                                         "node {}. Name the directory that holds its journals with --journal-dir. If "
                                         "these are its journals, remove {}",
                                         settings.journal_dir, *owner, settings.data_dir, identity.cluster_id,
                                         identity.node.value, owner_file(settings)));
}

Result<void> write_journal_owner(storage::Disk& disk, const Settings& settings, const NodeIdentity& identity) {
  if (settings.journal_dir.empty()) return {};
  auto owner = read_owner(disk, settings);
  if (!owner) return fail(owner.error());
  const std::string text = owner_text(identity);
  if (*owner + "\n" == text) return {};
  return storage::replace_file(disk, owner_file(settings), as_bytes(text));
}

}  // namespace sluice::broker
