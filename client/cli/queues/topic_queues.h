// The queues of a topic, for the verbs that describe, copy or delete its records.
#pragma once

#include <sluice/queues.h>

#include <string>
#include <string_view>
#include <vector>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// An empty name stands for all topics. A failure is only noted, so that the verb can go on.
std::vector<QueueInfo> queues_of_topic(const Session& session, const Admin& admin, const std::string& topic);
/// Names each queue that has unfinished or dead jobs in the topic. `fate` says what happens to these jobs.
void warn_of_unfinished_jobs(const Session& session, const Admin& admin, const std::string& topic,
                             std::string_view fate);

}  // namespace sluice::cli
