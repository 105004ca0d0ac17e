// Makes, copies and removes whole directories through the disk seam. The functions block. Errors: those of the disk.
#pragma once

#include <string>

#include "storage/io/disk.h"

namespace sluice::storage {

/// The content of `to` is durable afterwards. The caller syncs its parent.
Result<void> copy_file_tree(Disk& disk, const std::string& from, const std::string& to);
/// The directory may be missing.
Result<void> remove_file_tree(Disk& disk, const std::string& directory);

/// Makes a directory with its parents, durably: a name lives in its parent, so every parent of one that was missing is
/// synced. The nearest parent is synced in any case: an earlier attempt may have ended before it came to that.
Result<void> make_dirs_durable(Disk& disk, const std::string& path);
/// It leaves out what it can't read.
std::uint64_t size_of_file_tree(Disk& disk, const std::string& directory);

}  // namespace sluice::storage
