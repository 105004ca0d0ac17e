// The rules of sessions, locks and transactions. Every replica runs them when it applies a request, so no request can
// come between a look at a row and its change. They know no timers: SessionTimers sends the steps that time causes. Pure.
//
// Invariants: a key has at most one holder, and that session exists. While a session of HOLD exists, its key has a bar.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "broker/core/locks/key_draft.h"
#include "broker/core/locks/lock_rows.h"

namespace sluice::broker {

struct LockOutcome {
  struct Refusal {
    std::size_t step = 0;
    /// conflict: a condition does not hold. in_use: the key has another holder, or a bar. not_found: there is no such
    /// session. Also unauthorized, limit_reached and too_large.
    Error why;
  };
  struct Shown {
    Row row;
    bool is_read = false;  ///< otherwise the row of a key has no value
  };
  /// The keys of the steps, in their order. CREATE and RENEW give the session's row, and EXPIRE the one that it has ended.
  std::vector<Shown> rows = {};
  std::vector<Refusal> refusals = {};  ///< with any of these, nothing has changed and there are no rows
};

struct LockPlan {
  LockOutcome outcome;
  std::vector<TableWrite> writes;
};
/// `time_ms` is the group's time.
LockPlan plan_locks(KeyDraft draft, const lock_pb::LockRequest& request, std::int64_t time_ms);

/// Whether the step gives its key the value that it carries.
bool sets_value(const lock_pb::LockStep& step);
bool only_reads(const lock_pb::LockRequest& request);
/// Such a request must succeed in a full table, too.
bool only_ends_sessions(const lock_pb::LockRequest& request);
/// Whether a full disk refuses the request. Elections go on there.
bool stores_values(const lock_pb::LockRequest& request);

}  // namespace sluice::broker
