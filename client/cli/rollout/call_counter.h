// Counts the calls of one service in access logs, in the gateways' figures, in spans, and in the broker's figures of requests.
//
// Invariants: the new version's calls count only from begin() on. No rule compares the clocks of two machines. A malformed
// record is skipped, and so is a health check. Pure. Owner: Evidence.
#pragma once

#include <sluice/inspection.h>

#include <memory>
#include <set>

#include "client/cli/rollout/verdict.h"
#include "protocol/base/clock.h"

namespace sluice::cli::rollout {

/// The other sources have the names of their topics.
inline constexpr const char* kRequestSource = "the broker's requests";

class CallCounter {
 public:
  CallCounter(std::string service, std::string version);
  ~CallCounter();

  /// The new version is about to get calls. Only the first call has an effect.
  void begin(SteadyTime now) { begun_ = begun_.value_or(now); }
  /// The failures of a version that was taken back must not raise the old rate.
  void leave_out(std::string version) { left_out_.insert(std::move(version)); }
  void take_access(const std::string& topic, std::int64_t offset, std::string_view json, SteadyTime now);
  /// `access_topic` is that of the same set of gateways.
  void take_figures(const std::string& access_topic, std::string_view json, SteadyTime now);
  void take_spans(std::string_view request);
  void take_requests(const SubjectReport& report);

  Findings findings(SteadyTime now);
  /// The command that shows the new version's failures or refusals in a source.
  std::string command_for(const std::string& source, bool of_refusals) const;

 private:
  struct Parser;
  struct Waits {
    SteadyTime told_at{0};
    std::uint64_t fresh = 0, old = 0;
  };
  using TwoNames = std::pair<std::string, std::string>;

  void add(const std::string& source, std::string_view version, const Tally& more);
  bool began_too_early(double age_ms, SteadyTime now) const;

  const std::string service_, version_, label_;
  const std::unique_ptr<Parser> parser_;
  std::optional<SteadyTime> begun_;
  std::set<std::string, std::less<>> left_out_;
  Findings findings_;
  std::map<std::pair<std::string, bool>, std::string> commands_;  ///< by access topic; true: for refusals
  std::map<TwoNames, Waits> waits_;                               ///< by access topic and gateway; of the last seconds
  std::map<TwoNames, Tally> totals_;                              ///< by subject and version; of the last report
  std::optional<std::vector<std::int32_t>> missing_nodes_;
};

}  // namespace sluice::cli::rollout
