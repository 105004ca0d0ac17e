// The row of a service's split, as one rollout reads and writes it.
//
// Invariants: each write expects the revision of the last read. So it never replaces a change by somebody else, and the next
// read shows whether a write with an unknown outcome has happened. The row belongs to the process whose `run` it has.
//
// A second process asks whether the first one lives by raising the row's `beat`. The first one answers by raising it again.
// So a takeover depends on no wall clock. Owner: `sluice rollout`.
#pragma once

#include <sluice/discovery.h>

#include <functional>

#include "protocol/base/clock.h"

namespace sluice::cli::rollout {

/// Whether a later attempt may succeed.
bool may_pass(const Error& error);

class SplitRow {
 public:
  struct Seams {
    std::function<Result<Catalog>()> read;
    std::function<Result<std::uint64_t>(const RouteWrite&)> write;
    std::function<SteadyTime()> now;
    std::function<bool()> pause;  ///< between two attempts; false: give up
  };
  static constexpr Millis kAnswerWithin{10'000}, kBeatEvery{60'000};

  /// `comment` is added to the comment of each write.
  SplitRow(Seams seams, const std::string& service, std::uint64_t run, std::string comment);

  Result<void> read();
  // These are of the last read or write.
  const std::vector<Instance>& instances() const { return instances_; }
  const std::vector<RoutePart>& split() const { return split_; }
  const ServicePolicy& policy() const { return policy_; }
  const std::optional<RolloutState>& rollout() const { return rollout_; }
  bool is_ours() const { return rollout_ && rollout_->run == run_; }

  /// Begins a rollout at 0 %, or takes over one of this version whose process does not answer. Errors: in_use, conflict.
  Result<void> claim(const std::string& version, Millis limit);
  // These two try once, and need is_ours().
  Result<void> raise(std::uint32_t percent);
  /// Writes the row if a minute is over, if another process has asked, or if an old part has come or gone.
  Result<void> keep_alive();
  /// Ends the rollout of the last read, and leaves its version at `percent`. Errors: conflict (somebody else has ended it).
  /// The version `stray` gets the weight 0, if a split can name it.
  Result<void> end(std::uint32_t percent, const std::string& why, Millis limit, const std::string& stray = {});

 private:
  Result<void> write(std::vector<RoutePart> split, std::optional<RolloutState> rollout, const std::string& why);
  /// Reads the row before each attempt, and repeats both after errors that may pass.
  Result<void> persist(Millis limit, const std::function<Result<void>()>& attempt);
  Result<void> await_silence(Millis limit);

  const Seams seams_;
  const std::string name_, comment_;
  const std::uint64_t run_;
  std::vector<Instance> instances_;
  std::vector<RoutePart> split_;
  ServicePolicy policy_;
  std::optional<RolloutState> rollout_;
  std::uint64_t revision_ = 0, catalog_revision_ = 0, written_beat_ = 0;
  SteadyTime written_at_{0};
};

}  // namespace sluice::cli::rollout
