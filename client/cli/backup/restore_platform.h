// Restores the configuration, the users with their rules, and the routes of a backup.
//
// Invariants: a restore only adds. No user exists before all its rules do. So a restore that has stopped can be repeated.
#pragma once

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Removes from `platform` what the broker has already, and asks whether the broker takes the rest. It changes nothing.
Outcome check_platform(const Session& session, const Admin& admin, bool skip_existing, BackupPlatform& platform);
/// `platform` has passed check_platform().
Outcome restore_platform(const Session& session, const Admin& admin, const BackupPlatform& platform);

}  // namespace sluice::cli
