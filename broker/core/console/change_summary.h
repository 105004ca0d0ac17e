// Names a change after what the user has changed: a bucket instead of its topics, and a gateway's route instead of its
// key. Change::text() names what is stored, and keeps its wording because scripts read it. Pure.
#pragma once

#include <string>

#include "broker/core/console/changes.h"

namespace sluice::broker {

/// `created bucket scans (size 10.0 GiB)`. A change that has no better words gets its text().
std::string summary_of(const Change& change);

/// Whether the change is only Sluice's bookkeeping, such as the list of `sluice apply` or the second topic of a bucket.
bool is_system_change(const Change& change);

}  // namespace sluice::broker
