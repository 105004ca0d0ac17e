// Asks the broker for the backlog of `service run --backlog`, and tells the user why the number of copies changes.
//
// Invariants: it never waits, and at most one question is under way. Owner: the supervisor, on the verb's thread.
#pragma once

#include <sluice/client.h>

#include "client/agent/notes.h"
#include "client/agent/supervisor/scaler.h"

namespace sluice::agent {

class BacklogWatch {
 public:
  BacklogWatch(const Notes& notes, const Client& client, std::string name, const ScalingRules& rules,
               std::chrono::milliseconds timeout)
      : notes_(notes),
        admin_(client.admin()),
        name_(std::move(name)),
        scaler_(rules),
        timeout_(timeout),
        to_zero_(rules.least == 0) {}

  /// Only the first answer can give an error: the command can't work as it was typed. Later troubles become notes.
  Result<void> step(Scaler::Time now);
  int copies() const { return scaler_.copies(); }
  bool has_looked() const { return has_looked_; }
  bool is_asking() const { return question_.has_value(); }

 private:
  Result<void> check_first(const Result<Backlog>& answer) const;
  void report(const Result<Backlog>& answer, int copies_before);

  const Notes& notes_;
  const Admin admin_;
  const std::string name_;
  Scaler scaler_;
  const std::chrono::milliseconds timeout_;
  const bool to_zero_;
  std::optional<Pending<Backlog>> question_;
  Scaler::Time asked_at_;
  std::optional<ErrorCode> trouble_;  ///< of the last answer
  bool has_looked_ = false, is_group_ = false;
};

}  // namespace sluice::agent
