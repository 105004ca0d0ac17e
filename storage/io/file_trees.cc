#include "storage/io/file_trees.h"

#include <optional>
#include <utility>
#include <vector>

namespace sluice::storage {
namespace {

Result<void> copy_one_file(Disk& disk, const std::string& from, const std::string& to, MutableByteSpan buffer) {
  const auto source = disk.open(from, {});
  if (!source) return fail(source.error());
  const auto target = disk.open(to, {.create = true, .exclusive = true, .writable = true});
  if (!target) return fail(target.error());
  for (std::uint64_t at = 0;;) {
    const auto read = read_blocking(disk, **source, at, buffer);
    if (!read) return fail(read.error());
    if (*read == 0) return sync_blocking(disk, **target);
    if (auto written = write_blocking(disk, **target, at, buffer.first(*read), WriteSync::none); !written)
      return written;
    at += *read;
  }
}

Result<void> remove_one_name(Disk& disk, const std::string& path) {
  std::optional<Result<void>> outcome;
  disk.remove(path, [&outcome](Result<void> removed) { outcome = std::move(removed); });
  while (!outcome) disk.wait();
  return *outcome;
}

}  // namespace

Result<void> copy_file_tree(Disk& disk, const std::string& from, const std::string& to) {
  constexpr std::size_t kPieceBytes = 1U << 20;
  const auto entries = disk.make_dirs(to).and_then([&] { return disk.list(from); });
  if (!entries) return fail(entries.error());
  std::vector<std::byte> buffer(kPieceBytes);
  for (const DirEntry& entry : *entries) {
    const std::string source = from + "/" + entry.name, target = to + "/" + entry.name;
    auto copied =
        entry.is_directory ? copy_file_tree(disk, source, target) : copy_one_file(disk, source, target, buffer);
    if (!copied) return copied;
  }
  return sync_dir_blocking(disk, to);
}

Result<void> remove_file_tree(Disk& disk, const std::string& directory) {
  const auto entries = disk.list(directory);
  if (!entries) return entries.error().code == Errc::not_found ? Result<void>() : fail(entries.error());
  for (const DirEntry& entry : *entries) {
    const std::string path = directory + "/" + entry.name;
    if (auto removed = entry.is_directory ? remove_file_tree(disk, path) : remove_one_name(disk, path); !removed)
      return removed;
  }
  return remove_one_name(disk, directory);
}

Result<void> make_dirs_durable(Disk& disk, const std::string& path) {
  const auto parent_of = [](const std::string& of) -> std::string {
    const std::size_t slash = of.find_last_of('/');
    return slash == std::string::npos ? "." : slash == 0 ? "/" : of.substr(0, slash);
  };
  std::vector<std::string> parents{parent_of(path)};
  for (;;) {
    auto there = disk.exists(parents.back());
    if (!there) return fail(there.error());
    if (*there) break;
    parents.push_back(parent_of(parents.back()));
  }
  if (auto made = disk.make_dirs(path); !made) return made;
  for (const std::string& parent : parents)
    if (auto synced = sync_dir_blocking(disk, parent); !synced) return synced;
  return {};
}

std::uint64_t size_of_file_tree(Disk& disk, const std::string& directory) {
  std::uint64_t bytes = 0;
  for (const DirEntry& entry : disk.list(directory).value_or(std::vector<DirEntry>()))
    bytes += entry.is_directory ? size_of_file_tree(disk, directory + "/" + entry.name) : entry.size_bytes;
  return bytes;
}

}  // namespace sluice::storage
