// The configuration, the users with their rules, and the routes in a backup. DIR/platform.json has them:
//
//   {"config": [{"key": "config/orders/db.pool", "value": "BASE64", "flags": 0}], "auth": [the same for `_auth`],
//    "routes": {"orders": [{"versions": "*", "weight": 100}]}, "requires_login": true, "requires_tls": false}
//
// If services have policies, it also has "policies": {"orders": {"mesh": "on", "deadline_ms": 2000, "retry": false}}.
// It may also have "topic_defaults": {"retention.ms": "-1"}, and "instances" (backup_instances.h).
// The keys that sign tokens are left out, because they belong to one cluster.
#pragma once

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

inline constexpr const char* kPlatformFile = "platform.json";

/// Reads the broker's present state. Only an administrator sees all of it, so other users are refused.
Outcome ask_platform(const Session& session, const Admin& admin, bool with_verifiers, BackupPlatform& into);
/// Adds all that `--all` copies.
Outcome add_platform_to(const Session& session, const Admin& admin, Backup& backup);
/// Writes the file, sets `crc`, and reads the file back.
Outcome write_platform(const std::filesystem::path& directory, BackupPlatform& platform);
/// The file must have the `crc` of `into`.
Outcome read_platform(const std::filesystem::path& directory, BackupPlatform& into);

struct PlatformCounts {
  std::size_t keys = 0, users = 0, rules = 0, routes = 0, policies = 0;
};
PlatformCounts counts_of(const BackupPlatform& platform);

}  // namespace sluice::cli
