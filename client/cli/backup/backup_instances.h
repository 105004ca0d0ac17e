// The instances in a backup. It has only those that somebody else has registered, because nothing registers them again.
// Owner: the part that `--all` adds.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Warns of the instances whose checks only Consul's API can express.
void save_instances(const Catalog& catalog, BackupPlatform& into, std::vector<std::string>& warnings);
nlohmann::json saved_instance_json(const BackupInstance& instance);
/// Throws json::exception.
BackupInstance saved_instance_from(const nlohmann::json& from);
/// An instance that exists stays as it is. Reports each failure, and returns whether there was none.
bool restore_instances(const Session& session, const Admin& admin, const std::vector<BackupInstance>& instances);

}  // namespace sluice::cli
