// `sluice service run` without --instances: one program or a sidecar, until it ends. Owner: the verb, on the main thread.
#pragma once

#include "client/agent/run_options.h"

namespace sluice::agent {

class Agent;

/// Returns the exit status. `mesh` is prepared, or null without --mesh.
int run_single_program(const Notes& notes, const RunOptions& given, const Client& client, RegisterOptions options,
                       Agent* mesh);

}  // namespace sluice::agent
