// Checks that a broker has room for a backup, before anything is changed. Owner: `sluice restore`.
#pragma once

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Checks that the broker takes the partitions of all topics together.
Outcome ask_for_room(const Session& session, const Admin& admin, const Backup& backup);
/// Checks that the budget for telemetry has shares for all topics together.
Outcome ask_for_shares(const Session& session, const Admin& admin, const Backup& backup);
/// Checks that the records fit on the disks. They have `plain_bytes` without compression, and their files are sound.
Outcome ask_for_disk_space(const Session& session, const Admin& admin, const std::filesystem::path& directory,
                           const Backup& backup, std::uint64_t plain_bytes);

}  // namespace sluice::cli
