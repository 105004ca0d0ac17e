// Sends the writes of a plan.
// Invariant: the owner's list names a thing before its first write, and until after its last. So the same command completes a run
// that has ended anywhere. Owner: one run.
#pragma once

#include "client/cli/apply/owner_lock.h"
#include "client/cli/apply/plan.h"

namespace sluice::cli::applying {

/// Lets the broker check the writes. Its refusals become mistakes of the plan. Errors: conflict (the plan is outdated), and those of the connection.
Result<void> validate(Plan& plan, OwnerLock& lock);
/// Adds the new names to the list. If another owner was faster, it takes them back, and the plan gets a mistake.
Result<void> claim_names(Plan& plan, OwnerLock& lock);
/// Makes the changes, and trims the list.
Result<void> carry_out(const Plan& plan, OwnerLock& lock);

}  // namespace sluice::cli::applying
