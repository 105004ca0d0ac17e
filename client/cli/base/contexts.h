// Named brokers, kept in $XDG_CONFIG_HOME/sluice/contexts.json (~/.config without that variable):
//   {"current": "staging", "contexts": {"staging": {"broker": "10.0.0.1:4150"}}}
// The context of a cluster also has "cluster_id" and "members" (context_members.h).
// Invariants: only its owner can read the file, because connection lines contain secrets. The file is replaced as a
// whole, so that a reader never sees half of it. A process that changes it holds a lock.
#pragma once

#include <sluice/error.h>

#include <functional>
#include <map>
#include <string>

#include "client/cli/base/broker_choice.h"

namespace sluice::cli {

struct Contexts {
  std::string current;
  std::map<std::string, std::string> brokers;     ///< addresses or connection lines, by name
  std::map<std::string, ClusterMembers> members;  ///< by name

  /// Errors: invalid_argument (there are too many).
  Result<void> set(const std::string& name, std::string broker);
};

bool is_context_name(const std::string& name);
std::string contexts_path();
/// Returns no contexts if there is no file. Errors: io_error, malformed.
Result<Contexts> read_contexts();
/// Reads, changes and writes the contexts under a lock. If `change` returns an error, nothing is written.
Result<void> change_contexts(const std::function<Result<void>(Contexts&)>& change);

}  // namespace sluice::cli
