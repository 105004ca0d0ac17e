// Restores the records of a topic whose offsets have gaps, and the data of a bucket. A producer can't do that.
//
// Each batch names its offset, and the broker stores it only there. So a batch that is sent again is never doubled, and
// another writer is noticed. Invariant: one batch at a time is under way.
#pragma once

#include "client/cli/backup/restore_topic.h"

namespace sluice::cli {

/// After a signal it returns no problem, although records are missing.
Outcome send_records_with_gaps(const RestoreContext& context, const BackupTopic& topic, const BucketContents* bucket);

}  // namespace sluice::cli
