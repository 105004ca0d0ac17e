// The lines of a rollout on standard output, as text or as JSON.
// Invariant: a failed write does not end the rollout, because nothing would judge the calls then. Owner: `sluice rollout`.
#pragma once

#include "client/cli/base/session.h"
#include "client/cli/rollout/verdict.h"

namespace sluice::cli::rollout {

struct Event {
  std::string_view name;  ///< in JSON
  std::uint32_t percent = 0;
  std::string_view heading = {};  ///< empty: the text has no line with the percent
  std::string reason = {};
  std::string result = {}, next = {};  ///< only of the last event
  Findings findings = {};
};

class SplitRow;
// These say where the calls go after the end.
std::string result_of_passing(const std::string& version, std::uint32_t percent, const SplitRow& row);
std::string result_of_going_back(const std::string& version, const SplitRow& row);

struct Report {
  const Session& session;
  std::string service, version;
  bool is_json = false;

  void print(const Event& event) const;
};

}  // namespace sluice::cli::rollout
