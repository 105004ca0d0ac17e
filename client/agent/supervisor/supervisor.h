// `service run --instances`: keeps copies of a program running, and follows a backlog with their number.
//
// Invariants: the main thread forks all copies, and waits only for signals while any runs. A number belongs to one copy
// until all its processes are gone, so the stopping copies count toward the maximum. Owner: the verb.
#pragma once

#include "client/agent/supervisor/program_copy.h"

namespace sluice::agent {

/// Runs until SIGTERM or Ctrl-C, or until the first copy fails to start. Returns the exit status.
int supervise_copies(const CopyContext& context);

}  // namespace sluice::agent
