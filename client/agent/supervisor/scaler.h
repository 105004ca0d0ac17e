// Decides how many copies of a program a backlog needs. Pure: it is told the time.
//
// Invariant: the number stays within the rules' range, and changes only at a look with an answer. Owner: BacklogWatch.
#pragma once

#include <sluice/inspection.h>

#include <chrono>
#include <cstdint>
#include <optional>

namespace sluice::agent {

struct ScalingRules {
  int least = 1, most = 1;
  std::uint64_t per_copy = 1;  ///< jobs or records
  std::chrono::milliseconds up_every{10'000}, down_every{60'000};
};

class Scaler {
 public:
  using Time = std::chrono::steady_clock::time_point;

  explicit Scaler(const ScalingRules& rules) : rules_(rules), copies_(rules.least) {}

  /// Takes the broker's answer, or the error in its place.
  void look(const Result<Backlog>& answer, Time now);
  int copies() const { return copies_; }
  /// The time from one question to the next.
  std::chrono::milliseconds interval() const;

 private:
  std::uint64_t needed_for(const Backlog& backlog);
  void approach(std::uint64_t needed, Time now);

  const ScalingRules rules_;
  int copies_;
  std::uint64_t jobs_done_ = 0;
  Time may_grow_at_ = Time::min();
  std::optional<Time> too_many_since_;
};

}  // namespace sluice::agent
