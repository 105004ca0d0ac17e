// The archive as the last source of `sluiced recover`, for the groups that no survivor has. All calls block.
#pragma once

#include "broker/app/recover/recovery.h"

namespace sluice::broker {

/// Returns the groups of the cluster's newest point. Errors: not_found, config, those of the store.
Result<ArchivedGroups> find_archived_groups(const Settings& settings, const std::string& cluster_id);

}  // namespace sluice::broker
