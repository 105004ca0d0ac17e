// `service run`: runs one program in the foreground, or keeps copies running and follows a backlog with their number.
//
// Invariants: the main thread forks all copies, and waits only for signals while any runs. A number belongs to one copy
// until all its processes are gone, so the stopping copies count toward the maximum. Owner: the verb.
#pragma once

#include "client/agent/supervisor/program_copy.h"

namespace sluice::agent {

class Membership;

/// Runs until SIGTERM or Ctrl-C, until the first copy fails to start, or until the one in the foreground ends.
/// Returns the exit status. `mesh` is prepared, or null without --mesh.
int supervise_copies(const CopyContext& context, Membership* mesh);

}  // namespace sluice::agent
