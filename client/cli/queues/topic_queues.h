// The queues of a topic, for the verbs that describe, copy or delete its records.
#pragma once

#include <sluice/queues.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// An empty name stands for all topics. A failure is only noted, so that the verb can go on.
std::vector<QueueInfo> queues_of_topic(const Session& session, const Admin& admin, const std::string& topic);
/// The records that open transactions hold back, by queue. It has only the queues with such records.
using HeldRecords = std::map<std::string, std::uint64_t>;
HeldRecords held_by_transactions(const Session& session, const Admin& admin, const std::vector<QueueInfo>& queues);
/// `3 records held back by an open transaction`
std::string held_records_text(std::uint64_t records);
/// Names each queue that has unfinished or dead jobs in the topic. `fate` says what happens to these jobs.
/// With `has_transaction` it also names those that wait for an open transaction.
void warn_of_unfinished_jobs(const Session& session, const Admin& admin, const std::string& topic,
                             std::string_view fate, bool has_transaction = false);

}  // namespace sluice::cli
