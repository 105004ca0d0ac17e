// Tests the libraft that the process has loaded. Its sources changed who frees entries and configurations after the
// release 0.22.1, but kept that version. So only its behaviour tells the two apart. Thread safety: any thread.
#pragma once

#include "protocol/base/error.h"

namespace sluice::broker {

/// Runs a Raft group of one voter for two steps, in memory. Errors: internal.
Result<void> check_raft_library();

}  // namespace sluice::broker
