// Runs a rollout: it gives the Course what the broker, the evidence and the commands show, and carries out its orders.
// Invariant: the split goes back before that is printed, and before a command is ended. Owner: `sluice rollout`.
#pragma once

#include "client/cli/base/session.h"
#include "client/cli/rollout/course.h"

namespace sluice::cli::rollout {

struct Task {
  std::string service, version;     ///< an abort needs no version
  std::vector<std::string> deploy;  ///< may be empty
  std::string check, comment;
  Rules rules;
  bool aborts = false, is_json = false;
};

/// Returns the exit status.
int drive(const Session& session, const Client& client, Task task);

}  // namespace sluice::cli::rollout
