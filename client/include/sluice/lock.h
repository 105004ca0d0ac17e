// Locks, for example to elect a leader.
//
//   auto lock = client.lock("jobs/billing").get();  // waits until no other program has it
//   while (lock && lock->held()) bill_next_customer(lock->fence());
//
// `sluice lock` and `consul lock` take the same lock. Admin lists and ends the sessions of other programs.
#pragma once

#include <sluice/client.h>
#include <sluice/lock_types.h>

namespace sluice {
using sluice_lock::HeldLock, sluice_lock::Lock, sluice_lock::LockOptions, sluice_lock::SessionInfo;
}
