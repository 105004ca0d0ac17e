#include "broker/shard/group_directories.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "broker/core/cluster/cluster_view.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {
constexpr std::string_view kGroupPrefix = "group-", kUnfinishedSuffix = ".new", kRemovedSuffix = ".removed-";
}

std::string GroupDirectories::path_of(RaftGroupId group) const {
  return fmt::format("{}/{}{}", data_directory_, kGroupPrefix, group.value);
}

Result<std::vector<GroupDirectories::Named>> GroupDirectories::list() const {
  const auto entries = disk_.list(data_directory_);
  if (!entries) return fail(entries.error());
  std::vector<Named> own;
  for (const storage::DirEntry& entry : *entries) {
    if (!entry.is_directory || !entry.name.starts_with(kGroupPrefix)) continue;
    RaftGroupId group;
    std::from_chars(entry.name.data() + kGroupPrefix.size(), entry.name.data() + entry.name.size(), group.value);
    const std::string name = fmt::format("{}{}", kGroupPrefix, group.value);
    if (entry.name.starts_with(name) && group.value < kMostGroups && group.value % shards_ == shard_.value)
      own.push_back({group, entry.name.substr(name.size())});
  }
  return own;
}

Result<std::vector<RaftGroupId>> GroupDirectories::find() const {
  // The last process may have been killed just after a rename.
  const auto all = storage::sync_dir_blocking(disk_, data_directory_).and_then([this] { return list(); });
  if (!all) return fail(all.error());
  std::vector<RaftGroupId> groups;
  for (const Named& one : *all)
    if (one.suffix.empty()) groups.push_back(one.group);
  return groups;
}

Result<void> GroupDirectories::make(RaftGroupId group, std::string_view file, ByteSpan content) {
  const std::string directory = path_of(group), unfinished = unfinished_path_of(group);
  const auto there = disk_.exists(directory);
  if (!there) return fail(there.error());
  if (*there) return fail(Errc::conflict, fmt::format("{} exists: this node has a replica of the group", directory));
  // An earlier attempt may have written another first file.
  auto made = disk_.exists(unfinished).and_then([&](bool is_left) {
    return is_left ? discard(unfinished, group, LogIndex()) : Result<void>();
  });
  if (made) made = disk_.make_dirs(unfinished);
  if (made) made = storage::replace_file(disk_, fmt::format("{}/{}", unfinished, file), content);
  return made.and_then([&] { return disk_.rename(unfinished, directory); });
}

Result<void> GroupDirectories::discard(const std::string& path, RaftGroupId group, LogIndex left_at) {
  std::string removed = fmt::format("{}{}{}", path_of(group), kRemovedSuffix, left_at.value);
  while (disk_.exists(removed).value_or(false)) removed += '+';
  if (auto renamed = disk_.rename(path, removed); !renamed) return renamed;
  if (auto synced = storage::sync_dir_blocking(disk_, data_directory_); !synced) return synced;
  doomed_.push_back({std::move(removed), true});
  delete_next();
  return {};
}

std::string GroupDirectories::unfinished_path_of(RaftGroupId group) const {
  return path_of(group).append(kUnfinishedSuffix);
}

Result<void> GroupDirectories::set_aside(RaftGroupId group) {
  std::string aside = path_of(group) + ".replaced";
  while (disk_.exists(aside).value_or(false)) aside += '+';
  return disk_.rename(path_of(group), aside).and_then([this] {
    return storage::sync_dir_blocking(disk_, data_directory_);
  });
}

Result<void> GroupDirectories::discard_leftovers() {
  const auto all = list();
  if (!all) return fail(all.error());
  for (const auto& [group, suffix] : *all) {
    if (suffix.starts_with(kRemovedSuffix)) doomed_.push_back({path_of(group) + suffix, true});
    if (suffix != kUnfinishedSuffix) continue;
    if (auto discarded = discard(path_of(group) + suffix, group, LogIndex()); !discarded) return discarded;
  }
  delete_next();
  return {};
}

/// One file at a time leaves the disk to the journal.
void GroupDirectories::delete_next() {
  if (deletes_ || doomed_.empty()) return;
  while (std::exchange(doomed_.back().has_files, false)) {
    const std::string directory = doomed_.back().path;
    for (const storage::DirEntry& entry : disk_.list(directory).value_or(std::vector<storage::DirEntry>()))
      doomed_.push_back({fmt::format("{}/{}", directory, entry.name), entry.is_directory});
  }
  const std::string path = std::move(doomed_.back().path);
  doomed_.pop_back();
  deletes_ = true;
  disk_.remove(path, [this, alive = std::weak_ptr(alive_)](const Result<void>& removed) {
    if (alive.expired()) return;
    deletes_ = false;
    if (!removed) log_warn("a file of a removed replica stays until the next start: {}", removed.error().message);
    delete_next();
  });
}

}  // namespace sluice::broker
