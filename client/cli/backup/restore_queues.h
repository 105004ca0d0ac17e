// Gives the queues of a backup their restored topics and their jobs.
//
// Invariant: a queue that exists keeps its settings, and its jobs in other topics. Owner: `sluice restore`.
#pragma once

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Checks that no queue has workers, which would take the done jobs while the topic is filled. It removes the queues whose
/// webhooks do not come back.
Outcome check_queues(const Session& session, const Admin& admin, Backup& backup);
/// Creates the missing queues, without topics.
Outcome create_queues(const Session& session, const Admin& admin, const Backup& backup);
/// Adds a filled topic to its queues. Call this before its retention applies, so that they can keep the records of old jobs.
/// Any thread may call it.
Outcome restore_jobs_of(const std::string& topic, const Admin& admin, std::chrono::milliseconds timeout,
                        const std::vector<BackupQueue>& queues);
/// Warns of the partitions in which the broker had no memory for all jobs.
void warn_of_jobs_without_room(const Session& session, const Admin& admin, const BackupQueue& queue);

}  // namespace sluice::cli
