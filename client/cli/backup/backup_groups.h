// The positions of consumer groups in a backup.
#pragma once

#include <set>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Adds the positions that all groups have in the backup's topics. Call this before the ends of the topics are read, so
/// that no position is behind what the backup has. A broker of an earlier release has no groups.
/// Returns the topics whose groups wait for a transaction, which may still move their positions.
std::set<std::string> ask_groups(const Session& session, const Admin& admin, Backup& backup);
/// Lowers positions to the ends of their partitions. A backup leaves out the markers and fillers behind the last record.
void lower_positions(Backup& backup);

/// Checks that no group of the backup has members, which would keep the broker from setting its positions.
Outcome check_groups(const Session& session, const Admin& admin, const Backup& backup);

/// Sets the positions in the topics that were restored. Reports the groups for which that fails. Returns whether all are
/// set.
bool restore_groups(const Session& session, const Admin& admin, const Backup& backup,
                    const std::set<std::string>& restored);

}  // namespace sluice::cli
