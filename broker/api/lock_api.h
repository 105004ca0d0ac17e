// Sessions, locks and transactions, as listeners ask for them (broker/core/locks).
// Thread safety: every thread has a LockApi. Its calls and callbacks are on that thread, and no callback comes inside a call.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "broker/api/caller.h"
#include "broker/core/locks/lock_rules.h"
#include "protocol/base/unique_function.h"

namespace sluice::broker {

using LockDone = UniqueFunction<void(Result<LockOutcome>)>;

struct LockCall {
  std::vector<lock_pb::LockStep> steps;
  /// The refusal of a HOLD waits until the key looks free, but no longer than this. The caller then tries again.
  Millis wait{0};
  bool only_own = false;  ///< as in LockRequest; the gate sets it
};

/// The outcome of a call with one step, whose refusal is its error.
inline Result<LockOutcome> unless_refused(Result<LockOutcome> outcome) {
  if (outcome && !outcome->refusals.empty()) return fail(std::move(outcome->refusals.front().why));
  return outcome;
}

struct SessionPage {
  std::vector<ListedSession> sessions = {};
  bool more = false;
};

class LockApi {
 public:
  /// `done` gets the outcome when it is durable, and this node's answers contain it. A call that only reads gets this
  /// node's rows. CREATE gets its id here. Errors: those of TableApi::write_rows(), busy, and unsupported (the cluster's level).
  virtual void run_steps(const CallerPtr& caller, LockCall call, LockDone done) = 0;
  /// Lists the sessions that the caller may see, behind the id `after`. Errors: not_ready.
  virtual void list_sessions(const CallerPtr& caller, std::string after,
                             UniqueFunction<void(Result<SessionPage>)> done) = 0;

 protected:
  ~LockApi() = default;
};

}  // namespace sluice::broker
