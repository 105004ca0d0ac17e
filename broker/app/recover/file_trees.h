// Copies and removes whole directories through the disk seam. The functions block. Errors: those of the disk.
#pragma once

#include <string>

#include "storage/io/disk.h"

namespace sluice::broker {

/// The content of `to` is durable afterwards. The caller syncs its parent.
Result<void> copy_file_tree(storage::Disk& disk, const std::string& from, const std::string& to);
/// The directory may be missing.
Result<void> remove_file_tree(storage::Disk& disk, const std::string& directory);

}  // namespace sluice::broker
