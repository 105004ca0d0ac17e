// The cluster's defaults for topics in a backup. Owner: the part that `--all` adds.
#pragma once

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Adds the defaults that somebody has set.
Outcome ask_defaults(const Session& session, const Admin& admin, std::map<std::string, std::string>& into);
/// Keeps only the defaults that a restore can set without changing a topic or a default that exists. It names the others.
Outcome check_defaults(const Session& session, const Admin& admin, std::map<std::string, std::string>& saved);
/// Call this before the topics are restored, so that they follow the defaults.
Outcome restore_defaults(const Session& session, const Admin& admin, const std::map<std::string, std::string>& saved);

}  // namespace sluice::cli
