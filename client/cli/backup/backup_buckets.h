// Copies the topics of a backup, so that each row of a bucket has its chunks.
//
// A round copies a bucket's index until it has caught up, and then the data up to its end of that moment. Meanwhile
// compaction may remove the chunks of an object that somebody has replaced or removed. Another round then copies the index
// anew, and only the new data. So later rounds are short.
// Owner: `sluice backup`.
#pragma once

#include "client/cli/backup/backup_copy.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Enters the chosen topics into the backup. The other topic of a bucket comes along, also into `chosen`.
Outcome enter_topics(const Session& session, const Admin& admin, std::vector<TopicInfo>& chosen, Backup& backup);
Outcome copy_topics_and_buckets(BackupCopy& copy, const std::filesystem::path& directory, const Backup& backup,
                                const Crew& crew);
/// Reads the buckets back after their last round, and warns of objects that are broken at the broker.
Outcome check_buckets(const Session& session, const Interrupt& interrupt, const std::filesystem::path& directory,
                      const Backup& backup);

}  // namespace sluice::cli
