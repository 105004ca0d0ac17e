// A worker's reply to a job. The words are JetStream's, so that the calls of its clients fit. Pure. Owner: Jobs.
#pragma once

#include <optional>
#include <string>

#include "protocol/base/clock.h"

namespace sluice::gateway::nats {

struct JobReply {
  enum class Kind : std::uint8_t { done, retry, reject, in_progress };
  Kind kind = Kind::retry;
  std::string reason = {};
  std::optional<Millis> delay = {};  ///< none: the queue's back-off
};

/// An unknown reply is a failed attempt.
JobReply parse_job_reply(std::string_view body);

}  // namespace sluice::gateway::nats
