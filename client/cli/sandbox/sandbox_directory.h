// The temporary directory of a sandbox. Only its user can enter it.
// Invariant: a directory is locked from before it gets its mark until its `sluice` has ended. So a directory with
// the mark and without the lock is abandoned.
// Owner: SandboxServer.
#pragma once

#include <sluice/error.h>

#include <string>

#include "client/agent/process/descriptor.h"

namespace sluice::cli {

/// Makes a directory in TMPDIR, and returns its absolute path. It also removes this user's abandoned ones.
Result<std::string> make_sandbox_directory(agent::Descriptor& lock);
void remove_sandbox_directory(const std::string& path);

}  // namespace sluice::cli
