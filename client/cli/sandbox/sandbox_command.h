// Runs the command of a sandbox.
// Invariant: it inherits no variable by which the clients of Sluice, Consul or OpenTelemetry find another broker.
// Owner: the main thread of `sluice sandbox`.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/cli/sandbox/sandbox_server.h"

namespace sluice::cli {

using SandboxVariables = std::map<std::string, std::string>;

/// Removes those variables from this process. Call it before there are other threads.
void forget_other_brokers();
/// The variables that lead to this broker, without a login.
SandboxVariables sandbox_variables(const SandboxServer& broker);
/// Returns the exit status when all processes of the command are gone. It stops them if the broker ends.
/// An empty command is the user's shell.
int run_in_sandbox(const Session& session, const SandboxServer& broker, std::vector<std::string> command,
                   SandboxVariables variables);

}  // namespace sluice::cli
