#include "broker/app/recover/file_trees.h"

#include <utility>
#include <vector>

namespace sluice::broker {
namespace {

Result<void> copy_one_file(storage::Disk& disk, const std::string& from, const std::string& to,
                           MutableByteSpan buffer) {
  const auto source = disk.open(from, {});
  if (!source) return fail(source.error());
  const auto target = disk.open(to, {.create = true, .exclusive = true, .writable = true});
  if (!target) return fail(target.error());
  for (std::uint64_t at = 0;;) {
    const auto read = storage::read_blocking(disk, **source, at, buffer);
    if (!read) return fail(read.error());
    if (*read == 0) return storage::sync_blocking(disk, **target);
    if (auto written = storage::write_blocking(disk, **target, at, buffer.first(*read), storage::WriteSync::none);
        !written)
      return written;
    at += *read;
  }
}

Result<void> remove_one_name(storage::Disk& disk, const std::string& path) {
  Result<void> outcome;
  disk.remove(path, [&outcome](Result<void> removed) { outcome = std::move(removed); });
  while (disk.in_flight() > 0) disk.wait();
  return outcome;
}

}  // namespace

Result<void> copy_file_tree(storage::Disk& disk, const std::string& from, const std::string& to) {
  constexpr std::size_t kPieceBytes = 1U << 20;
  const auto entries = disk.make_dirs(to).and_then([&] { return disk.list(from); });
  if (!entries) return fail(entries.error());
  std::vector<std::byte> buffer(kPieceBytes);
  for (const storage::DirEntry& entry : *entries) {
    const std::string source = from + "/" + entry.name, target = to + "/" + entry.name;
    auto copied =
        entry.is_directory ? copy_file_tree(disk, source, target) : copy_one_file(disk, source, target, buffer);
    if (!copied) return copied;
  }
  return storage::sync_dir_blocking(disk, to);
}

Result<void> remove_file_tree(storage::Disk& disk, const std::string& directory) {
  const auto entries = disk.list(directory);
  if (!entries) return entries.error().code == Errc::not_found ? Result<void>() : fail(entries.error());
  for (const storage::DirEntry& entry : *entries) {
    const std::string path = directory + "/" + entry.name;
    if (auto removed = entry.is_directory ? remove_file_tree(disk, path) : remove_one_name(disk, path); !removed)
      return removed;
  }
  return remove_one_name(disk, directory);
}

}  // namespace sluice::broker
