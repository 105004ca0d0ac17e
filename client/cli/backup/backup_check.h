// Reads and checks a whole backup before it is used.
#pragma once

#include <cstdint>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/crew.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Refuses an admin socket in a cluster, where any member may lead a topic or coordinate its groups. Users and settings need
/// no other connection. `other_way` ends the advice.
Outcome check_reach(const Session& session, const Admin& admin, const Backup& backup, std::string_view other_way = {});

struct BackupCheck {
  std::vector<Problem> problems;       ///< one for each damaged partition
  std::vector<std::uint64_t> too_old;  ///< for each topic: the number of records that are older than its retention
  std::vector<std::string> warnings;   ///< about objects that lack chunks, although the files are sound
  std::vector<std::uint64_t> largest_bytes;  ///< for each topic: the `plain_bytes` of its largest partition
  std::uint64_t plain_bytes = 0;             ///< at most so many for all records, without compression
};
/// `now_ms` is the time from which the age of records counts.
BackupCheck check_backup(const std::filesystem::path& directory, const Backup& backup, std::int64_t now_ms, Crew& crew);

/// Warns of all that the backup lacks. Returns the offsets that open transactions have kept out, as a list.
nlohmann::ordered_json warn_of_lacks(const Session& session, const Backup& backup);

/// Returns a table of the backup's topics for people.
std::string backup_table(const Backup& backup, bool colour);

}  // namespace sluice::cli
