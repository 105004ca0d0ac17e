// The words for the states of jobs, in the native protocol and in the console's API. Pure.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "broker/core/queues/queue_types.h"

namespace sluice::broker {

/// In the order of JobState.
inline constexpr std::array<std::string_view, 8> kJobStateWords = {"ready", "running", "waiting",  "blocked",
                                                                   "dead",  "unread",  "finished", "unknown"};

inline std::string_view job_state_word(JobState state) {
  return kJobStateWords[std::min(static_cast<std::size_t>(state), kJobStateWords.size() - 1)];
}

/// Returns the state of this word, if a peek can list it.
inline std::optional<JobState> listed_job_state(std::string_view word) {
  using enum JobState;
  for (const JobState state : {ready, running, waiting, blocked, dead})
    if (job_state_word(state) == word) return state;
  return std::nullopt;
}

}  // namespace sluice::broker
