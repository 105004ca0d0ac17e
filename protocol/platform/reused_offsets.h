// The warning of each command that gives up acknowledged records.
#pragma once

#include <string_view>

namespace sluice {

inline constexpr std::string_view kReusedOffsetsWarning =
    "New records get the offsets of lost ones. So the ids of jobs and of server-sent events can come again,\n"
    "as can the revisions of key-value topics. Workers should recognise repeats by a job's unique id.\n"
    "Consumers that know no leader epochs would skip new records, as librdkafka before 2.1 does.\n"
    "Restart those, and Kafka's transactional producers.\n";

}  // namespace sluice
