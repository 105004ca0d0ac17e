// `sluice service run` without --instances: one program or a sidecar, until it ends. Owner: the verb, on the main thread.
#pragma once

#include "client/cli/run/run_options.h"

namespace sluice::cli {
namespace agent {
class Agent;
}

/// Returns the exit status. `mesh` is prepared, or null without --mesh.
int run_single_program(Session& session, const ServiceRunOptions& given, RegisterOptions options, agent::Agent* mesh);

}  // namespace sluice::cli
