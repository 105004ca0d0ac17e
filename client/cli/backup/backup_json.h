// A description of a backup for programs.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "client/cli/backup/backup_manifest.h"
#include "client/cli/base/terminal.h"

namespace sluice::cli {

inline nlohmann::ordered_json backup_json(const std::string& directory, const Backup& backup) {
  nlohmann::ordered_json topics = nlohmann::ordered_json::array();
  for (const BackupTopic& topic : backup.topics)
    topics.push_back({{"name", topic.name},
                      {"storage", topic.memory ? "memory" : "log"},
                      {"partitions", topic.partitions.size()},
                      {"records", topic.records()},
                      {"bytes", topic.bytes()}});
  nlohmann::ordered_json groups = nlohmann::ordered_json::array();
  for (const BackupGroup& group : backup.groups)
    groups.push_back({{"name", group.name}, {"positions", group.positions.size()}});
  return {{"directory", directory},      {"cluster_id", backup.cluster_id}, {"time_ms", backup.time_ms},
          {"records", backup.records()}, {"bytes", backup.bytes()},         {"topics", std::move(topics)},
          {"groups", std::move(groups)}};
}

/// `, with the positions of 2 groups`; empty without groups.
inline std::string groups_text(const Backup& backup) {
  return backup.groups.empty() ? "" : ", with the positions of " + count_of(backup.groups.size(), "group");
}

/// Replaces bytes that are not UTF-8, which the directory's name may have.
inline std::string json_text(const nlohmann::ordered_json& told) {
  return told.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace sluice::cli
