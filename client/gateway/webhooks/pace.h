// The waits of a webhook: that of one job, and that of the gateway while the receiver fails.
// Pure. Owner: client/gateway/webhooks.
#pragma once

#include <cstdint>
#include <deque>
#include <string_view>

#include "protocol/base/clock.h"

namespace sluice::gateway {

/// The pause behind this attempt, by a queue's setting `backoff`.
Millis backoff_behind(std::string_view setting, std::uint32_t attempt);

/// After five failures in a row, one job at a time tries the receiver. The pauses double from a second to five minutes.
/// They stay short if the status may concern only the record, because a run of bad records would stall the good ones.
class Pace {
 public:
  /// `status` is 0 if the receiver has not answered.
  void note_failure(SteadyTime now, int status);
  void note_success() { *this = {}; }
  /// One job tries the receiver at once. If it fails, the pauses go on.
  void end_pause(SteadyTime now) { pause_ends_ = now; }
  /// The most jobs that the gateway may have.
  std::uint32_t places(SteadyTime now) const;
  SteadyTime pause_ends() const { return pause_ends_; }

 private:
  std::uint64_t failures_ = 0;
  Nanos pause_{0};
  SteadyTime pause_ends_{0};
};

/// The jobs that a webhook takes beyond its posts under way. They are few enough that the other gateways get their share.
/// - Most records of a webhook with a key need no post. That part settles where it holds about eight selected records.
/// - A quick receiver would wait for the broker after each post. That part is what it takes in 50 ms, up to 64 jobs.
class ReadAhead {
 public:
  void note_record(bool is_selected, std::size_t bytes);
  void note_delivery(SteadyTime now);
  std::uint32_t jobs(SteadyTime now) const;
  /// From then on, the past deliveries add no job.
  SteadyTime busy_until() const;

 private:
  std::size_t for_skips_ = 0;
  std::size_t most_ = 0;               ///< by the size of the last record
  std::deque<SteadyTime> deliveries_;  ///< the latest ones, in their order
};

}  // namespace sluice::gateway
