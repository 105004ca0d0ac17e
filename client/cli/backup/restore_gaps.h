// Restores the records of a topic whose offsets have gaps, and the data of a bucket. A producer can't do that.
//
// Each batch names its offset, and the broker stores it only there. So a batch that is sent again is never doubled, and
// another writer is noticed. Invariant: one batch at a time is under way.
#pragma once

#include "client/cli/backup/restore_topic.h"

namespace sluice::cli {

/// After a signal it returns no problem, although records are missing.
Outcome send_records_with_gaps(const RestoreContext& context, const BackupTopic& topic, const BucketContents* bucket);
/// Returns the size of a topic's restored batches. It packs them all, because the backup's files have another compression.
std::uint64_t restored_bytes(const std::filesystem::path& directory, const BackupTopic& topic, bool has_chunks);

}  // namespace sluice::cli
