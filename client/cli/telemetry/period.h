// The time that a search of logs or spans covers: its flags, its offsets, and the notes about what it could not see.
// Owner: the verb that searches.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/cli/base/period_flags.h"
#include "client/cli/base/session.h"
#include "client/cli/telemetry/range_reader.h"

namespace sluice::cli {

inline constexpr std::int64_t kNanosAMilli = 1'000'000, kMinuteMs = 60'000, kHourMs = 60 * kMinuteMs;

/// Errors: unknown_topic, unauthorized.
Result<std::vector<TopicPartition>> partitions_of_topic(const Lookup& lookup, const std::string& topic);
Result<std::vector<Stretch>> stretches_in(const Lookup& lookup, const std::vector<TopicPartition>& partitions,
                                          Period period, bool uncommitted = false);

/// `back to TIME`, for a search that has read its stretches whole.
std::string reach_text(const std::vector<Stretch>& read, Period period);
/// Returns a sentence for each topic that retention has cut or that is damaged, and one for the `unreadable` records.
std::vector<std::string> gaps_in(const std::vector<Stretch>& read, std::uint64_t unreadable);

}  // namespace sluice::cli
