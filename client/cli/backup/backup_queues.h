// Adds the queues of a backup's topics: their settings, their first unread offsets, and their unfinished and dead jobs.
//
// The jobs have no records of their own, so a job is missing if its topic has deleted the record. The backup names such queues.
// Owner: `sluice backup`.
#pragma once

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Call this before the cut, so that the output of each finished job is in the backup.
void ask_queues(const Session& session, const Admin& admin, Backup& backup);
/// Drops the jobs that a restore could not bring back, and warns of them. The records are copied by now.
void fit_queues(const std::filesystem::path& directory, Backup& backup);

}  // namespace sluice::cli
