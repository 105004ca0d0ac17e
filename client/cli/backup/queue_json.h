// A queue in the manifest of a backup:
//
//   {"name": "mailer", "settings": {"per_key": "1"}, "partitions": [{"topic": "mail", "partition": 0, "next": 20, "jobs": [
//     {"offset": 17, "state": "dead", "attempts": 10, "time_ms": 1764000000000, "key_hash": 0, "reason": "no such user"}]}]}
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "client/cli/backup/backup_manifest.h"

namespace sluice::cli {

nlohmann::ordered_json saved_queue_json(const BackupQueue& queue);
/// Throws json::exception.
BackupQueue saved_queue_from(const nlohmann::json& from);

}  // namespace sluice::cli
