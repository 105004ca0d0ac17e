// The calls for queues, which webhooks need too. queues.cc has them. Owner: client/cli/apply.
#pragma once

#include <sluice/queues.h>

#include "client/cli/apply/plan.h"

namespace sluice::cli::applying {

/// It leaves out the queues that do not exist.
Result<std::map<std::string, QueueDescription>> describe_queues(const Admin& admin, const Names& names);

Step queue_creation(const Change& change, QueueSpec spec);
Step queue_alteration(const Change& change, const std::string& queue, QueueChange edit);
Step queue_deletion(const Change& change, const std::string& queue);

}  // namespace sluice::cli::applying
