// The words for the states of jobs, in the native protocol and in the console's API. Pure.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "broker/core/queues/queue_types.h"

namespace sluice::broker {

inline std::string_view job_state_word(JobState state) {
  constexpr std::array kWords = {"ready", "running", "waiting", "blocked", "dead", "unread", "finished", "unknown"};
  return static_cast<std::size_t>(state) < kWords.size() ? kWords[static_cast<std::size_t>(state)] : kWords.back();
}

/// Returns the state of this word, if a peek can list it.
inline std::optional<JobState> listed_job_state(std::string_view word) {
  using enum JobState;
  for (const JobState state : {ready, running, waiting, blocked, dead})
    if (job_state_word(state) == word) return state;
  return std::nullopt;
}

}  // namespace sluice::broker
