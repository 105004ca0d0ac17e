// The waits of a webhook: that of one job, and that of the gateway while the receiver fails.
// Pure. Owner: client/gateway/webhooks.
#pragma once

#include <cstdint>
#include <string_view>

#include "protocol/base/clock.h"

namespace sluice::gateway {

/// The pause behind this attempt, by a queue's setting `backoff`.
Millis backoff_behind(std::string_view setting, std::uint32_t attempt);

/// After five failures in a row, one job at a time tries the receiver. The pauses double from a second to five minutes.
class Pace {
 public:
  void note_failure(SteadyTime now);
  void note_success() { *this = {}; }
  /// The most jobs that the gateway may have.
  std::uint32_t places(SteadyTime now) const;
  SteadyTime pause_ends() const { return pause_ends_; }

 private:
  std::uint64_t failures_ = 0;
  Nanos pause_{0};
  SteadyTime pause_ends_{0};
};

/// The further jobs that a webhook with a key takes, because most of them need no post. The number settles where they
/// hold about eight selected records, so the other gateways still get their share of the posts.
class ReadAhead {
 public:
  void note_record(bool is_selected, std::size_t bytes);
  std::uint32_t jobs() const { return jobs_; }

 private:
  std::uint32_t jobs_ = 0;
};

}  // namespace sluice::gateway
