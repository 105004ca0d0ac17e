// Warnings for a member of a consumer group that would otherwise get no records without a word. Each asks the cluster,
// and logs its line later. Thread safety: the loop's thread.
#pragma once

#include "client/core/subscriber/inbox.h"

namespace sluice {

/// A member waits for its topics, so a typing error would go unnoticed.
void warn_of_missing_topics(Core& core, const SubscribeOptions& options);
/// The group has just got its first positions in these partitions. It warns if the default of `from` skips records.
void warn_of_skipped_records(Core& core, const SubscribeOptions& options, const std::vector<Inbox::PartPtr>& parts);

}  // namespace sluice
